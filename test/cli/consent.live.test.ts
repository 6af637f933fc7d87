// @module-tag safety

import { afterAll, beforeAll, expect, test } from 'vitest';
import { startLoad } from '../../lab/clients/load.ts';
import { startCluster } from '../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { runProgram } from '../../lab/program/program.ts';
import { openProgram } from '../../lab/terminal/program.ts';

let cluster: LabCluster;
let load: ReturnType<typeof startLoad>;
beforeAll(async () => {
  cluster = await startCluster({ members: 1 });
  load = startLoad(cluster, { putsPerSecond: 20, seconds: 120 });
});
afterAll(async () => {
  await load?.stop();
  await cluster?.stop();
});

// These runs have no local etcd whose WAL could be read.
const buildWritersArgs = () => ['diagnose', 'writers', '--window', '0.5', '--endpoints', cluster.endpoints[0] ?? ''];

test('without a terminal, fails with a one-line hint unless --yes is set', async () => {
  const { code, stdout, stderr } = await runProgram(buildWritersArgs());
  expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
  expect(stderr).toMatch(
    /^etcdoc: diagnose writers needs confirmation: add --yes\. .*watching all keys .*for 10 s.*\n$/,
  );
  const agreed = await runProgram([...buildWritersArgs(), '--yes']);
  expect(agreed.code).toBe(0);
  expect(agreed.stderr).toMatch(/watching all keys.*by --yes\.\n$/);
  expect(agreed.stdout).toMatch(/^OK writers: \d+.*writes/);
});

test.each([
  ['y\r', 0, /OK writers: /],
  ['\r', 3, /writers: could not run: not confirmed/],
])('on a terminal, typing %j exits with %i', async (keys, code, says) => {
  const env = { ETCDOC_HOST_ROOT: '/nonexistent', HOME: '/nonexistent', XDG_CONFIG_HOME: '/nonexistent' };
  const terminal = await openProgram(buildWritersArgs(), { columns: 120, env });
  try {
    await terminal.until((screen) => screen.includes('Continue? [y/N]'), 'the question');
    terminal.send(keys);
    expect((await terminal.exited).code).toBe(code);
    expect(terminal.screen().replace(/\s+/g, ' ')).toMatch(says);
  } finally {
    await terminal.close();
  }
});
