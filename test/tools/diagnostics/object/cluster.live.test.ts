// @module-tag safety

import { spawn } from 'node:child_process';
import { truncateSync } from 'node:fs';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { encodeProtobufObject } from '../../../../lab/clients/kubernetes-object.ts';
import { startCluster } from '../../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../../lab/cluster/lab-cluster.ts';
import { terminate } from '../../../../lab/inject/signals.ts';
import { resolveProgramCommand, runProgram } from '../../../../lab/program/program.ts';

const planted = 'hunter2-planted';
const secretKey = '/registry/secrets/shop/db';
const podKey = '/registry/pods/shop/web';
const secret = encodeProtobufObject({ kind: 'Secret', name: 'db', namespace: 'shop', data: { password: planted } });
const managers = [{ name: 'kubelet', seconds: 1_790_000_000 }];

let cluster: LabCluster;
beforeAll(async () => {
  cluster = await startCluster({ members: 1 });
  const [member] = cluster.members;
  await member?.api.put(secretKey, secret);
  await member?.api.put(podKey, encodeProtobufObject({ kind: 'Pod', name: 'web', namespace: 'shop' }));
  await member?.api.put(podKey, encodeProtobufObject({ kind: 'Pod', name: 'web', namespace: 'shop', managers }));
});
afterAll(() => cluster?.stop());

const show = (...args: readonly string[]) =>
  runProgram(['diagnose', 'object', ...args, '--window', '0.5', '--endpoints', cluster.endpoints[0] ?? '']);

test('an object in etcd is shown with its revisions', async () => {
  const { code, stdout, stderr } = await show(podKey);
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  expect(load(stdout)).toMatchObject({
    key: podKey,
    kind: 'Pod',
    createRevision: '3',
    modRevision: '4',
    version: '2',
    metadata: { name: 'web', namespace: 'shop', resourceVersion: '4', managedFields: [{ manager: 'kubelet' }] },
  });
});

test('a planted secret never appears in the output', async () => {
  for (const more of [[], ['--show-value'], ['--show-value', '-o', 'json']]) {
    const { code, stdout, stderr } = await show(secretKey, ...more);
    expect(code).toBe(0);
    expect(stdout).toContain('shop');
    expect(stdout + stderr).not.toContain(planted);
  }
});

test('reports a missing key', async () => {
  const { code, stdout } = await show('pods/shop/web');
  expect(code).toBe(3);
  expect(stdout.replace(/\s+/g, ' ')).toContain(
    'key pods/shop/web does not exist; Kubernetes keys start with /registry/',
  );
});

test('a value from standard input needs no etcd', async () => {
  const [file, ...words] = await resolveProgramCommand('diagnose', 'object', '-', '--endpoints', 'http://127.0.0.1:1');
  const child = spawn(file, words, { env: { HOME: '/nonexistent' }, stdio: ['pipe', 'pipe', 'inherit'] });
  child.stdin.end(Buffer.concat([secret, Buffer.from('\n')]));
  let stdout = '';
  for await (const chunk of child.stdout) stdout += chunk;
  expect(load(stdout)).toMatchObject({ kind: 'Secret', metadata: { name: 'db', namespace: 'shop' } });
  expect(stdout).not.toContain(planted);
});

// This test must run last: it stops the member to get a consistent database file.
test('shows the newest revision from a database file, and still hides Secrets', async () => {
  const [member] = cluster.members;
  if (member === undefined) throw new Error('no member');
  await member.api.put('/registry/pods/shop/gone', 'x');
  await member.api.deleteRange('/registry/pods/shop/gone');
  await terminate(member);
  const file = join(member.dataDir, 'member', 'snap', 'db');
  const { code, stdout } = await show(podKey, '--file', file);
  expect(code).toBe(0);
  expect(load(stdout)).toMatchObject({
    kind: 'Pod',
    modRevision: '4',
    metadata: { managedFields: [{ manager: 'kubelet' }] },
  });
  const secretResult = await show(secretKey, '--file', file, '--show-value');
  expect(secretResult.stdout).toContain('shop');
  expect(secretResult.stdout).not.toContain(planted);
  expect((await show('/registry/pods/shop/gone', '--file', file)).stdout).toContain('does not exist');
  expect((await show(podKey, '--file', member.dataDir)).stdout).toContain('kind: Pod');

  // Only the two meta pages remain, and they point to pages that are gone.
  truncateSync(file, 8192);
  const damagedResult = await show(podKey, '--file', file);
  expect(damagedResult.stdout.replace(/\s+/g, ' ')).toMatch(/the key was not found, but .* is damaged/);
  expect(damagedResult.code).toBe(3);
});
