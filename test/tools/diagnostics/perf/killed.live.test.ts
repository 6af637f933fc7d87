// @module-tag safety

import { spawn } from 'node:child_process';
import { expect, onTestFinished, test } from 'vitest';
import { getInteger } from '../../../../lab/clients/protobuf.ts';
import { startCluster } from '../../../../lab/cluster/cluster.ts';
import { resolveProgramCommand } from '../../../../lab/program/program.ts';
import { eventually } from '../../../../lab/wait.ts';

test('when etcdoc is killed during a load, etcd removes its keys', async () => {
  const cluster = await startCluster({ members: 1 });
  onTestFinished(() => cluster.stop());
  const [member] = cluster.members;
  const keys = async () => Number(getInteger((await member?.api.range('etcdoc/', { prefix: true })) ?? new Map(), 4));
  const args = ['--duration', '20s', '--yes', '--endpoints', cluster.endpoints.join(',')];
  const [file, ...words] = await resolveProgramCommand('diagnose', 'perf', ...args);
  const child = spawn(file, words, { env: { HOME: '/nonexistent' }, stdio: 'ignore' });
  await eventually(async () => (await keys()) > 50, { label: 'keys of the load' });
  child.kill('SIGKILL');
  await new Promise((resolve) => child.on('close', resolve));
  expect(await keys()).toBeGreaterThan(50);
  await eventually(async () => (await keys()) === 0, { timeoutMs: 120_000, label: 'no key' });
});
