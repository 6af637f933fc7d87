import { expect, test } from 'vitest';
import { currentLeader } from '../../lab/leadership.ts';
import { labOfFile } from '../scenarios/lab.ts';
import { openTop, row, wellWith } from './top.ts';

const lab = labOfFile();

test('a cluster that is well: its state and leader in the first lines, a row per member, and a screen left clean', async () => {
  const cluster = await lab.cluster({ members: 3, version: '3.5', tls: 'mtls' });
  const leader = await currentLeader(cluster);
  const top = lab.keep(await openTop(cluster));
  const screen = await top.shows(wellWith(3), 'may go down', ...cluster.members.map(({ name }) => row(name, 'well')));
  expect(screen).toMatch(row(leader.name, 'well', 'leader '));
  expect(screen).toMatch(/^[\d:]+ +etcdoc started: 3 members/m);
  await top.keysAnswer();
  await top.quits();
});
