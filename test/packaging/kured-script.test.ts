import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

const page = readFileSync(new URL('../../docs/maintenance.md', import.meta.url), 'utf8');
const script = /### kured.*?```sh\n(.*?)```/s.exec(page)?.[1] ?? '';

/** Runs the documented script with only these stubs on its PATH. */
function runScript(stubs: Readonly<Record<string, string>>): { readonly ok: boolean; readonly stdout: string } {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-kured-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const nsenter = 'shift 2; while [ "$1" = --net ] || [ "$1" = --uts ]; do shift; done; exec "$@"';
  for (const [name, body] of Object.entries({ nsenter, systemctl: 'echo "$@"', ...stubs }))
    writeFileSync(join(directory, name), `#!/bin/sh\n${body}\n`, { mode: 0o755 });
  const env = { PATH: directory, KURED_NODE_ID: 'cp-1' };
  const { status, stdout } = spawnSync('/bin/sh', ['-c', script], { env, encoding: 'utf8' });
  return { ok: status === 0, stdout };
}

const listening = 'echo LISTEN 0 4096 10.0.0.1:2380';

test.each([
  ['etcd is running', listening],
  ['etcd is stopped or uses another port', ''],
])('runs the gate before the reboot if %s', (_, ss) => {
  expect(runScript({ ss, etcdoc: 'echo "$@"' })).toEqual({ ok: true, stdout: 'drain-ready cp-1 --yes\nreboot\n' });
});

test.each<[string, Record<string, string>]>([
  ['the gate refuses', { ss: listening, etcdoc: 'exit 1' }],
  ['etcdoc is missing on an etcd node', { ss: listening }],
  ['the listeners cannot be read', {}],
])('fails without a reboot if %s', (_, stubs) => {
  expect(runScript(stubs)).toEqual({ ok: false, stdout: '' });
});

test('reboots a worker, and logs that it skipped the gate', () => {
  expect(runScript({ ss: '' })).toEqual({ ok: true, stdout: expect.stringMatching(/^skipping .*\nreboot\n$/) });
});
