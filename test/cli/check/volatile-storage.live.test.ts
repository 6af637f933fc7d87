// @module-tag safety

import { afterAll, beforeAll, expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { pickFollower } from '../../../lab/cluster/leadership.ts';
import { runProgram } from '../../../lab/program/program.ts';
import { buildConnectionFlags } from '../../scenarios/program.ts';
import { runWithShortTimings } from '../../scenarios/with-short-timings.ts';

runWithShortTimings();

let cluster: LabCluster;
let name: string;
beforeAll(async () => {
  cluster = await startCluster({ members: 3, inMemory: true, electionMs: 3000 });
  ({ name } = await pickFollower(cluster));
});
afterAll(() => cluster?.stop());

const run = (ignore: string, ...args: string[]) =>
  runProgram([...args, ...buildConnectionFlags(cluster)], { env: { ETCDOC_HOST_ROOT: '/', ETCDOC_IGNORE: ignore } });

const refusal = /could not rejoin: its data \(\S+\) is in memory/;

test('check, drain-ready and top refuse a member on tmpfs', async () => {
  const check = await run('', 'check', '--can-drain', name, '--window', '1', '-o', 'json');
  expect(JSON.parse(check.stdout)).toMatchObject({
    exitCode: 1,
    maintenance: [{ reasons: [expect.stringMatching(refusal)] }],
  });
  const ready = await run('storage', 'drain-ready', name, '--dry-run', '-o', 'json');
  expect(ready).toMatchObject({ code: 1, stdout: expect.stringMatching(refusal) });
  expect((await run('', 'top', '-b', '-n', '1', '-o', 'json')).stdout).toMatch(refusal);
});

test('ETCDOC_IGNORE lifts the refusal in each of them, and the approval records it', async () => {
  const accept = (...args: string[]) => run('volatile-storage', ...args);
  const ready = await accept('drain-ready', name, '--yes', '-o', 'json');
  expect(ready).toMatchObject({ code: 0, stdout: expect.stringContaining('ignored (volatile-storage)') });
  expect(await accept('drain-ready', name, '--release')).toMatchObject({ code: 0 });
  for (const args of [
    ['check', '--window', '1'],
    ['top', '-b', '-n', '1'],
  ]) {
    const { stdout } = await accept(...args, '-o', 'json');
    expect(JSON.parse(stdout).maintenance).toHaveLength(3);
    expect(stdout).not.toMatch(refusal);
  }
});
