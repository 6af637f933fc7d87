// @module-tag safety

import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { runProgram } from '../../lab/program/program.ts';
import { startDaemon } from '../../lab/program/start-daemon.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-secrets-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

function writeFile(name: string, text: string): string {
  writeFileSync(join(directory, name), text);
  return join(directory, name);
}

const key = createHash('shake256', { outputLength: 301 }).update('made up').digest('base64');
/** Nothing listens on this port. */
const unreachableUrl = 'https://127.0.0.1:1';

test.each([
  ['check --passwrd=Hunter2', "unknown option '--passwrd': did you mean --password?"],
  ['check -pHunter2', "unknown option '-p'"],
  ['check --passwordHunter2', "unknown option '--password'"],
  ['check --user root --Hunter2', 'unknown option'],
  ['check --user root -wHunter2', '--window: invalid duration "<redacted>"'],
  ['check --user root Hunter2', 'check: unexpected argument "<redacted>": use --user NAME:PASSWORD'],
  ['check \u2014password=Hunter2', 'unexpected argument "\u2014password=<redacted>"'],
  ['check --user root=Hunter2', 'no password for root=<redacted>'],
  ['--usr root Hunter2', 'unknown command <redacted>'],
  ['diagnose --user root --password my Hunter2', 'unknown diagnostic <redacted>'],
  ['disarm --user root Hunter2', 'unknown value <redacted>'],
  ['check --endpoints root:Hunter2', '--endpoints: invalid endpoint root:<redacted>'],
  ['check --cacert https://root:Hunter2@a', '--cacert: no such file, and the value looks like a key'],
  ['check --frobnicate', "unknown option '--frobnicate' (see etcdoc check --help)"],
  ['check cp-1', 'check: unexpected argument "cp-1"'],
  ['check --user root:Hunter2 --cacert ca.crt', '--cacert: cannot read ca.crt'],
])('%s', async (line, error) => {
  const { code, stdout, stderr } = await runProgram(line.split(' '));
  expect({ code, stdout, stderr }).toEqual({ code: 2, stdout: '', stderr: expect.stringContaining(error) });
  expect(stderr).not.toMatch(/hunter2/i);
});

const kubeconfig = {
  'current-context': 'a',
  contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
  clusters: [{ name: 'a', cluster: { server: unreachableUrl } }],
  users: [{ name: 'a', user: { 'client-key': key } }],
};

test.each([
  ['a variable', ['env'], { ETCDCTL_KEY: key }, 'ETCDCTL_KEY: no such file'],
  ['an endpoint', ['discover', '-o', 'json'], { ETCDCTL_ENDPOINTS: key }, 'looks like a key or token'],
  ['an argument', ['inspect', key], {}, '<redacted>'],
  ['KUBECONFIG', ['check', '--context', 'a'], { KUBECONFIG: key }, '<redacted>'],
  ['a config value', ['check', '--config', writeFile('value', `etcd:\n  key_file: ${key}\n`)], {}, 'line 2'],
  ['a config key', ['check', '--config', writeFile('key', `etcd:\n  ${key}: x\n`)], {}, 'line 2'],
  [
    'a kubeconfig',
    ['check', '-w', '0.5', '-o', 'json', '--kubeconfig', writeFile('kubeconfig', JSON.stringify(kubeconfig))],
    {},
    'use client-key-data',
  ],
])('a key in place of %s is not printed', async (_, args, env, error) => {
  const { stdout, stderr } = await runProgram(args, { env });
  expect(stdout + stderr).toContain(error);
  for (const part of key.match(/.{10}/g) ?? []) expect(stdout + stderr).not.toContain(part);
});

test('a failed reload does not log a password', async () => {
  const config = writeFile('daemon', `etcd:\n  endpoints: ${unreachableUrl}\n`);
  const daemon = await startDaemon(['--config', config]);
  onTestFinished(async () => void (await daemon.stop()));
  writeFile('daemon', 'etcd:\n  endpoints: root:Hunter2\n');
  daemon.signal('SIGHUP');
  const { message } = await daemon.until('the reload', (line) => line.message.startsWith('reload failed'));
  expect(message).toContain('invalid endpoint root:<redacted>');
});
