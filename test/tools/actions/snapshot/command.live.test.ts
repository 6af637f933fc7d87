// @module-tag safety

import {
  closeSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startCluster } from '../../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../../lab/cluster/lab-cluster.ts';
import { waitForLeader } from '../../../../lab/cluster/leadership.ts';
import { kill9 } from '../../../../lab/inject/signals.ts';
import { eventually } from '../../../../lab/wait.ts';
import { createClusterRunner } from '../cluster-runner.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-snapshot-'));
let cluster: LabCluster;
let program: ReturnType<typeof createClusterRunner>;
beforeAll(async () => {
  cluster = await startCluster({ members: 3, tls: 'mtls', version: '3.5' });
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

test('a snapshot of an idle cluster is confirmed right after a compaction', async () => {
  await cluster.members[0]?.api.put('key', 'value');
  expect((await program.run(['compact', '--yes'])).code).toBe(0);
  const { code, stdout } = await program.run(['snapshot', join(directory, 'one.db'), '--replace']);
  expect(code, stdout).toBe(0);
});

test('a snapshot through one member replaces the file, and says that the data was not compared', async () => {
  const file = join(directory, 'one.db');
  const [member] = cluster.members;
  await member?.api.put('day', 'second-day');
  const args = ['snapshot', file, '--replace', '--no-expand', '--endpoints', member?.clientUrl ?? '', '-o', 'json'];
  const { code, stdout } = await program.run(args);
  expect(code, stdout).toBe(0);
  expect(JSON.parse(stdout).summary).toContain('its data was not compared');
  expect(readFileSync(file, 'latin1')).toContain('second-day');
});

test('a snapshot avoids the member whose data differs from that of the majority', async () => {
  const file = join(directory, 'majority.db');
  await cluster.members[0]?.api.put('balance', 'value-good');
  const preferred = JSON.parse((await program.run(['snapshot', file, '--dry-run', '-o', 'json'])).stdout).plan[0]
    .member;
  const damaged = cluster.members.find(({ name }) => name === preferred) ?? expect.fail('the plan names a member');
  // The compaction makes etcd cache a hash, and a restart would empty that cache.
  const { revision } = await damaged.api.status();
  await damaged.api.compact(revision);
  const finished = `"finished scheduled compaction","compact-revision":${revision},`;
  await eventually(() => readFileSync(damaged.logFile, 'utf8').includes(finished));
  const database = join(damaged.dataDir, 'member/snap/db');
  const descriptor = openSync(database, 'r+');
  for (const { index } of readFileSync(database, 'latin1').matchAll(/value-good/g))
    writeSync(descriptor, 'value-evil', index);
  closeSync(descriptor);
  await eventually(async () => (await program.run(['diagnose', 'hashkv'])).code === 1);
  const { code, stdout } = await program.run(['snapshot', file, '-o', 'json']);
  expect(code, stdout).toBe(0);
  expect(JSON.parse(stdout).steps[0].member).not.toBe(damaged.name);
  expect(readFileSync(file, 'latin1')).toContain('value-good');
  expect(JSON.parse(stdout).summary).toContain(`${damaged.name} holds different data`);
});

test('without quorum, a snapshot is saved, replaces no file and exits with 3', async () => {
  const [first, second, third] = cluster.members;
  if (!first || !second || !third) throw new Error('there are three members');
  await kill9(first);
  await kill9(second);
  const file = join(directory, 'last.db');
  const save = () => program.run(['snapshot', file, '--replace', '--endpoints', third.clientUrl, '-o', 'json']);
  const created = await save();
  expect(JSON.parse(created.stdout)).toMatchObject({ result: 'unknown', exitCode: 3, steps: [{ file }] });
  expect(statSync(file).size).toBeGreaterThan(0);

  writeFileSync(file, 'a newer backup');
  const { code, stdout } = await save();
  expect(code, stdout).toBe(3);
  expect(readFileSync(file, 'utf8')).toBe('a newer backup');
  const saved = JSON.parse(stdout).steps[0].file;
  expect(saved).toBe(`${file}.unconfirmed`);
  expect((await save()).code).toBe(3);
  expect(readdirSync(directory).filter((name) => name.includes('last.db'))).toEqual(['last.db', 'last.db.unconfirmed']);
});
