// @module-tag safety

import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { startCluster } from '../../../../lab/cluster/cluster.ts';
import { resolveBun } from '../../../../lab/program/bundle.ts';
import { runtimeCommand } from '../../../../lab/runtime.ts';

const script = new URL('./run-save.ts', import.meta.url).pathname;

test('saving a snapshot needs less memory than its size', async () => {
  const cluster = await startCluster({ version: '3.5', quotaBytes: 2 * 2 ** 30 });
  onTestFinished(() => cluster.stop());
  const [member] = cluster.members;
  if (member === undefined) throw new Error('a cluster of one');
  const value = randomBytes(1_000_000);
  for (let at = 0; at < 250; at += 1) await member.api.put(`/large/${at}`, value, 30_000);
  for (const [name, words] of Object.entries({ node: runtimeCommand, bun: [await resolveBun()] })) {
    const [command = '', ...rest] = [...words, script, member.clientUrl, join(cluster.directory, `${name}.db`)];
    const { saved, peakBytes } = JSON.parse((await promisify(execFile)(command, rest)).stdout);
    expect(saved.bytes, name).toBeGreaterThan(250_000_000);
    expect(peakBytes, name).toBeGreaterThan(0);
    expect(peakBytes, name).toBeLessThan(250_000_000);
  }
});
