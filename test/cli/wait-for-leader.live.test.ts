// @module-tag safety

import { expect, onTestFinished, test } from 'vitest';
import { startCluster } from '../../lab/cluster/cluster.ts';
import { runProgram } from '../../lab/program/program.ts';

test('waiting for the leader says at once what to do, and waiting for all does not', async () => {
  const cluster = await startCluster({ members: 3 });
  onTestFinished(() => cluster.stop());
  const wait = (name: string) =>
    runProgram(['check', '--can-drain', name, '--wait', '4s', '-w', '0.5', '--endpoints', cluster.endpoints.join()]);
  const results = await Promise.all([...cluster.members.map(({ name }) => name), 'all'].map(wait));
  const notes = results.map(({ stderr }) => stderr.match(/note: .*?move-leader.*?--can-drain\s+all/gs)?.length ?? 0);
  const isLeader = results.slice(0, 3).map(({ stdout }) => Number(stdout.includes('(leader)')));
  expect(isLeader).toContain(1);
  expect(notes).toEqual([...isLeader, 0]);
});
