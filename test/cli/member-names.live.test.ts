// @module-tag safety
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startCluster } from '../../lab/cluster/cluster.ts';
import { toLabConnection } from '../../lab/cluster/connection.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { runProgram } from '../../lab/program/program.ts';

let cluster: LabCluster;
beforeAll(async () => {
  cluster = await startCluster({
    members: 3,
    tls: 'mtls',
    names: [1, 2, 3].map((number) => `k8s-control-plane-${number}`),
  });
});
afterAll(() => cluster.stop());

async function run(line: string): Promise<string> {
  const { endpoints, tls } = toLabConnection(cluster);
  const flags = [`--endpoints=${endpoints.join()}`, `--cacert=${tls.ca}`, `--cert=${tls.cert}`, `--key=${tls.key}`];
  return (await runProgram([...line.split(' '), ...flags])).stdout;
}

test.each([
  'check --upgrade-to 3.7 --window 1',
  'check --can-drain plane-2 --wait 1s --window 1',
  'diagnose health',
  'defrag --cluster --dry-run',
  'top -b -n 1 -d 0.5',
])('%s uses the short names, except in commands', async (line) => {
  const text = (await run(line)).replace(/move-leader[\s\\]+\S+/g, '');
  expect(text).toMatch(/plane-\d/);
  expect(text).not.toContain('k8s-control');
});

test('member list shows the IDs and the full names', async () => {
  expect((await run('member list --quick')).match(/id [\da-f]{10,16}, name k8s-control-plane-\d/g)).toHaveLength(3);
});

test('check -v shows the dates of the certificates', async () => {
  expect(await run('check -v --window 1')).toMatch(/CERTIFICATES\n {2}expires \d{4}-\d\d-\d\d .*plane-2 serving/s);
});
