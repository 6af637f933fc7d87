import { execFileSync } from 'node:child_process';
import { mkdtempSync, renameSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { runProgram } from '../../lab/program/program.ts';
import { readCredentialFile } from '../../src/system/credential-file.ts';
import { readRegularFile } from '../../src/system/regular-file.ts';
import { watchFiles } from '../../src/system/watched-files.ts';

let directory = '';
let pipe = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'etcdoc-regular-'));
  pipe = join(directory, 'pipe');
  execFileSync('mkfifo', [pipe]);
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

test('only regular files up to 16 MiB are read', () => {
  const file = join(directory, 'file');
  writeFileSync(file, 'text');
  expect(readRegularFile(file).toString()).toBe('text');
  expect(readRegularFile('/dev/null')).toHaveLength(0);
  truncateSync(file, 1 << 30);
  expect(() => readRegularFile(file)).toThrow(`${file} is larger than 16 MiB`);
  for (const other of [pipe, '/dev/zero'])
    expect(() => readRegularFile(other)).toThrow(`${other} is not a regular file`);
});

test('when a pipe replaces a watched key, the last good key stays in use', async () => {
  const key = join(directory, 'key');
  writeFileSync(key, 'good');
  const watched = watchFiles([key], () => String(readCredentialFile({ path: key })));
  renameSync(pipe, key);
  await watched.refresh();
  expect(watched.current()).toBe('good');
  expect(watched.problem()).toBe(`cannot read ${key}: it is not a regular file`);
});

test.each([
  [['check', '--cacert', 'PIPE'], '--cacert: cannot read PIPE: it is not a regular file'],
  [['check', '--cert', 'PIPE', '--key', 'PIPE'], '--cert: cannot read PIPE: it is not a regular file'],
  [['check', '--config', 'PIPE'], '--config: cannot read PIPE: it is not a regular file'],
  [
    ['serve', '--tls-cert-file', 'PIPE', '--tls-key-file', 'PIPE'],
    '--tls-cert-file: cannot read PIPE: it is not a regular file',
  ],
  [['serve', '--token-file', 'PIPE'], '--token-file: cannot read PIPE: it is not a regular file'],
])('rejects %j with a one-line error', async (args, line) => {
  const given = args.map((word) => (word === 'PIPE' ? pipe : word));
  // The signal kills the program if it hangs.
  const result = await runProgram(given, { signal: AbortSignal.timeout(30_000) });
  expect(result).toEqual({ code: 2, stdout: '', stderr: `etcdoc: ${line.replaceAll('PIPE', pipe)}\n` });
});
