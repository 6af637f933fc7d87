import { test } from 'vitest';
import { kill9, pause, restart, resume } from '../../lab/faults.ts';
import { pickFollower, waitForLeader } from '../../lab/leadership.ts';
import { labOfFile, othersOf } from '../scenarios/lab.ts';
import { event, healthy, openTop, row, verdict } from './top.ts';

const lab = labOfFile();

test('a killed follower shows as down with a reason, and healthy once back', async () => {
  const cluster = await lab.cluster({ members: 5, version: '3.4', tls: 'none' });
  const top = lab.keep(await openTop(cluster));
  await top.shows(...healthy(cluster));
  const follower = await pickFollower(cluster);
  await kill9(follower);
  await top.shows(
    row(follower.name, 'down', '.*connection (refused|reset)'),
    verdict('UNHEALTHY'),
    event(follower.name, 'down'),
  );
  await top.keysAnswer();
  await restart(cluster, follower);
  await top.shows(...healthy(cluster));
  await top.logs(event(follower.name, 'well'));
  await top.quits();
});

test('a killed leader is down, and the new one is in the table', async () => {
  const cluster = await lab.cluster({ members: 3, version: '3.4', tls: 'mtls' });
  const top = lab.keep(await openTop(cluster));
  await top.shows(...healthy(cluster));
  const leader = await waitForLeader(cluster);
  await kill9(leader);
  await top.shows(row(leader.name, 'down'));
  await top.keysAnswer();
  await top.showsLeader();
  await top.shows(row(leader.name, 'down'), verdict('AT RISK'));
  await restart(cluster, leader);
  await top.shows(...healthy(cluster));
  await top.quits();
});

test('a frozen member shows as hung, and the UI stays responsive', async () => {
  const cluster = await lab.cluster({ members: 3, version: '3.5', tls: 'none' });
  const top = lab.keep(await openTop(cluster));
  await top.shows(...healthy(cluster));
  const follower = await pickFollower(cluster);
  pause(follower);
  const others = othersOf(cluster, follower).map(({ name }) => row(name, 'well'));
  await top.shows(verdict('AT RISK'), row(follower.name, 'down'), ...others);
  for (let times = 0; times < 3; times += 1) await top.keysAnswer();
  resume(follower);
  await top.shows(...healthy(cluster));
  await top.quits();
});

test('a lost quorum means no writes and no leader, until the members are back', async () => {
  const cluster = await lab.cluster({ members: 5, version: '3.5', tls: 'mtls' });
  const top = lab.keep(await openTop(cluster));
  await top.shows(...healthy(cluster));
  const leader = await waitForLeader(cluster);
  const dead = [leader, ...othersOf(cluster, leader).slice(0, 2)];
  await Promise.all(dead.map(kill9));
  await top.shows(
    verdict('NO WRITES'),
    ...dead.map(({ name }) => row(name, 'down')),
    ...othersOf(cluster, ...dead).map(({ name }) => row(name, 'attention')),
  );
  await top.keysAnswer();
  await Promise.all(dead.map((member) => restart(cluster, member, { wait: false })));
  await top.shows(...healthy(cluster));
  await top.quits();
});
