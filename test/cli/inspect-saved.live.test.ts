import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, expect, test } from 'vitest';
import { createArchive } from '../../lab/files/file-formats.ts';
import { runProgram } from '../../lab/program/program.ts';

const cwd = join(import.meta.dirname, '../fixtures/saved-output');
const directory = mkdtempSync(join(tmpdir(), 'etcdoc-saved-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const healthy = 'https://a:2379 is healthy: successfully committed proposal: took = 2ms\n';
const alarm = readFileSync(join(cwd, 'rancher-bundle/etcd/alarmlist'), 'utf8');

test('a bundle with a NOSPACE alarm is critical', async () => {
  const { code, stdout } = await runProgram(['inspect', 'rancher-bundle'], { cwd });
  expect(stdout).toMatch(/^CRIT {2}Alarm NOSPACE raised by 192.0.2.11:2379/);
  expect(code).toBe(1);
});

test('a metrics page gives totals since the start', async () => {
  const { code, stdout } = await runProgram(['inspect', 'metrics-page.txt'], { cwd });
  expect(stdout).toMatch(/^WARN {2}member: WAL fsync p99 224 ms > 10 ms since its start/);
  for (const text of ['quota used 95%', 'only 15% of 1.9G', '37 leader changes', "totals since each member's start"])
    expect(stdout).toContain(text);
  expect(code).toBe(0);
});

test.each<[string, () => Buffer, number, string[]]>([
  ['UTF-16', () => Buffer.from(`\ufeff${alarm.replace('\n', '\r\n')}`, 'utf16le'), 1, ['saved-output critical']],
  [
    'nested archives',
    () => createArchive('zip', { 'a.tgz': gzipSync(createArchive('tar', { alarm })), healthy }),
    1,
    ['saved-output critical'],
  ],
  [
    'empty listings',
    () => createArchive('tar', { healthy, alarmlist: '', findserverdbsnapshots: '' }),
    0,
    ['saved-output ok'],
  ],
  [
    'a truncated archive',
    () => createArchive('tar', { healthy, rest: 'x'.repeat(900_000) }).subarray(0, 500_000),
    3,
    ['saved-output unknown'],
  ],
  [
    'a damaged backup',
    () => createArchive('tar', { healthy, 'snapshot.db': '' }),
    1,
    ['unread critical', 'saved-output ok'],
  ],
  [
    'a backup with an alarm',
    () => createArchive('tar', { alarm, 'snapshot.db': '' }),
    1,
    ['unread critical', 'saved-output critical'],
  ],
])('inspects %s', async (name, create, exitCode, verdicts) => {
  writeFileSync(join(directory, name), create());
  const { code, stdout } = await runProgram(['inspect', '-o', 'json', name], { cwd: directory });
  const files: { kind: string; judgement: { level: string } }[] = JSON.parse(stdout).files;
  expect(files.map(({ kind, judgement }) => `${kind} ${judgement.level}`)).toEqual(verdicts);
  expect(code).toBe(exitCode);
});
