import { test } from 'vitest';
import { pickFollower, waitForLeader } from '../../../lab/cluster/leadership.ts';
import { kill9, pause, restart, resume } from '../../../lab/inject/signals.ts';
import { listOtherMembers, setUpLab } from '../../scenarios/lab.ts';
import { buildEventPattern, buildHealthyPatterns, buildRowPattern, buildVerdictPattern, openTop } from './top.ts';

const lab = setUpLab();

test('a killed follower shows as down with a reason, and healthy once back', async () => {
  const cluster = await lab.cluster({ members: 5, version: '3.4', tls: 'none' });
  const top = lab.keep(await openTop(cluster));
  await top.waitForText(...buildHealthyPatterns(cluster));
  const follower = await pickFollower(cluster);
  await kill9(follower);
  await top.waitForText(
    buildRowPattern(follower.name, 'down', '.*connection (refused|reset)'),
    buildVerdictPattern('UNHEALTHY'),
    buildEventPattern(follower.name, 'down'),
  );
  await top.expectKeysWork();
  await restart(cluster, follower);
  await top.waitForText(...buildHealthyPatterns(cluster));
  await top.waitForEvents(buildEventPattern(follower.name, 'well'));
  await top.expectCleanQuit();
});

test('a killed leader is down, and the new one is in the table', async () => {
  const cluster = await lab.cluster({ members: 3, version: '3.4', tls: 'mtls' });
  const top = lab.keep(await openTop(cluster));
  await top.waitForText(...buildHealthyPatterns(cluster));
  const leader = await waitForLeader(cluster);
  await kill9(leader);
  await top.waitForText(buildRowPattern(leader.name, 'down'));
  await top.expectKeysWork();
  await top.waitForLeaderRow();
  await top.waitForText(buildRowPattern(leader.name, 'down'), buildVerdictPattern('AT RISK'));
  await restart(cluster, leader);
  await top.waitForText(...buildHealthyPatterns(cluster));
  await top.expectCleanQuit();
});

test('a frozen member shows as hung, and the UI stays responsive', async () => {
  const cluster = await lab.cluster({ members: 3, version: '3.5', tls: 'none' });
  const top = lab.keep(await openTop(cluster));
  await top.waitForText(...buildHealthyPatterns(cluster));
  const follower = await pickFollower(cluster);
  pause(follower);
  const others = listOtherMembers(cluster, follower).map(({ name }) => buildRowPattern(name, 'well'));
  await top.waitForText(buildVerdictPattern('AT RISK'), buildRowPattern(follower.name, 'down'), ...others);
  for (let times = 0; times < 3; times += 1) await top.expectKeysWork();
  resume(follower);
  await top.waitForText(...buildHealthyPatterns(cluster));
  await top.expectCleanQuit();
});

test('a lost quorum means no writes and no leader, until the members are back', async () => {
  const cluster = await lab.cluster({ members: 5, version: '3.5', tls: 'mtls' });
  const top = lab.keep(await openTop(cluster));
  await top.waitForText(...buildHealthyPatterns(cluster));
  const leader = await waitForLeader(cluster);
  const dead = [leader, ...listOtherMembers(cluster, leader).slice(0, 2)];
  await Promise.all(dead.map(kill9));
  await top.waitForText(
    buildVerdictPattern('NO WRITES'),
    ...dead.map(({ name }) => buildRowPattern(name, 'down')),
    ...listOtherMembers(cluster, ...dead).map(({ name }) => buildRowPattern(name, 'attention')),
  );
  await top.expectKeysWork();
  await Promise.all(dead.map((member) => restart(cluster, member, { wait: false })));
  await top.waitForText(...buildHealthyPatterns(cluster));
  await top.expectCleanQuit();
});
