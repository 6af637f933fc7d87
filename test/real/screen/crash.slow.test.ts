import { expect, test } from 'vitest';
import { kill9, pause, restart, resume } from '../../lab/faults.ts';
import { currentLeader, someFollower } from '../../lab/leadership.ts';
import { labOfFile, othersOf } from '../scenarios/lab.ts';
import { openTop, row, wellWith } from './top.ts';

const lab = labOfFile();

test('a killed follower is down, with the reason, and well when it is back', async () => {
  const cluster = await lab.cluster({ members: 5, version: '3.4', tls: 'none' });
  const top = lab.keep(await openTop(cluster));
  await top.shows(wellWith(5));
  const follower = await someFollower(cluster);
  await kill9(follower);
  await top.shows(
    row(follower.name, 'down', '.*connection (refused|reset)'),
    /^ UNHEALTHY /,
    'Reads and writes work.',
    `■ ${follower.name} down`,
  );
  await top.keysAnswer();
  await restart(cluster, follower);
  await top.shows(row(follower.name, 'well'), wellWith(5));
  await top.logs(`● ${follower.name} restarted: away `);
  await top.quits();
});

test('a killed leader is down, and the new one is in the table and in the log', async () => {
  const cluster = await lab.cluster({ members: 3, version: '3.4', tls: 'mtls' });
  const top = lab.keep(await openTop(cluster));
  await top.shows(wellWith(3));
  const leader = await currentLeader(cluster);
  await kill9(leader);
  await top.shows(row(leader.name, 'down'));
  await top.keysAnswer();
  const next = await currentLeader(cluster);
  await top.shows(row(next.name, 'well', 'leader '), row(leader.name, 'down'), /^ AT RISK /);
  await top.logsEvent(`leader changed: ${leader.name} -> ${next.name}`);
  await restart(cluster, leader);
  await top.shows(wellWith(3), row(next.name, 'well', 'leader'), row(leader.name, 'well'));
  await top.quits();
});

test('a frozen member hangs, and keys answer meanwhile', async () => {
  const cluster = await lab.cluster({ members: 3, version: '3.5', tls: 'none' });
  const top = lab.keep(await openTop(cluster));
  await top.shows(wellWith(3));
  const follower = await someFollower(cluster);
  pause(follower);
  const hangs = new RegExp(`^ AT RISK  ${follower.name} hangs`);
  const screen = await top.shows(row(follower.name, 'down', '.*no answer'), hangs);
  for (const other of othersOf(cluster, follower)) expect(screen).toMatch(row(other.name, 'well'));
  for (let times = 0; times < 3; times += 1) await top.keysAnswer();
  resume(follower);
  await top.shows(row(follower.name, 'well'), wellWith(3));
  await top.quits();
});

test('a lost quorum means no writes and no leader, and is regained in words', async () => {
  const cluster = await lab.cluster({ members: 5, version: '3.5', tls: 'mtls' });
  const top = lab.keep(await openTop(cluster));
  await top.shows(wellWith(5));
  const leader = await currentLeader(cluster);
  const dead = [leader, ...othersOf(cluster, leader).slice(0, 2)];
  await Promise.all(dead.map(kill9));
  await top.shows(
    /^ NO WRITES {2}Quorum is lost: 3 of 5 voters are down\./,
    '■ quorum lost: 3 members down, no writes',
    ...dead.map(({ name }) => row(name, 'down')),
    ...othersOf(cluster, ...dead).map(({ name }) => row(name, 'attention', 'no leader ')),
  );
  await top.keysAnswer();
  await Promise.all(dead.map((member) => restart(cluster, member, { wait: false })));
  await top.shows(wellWith(5));
  await top.logs('● quorum was lost: 3 members down');
  await top.quits();
});
