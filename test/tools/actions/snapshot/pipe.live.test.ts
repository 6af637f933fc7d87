// @module-tag safety

import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startCluster } from '../../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../../lab/cluster/lab-cluster.ts';
import { resolveProgramCommand } from '../../../../lab/program/program.ts';
import { openProgram } from '../../../../lab/terminal/program.ts';
import { createClusterRunner } from '../cluster-runner.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-pipe-'));
let cluster: LabCluster;
let program: ReturnType<typeof createClusterRunner>;
beforeAll(async () => {
  cluster = await startCluster({ members: 1 });
  program = createClusterRunner(cluster);
  // The snapshot must be larger than the pipe buffer.
  for (let key = 0; key < 64; key += 1) await cluster.members[0]?.api.put(`large/${key}`, new Uint8Array(256 * 1024));
});
afterAll(async () => {
  await cluster?.stop();
  rmSync(directory, { recursive: true, force: true });
});

/** Runs a shell line in which `snapshot` calls etcdoc. Returns the exit codes of the pipeline, and stderr. */
async function runShell(line: string) {
  const [file, ...words] = await resolveProgramCommand('snapshot', '-', '--daemon-port', '0');
  const script = `snapshot() { "$0" "$@"; }; set -- ${words.map((word) => `'${word}'`).join(' ')}; ${line}; echo "\${PIPESTATUS[*]}"`;
  const env = { PATH: process.env.PATH, HOME: '/nonexistent', ETCDOC_HOST_ROOT: '/nonexistent', ...program.env };
  const { stdout, stderr } = await promisify(execFile)('bash', ['-c', script, file], { cwd: directory, env });
  return { codes: stdout.trim(), stderr };
}

test('streams an intact snapshot to a pipe, with all text on stderr', async () => {
  const { codes, stderr } = await runShell('snapshot "$@" | gzip > backup.db.gz');
  expect(codes, stderr).toBe('0 0');
  expect(readdirSync(directory)).toEqual(['backup.db.gz']);
  await promisify(execFile)('gunzip', ['backup.db.gz'], { cwd: directory });
  const file = join(directory, 'backup.db');
  expect(JSON.parse(await program.etcdctl('snapshot', 'status', file, '-w', 'json'))).toMatchObject({ revision: 65 });
  const sha256 = createHash('sha256').update(readFileSync(file)).digest('hex');
  expect(stderr).toMatch(/^Plan: write a snapshot of m1 .* to standard output\n/);
  expect(stderr.replaceAll(/\s+/g, ' ')).toContain(`sha256 ${sha256}`);
});

test('-o json writes the report to stderr', async () => {
  const { codes, stderr } = await runShell('snapshot "$@" -o json > plain.db');
  expect(codes).toBe('0');
  expect(JSON.parse(stderr)).toMatchObject({ action: 'snapshot', result: 'done', exitCode: 0 });
  expect(await program.etcdctl('snapshot', 'status', join(directory, 'plain.db'))).toMatch(/\w/);
});

test('reports a closed pipe and a full disk as failures', async () => {
  const early = await runShell('snapshot "$@" | head -c 1000 > /dev/null');
  expect(early.codes).toBe('1 0');
  expect(early.stderr.replaceAll(/\s+/g, ' ')).toContain(
    'FAILED snapshot: the snapshot of m1 failed: cannot write to standard output: the reader has exited; the snapshot on standard output is incomplete',
  );
  const full = await runShell('snapshot "$@" > /dev/full');
  expect(full.codes).toBe('1');
  expect(full.stderr.replace(/\s+/g, ' ')).toContain('no space left on device');
});

test('refuses to write to a terminal', async () => {
  const env = { ETCDOC_HOST_ROOT: '/nonexistent', HOME: '/nonexistent', ...program.env };
  const terminal = await openProgram(['snapshot', '-'], { columns: 160, env });
  try {
    expect((await terminal.exited).code).toBe(2);
    expect(terminal.screen()).toContain('etcdoc: snapshot -: standard output is a terminal: pass a file');
  } finally {
    await terminal.close();
  }
});
