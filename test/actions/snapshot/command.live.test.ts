// @module-tag safety

import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { waitForLeader } from '../../../lab/cluster/leadership.ts';
import { kill9 } from '../../../lab/inject/signals.ts';
import { createClusterRunner } from '../cluster-runner.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-snapshot-'));
let cluster: LabCluster;
let program: ReturnType<typeof createClusterRunner>;
beforeAll(async () => {
  cluster = await startCluster({ members: 3, tls: 'mtls' });
  program = createClusterRunner(cluster);
});
afterAll(async () => {
  await cluster?.stop();
  rmSync(directory, { recursive: true, force: true });
});

test('a snapshot comes from a follower, is owner-only and is accepted by etcdctl', async () => {
  const file = join(directory, 'one.db');
  const { code, stdout } = await program.run(['snapshot', file]);
  expect(code, stdout).toBe(0);
  const leader = await waitForLeader(cluster);
  expect(stdout).toMatch(/^Plan: write a snapshot of m\d/);
  expect(stdout).not.toContain(`snapshot of ${leader.name}`);
  expect(statSync(file).mode & 0o777).toBe(0o600);
  expect(JSON.parse(await program.etcdctl('snapshot', 'status', file, '-w', 'json'))).toMatchObject({
    totalKey: expect.any(Number),
  });
  expect((await program.run(['snapshot', file, '--replace'])).code).toBe(0);
  expect(readdirSync(directory)).toEqual(['one.db']);
});

test('rejects an existing file or missing directory before contacting etcd, even for a plan', async () => {
  const file = join(directory, 'taken.db');
  writeFileSync(file, 'another');
  const nobody = { env: { ETCDCTL_ENDPOINTS: 'http://127.0.0.1:1' } };
  for (const more of [[], ['--dry-run']]) {
    const ended = {
      code: 2,
      stdout: '',
      stderr: `etcdoc: cannot write ${file}: the file already exists and will not be overwritten: choose another path, or add --replace\n`,
    };
    expect(await program.run(['snapshot', file, ...more], nobody)).toEqual(ended);
    const missing = join(directory, 'missing', 'one.db');
    const stderr = `etcdoc: cannot write ${missing}: its directory does not exist\n`;
    expect(await program.run(['snapshot', missing, ...more], nobody)).toEqual({ code: 2, stdout: '', stderr });
  }
  expect(readFileSync(file, 'utf8')).toBe('another');
  rmSync(file);
});

test('a snapshot works without a quorum', async () => {
  const [first, second, third] = cluster.members;
  if (!first || !second || !third) throw new Error('there are three members');
  await kill9(first);
  await kill9(second);
  const file = join(directory, 'last.db');
  const { code, stdout } = await program.run(['snapshot', file, '--endpoints', third.clientUrl]);
  expect(code, stdout).toBe(0);
  expect(stdout).toContain('It is possibly not the latest state');
  expect(existsSync(file)).toBe(true);
});
