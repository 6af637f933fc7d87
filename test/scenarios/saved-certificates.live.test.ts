import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startCluster } from '../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { textEncoders } from '../../lab/files/file-formats.ts';
import { resolveProgramCommand } from '../../lab/program/program.ts';

// The executable has another TLS library than Node.js, on which the unit tests run.

let cluster: LabCluster;
let etcdoc: readonly string[] = [];
beforeAll(async () => {
  cluster = await startCluster({ members: 1, tls: 'mtls' });
  etcdoc = await resolveProgramCommand();
});
afterAll(() => cluster.stop());

/** Runs a command with the cluster's files, of which one is saved in another way. */
function run([program = '', ...words]: readonly string[], role: 'ca' | 'key', save: (text: string) => Buffer | string) {
  const path = join(cluster.directory, 'saved');
  writeFileSync(path, save(readFileSync(cluster.tls?.[role] ?? '', 'utf8')));
  const files: Record<string, string | undefined> = { ...cluster.tls, [role]: path };
  const { ca = '', cert = '', key = '' } = files;
  const flags = ['--endpoints', cluster.endpoints.join(), '--cacert', ca, '--cert', cert, '--key', key];
  const env = { PATH: process.env.PATH, HOME: cluster.directory, ETCDOC_HOST_ROOT: cluster.directory };
  return spawnSync(program, [...words, ...flags], { env, encoding: 'utf8' });
}

const roles = ['ca', 'key'] as const;

test.each(Object.entries(textEncoders))('%s is read', (_, save) => {
  for (const role of roles)
    expect(JSON.parse(run([...etcdoc, 'check', '--quick', '-o', 'json'], role, save).stdout).members).toHaveLength(1);
});

test.each<[string, (text: string) => Buffer | string]>([
  ['CRLF', (text) => text.replaceAll('\n', '\r\n')],
  ['a byte order mark', (text) => `\ufeff${text}`],
  ['a byte order mark before a comment', (text) => `\ufeff# etcd\n${text}`],
  ['UTF-16', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
])('a file with %s is exported only if etcdctl reads it too', (_, save) => {
  const isReadable = run(['etcdctl', 'member', 'list'], 'ca', save).status === 0;
  expect(run([...etcdoc, 'env'], 'ca', save).status).toBe(isReadable ? 0 : 2);
});

test.each<[string, (text: string) => Buffer | string]>([
  ['indented', (text) => text.replace(/^/gm, '  ')],
  ['truncated', (text) => text.slice(0, 100)],
  ['base64-encoded', (text) => btoa(text)],
  ['DER', (text) => Buffer.from(text.replace(/-----.*/g, ''), 'base64')],
])('a file that is %s is refused with that cause', (cause, save) => {
  for (const role of roles) {
    const { status, stdout, stderr } = run([...etcdoc, 'check'], role, save);
    expect({ status, stdout }).toEqual({ status: 2, stdout: '' });
    expect(stderr).toContain(cause);
  }
});
