import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { resolveProgramCommand, runProgram } from '../../../lab/program/program.ts';
import { makeLogLine, makeSlowFsyncLine, makeTempDirectory } from '../../tools/diagnostics/log-files.ts';

const unreachableFlags = ['--endpoints', 'http://127.0.0.1:1', '--window', '0.5'];
const fixtures = fileURLToPath(new URL('../../fixtures/files', import.meta.url));
const collapseWhitespace = (text: string) => text.replaceAll(/\s+/g, ' ');

const crash = /^CRIT logs: damaged file: etcd exited once \(panic: freepages.*\); the log ends with etcd down MESSAGE/;
const json =
  /^WARN logs: slow fdatasync once, longest 2\.4 s; also: slow apply, leader lost .* 2025-02-03 04:05 .*: 4 lines from etcd/;
const text =
  /^WARN logs: slow fdatasync once, longest 1\.5 s; also: slow apply, leader lost .* 2025-03-04 12:15 .*: 5 lines from etcd/;

test.each([
  ['01-crash-plain.log', 1, crash],
  ['01-crash-kubectl-prefix.log', 1, crash],
  ['01-crash-kubectl-timestamps.log', 1, crash],
  [
    '01-oom-killed-journal.log',
    1,
    /^CRIT logs: OOM killed once; also: start not finished, systemd's restart counter is at 4; the log ends with etcd down; the process/,
  ],
  [
    '01-removed-flag-journal.log',
    1,
    /^CRIT logs: unknown flag --enable-v2: etcd exited once; also: systemd's restart counter is at 5; the log ends with etcd down; .*-enable-v2/,
  ],
  [
    '01-restart-loop.log',
    0,
    /^WARN logs: etcd started 8 times within 14m00s; also: start not finished; the log ends with etcd stopped/,
  ],
  ['02-journal-lines-cut-by-pager.log', 0, /^WARN logs: slow fdatasync 40 times.* 40 lines are truncated.* --no-pager/],
  ['02-terminal-wrapped.log', 0, json],
  ['03-text-log-crlf.log', 0, text],
  ['03-text-log-lf.log', 0, text],
  ['04-json.log', 0, json],
  ['04-json.log.gz', 0, json],
  ['04-json-utf16.log', 0, json],
  ['05-fluent-bit.log', 0, json],
  ['05-journalctl-o-json.log', 0, json],
  ['05-keys-in-other-order.log', 0, json],
  ['05-loki-export.log', 0, json],
  ['06-syslog-with-other-program.log', 0, /^OK logs: no problems .*: 2 lines from etcd/],
  ['07-snapshot.db.gz', 3, /^UNKNOWN logs: 07-snapshot\.db\.gz is not a log: .* etcdoc inspect 07-snapshot\.db\.gz/],
  ['09-journal-prefix-of-other-year.log', 0, text],
])('%s exits with %i', async (file, exitCode, told) => {
  const options = { cwd: fixtures, env: { TZ: 'Asia/Shanghai' } };
  const { code, stdout } = await runProgram(['diagnose', 'logs', '--log-file', file, ...unreachableFlags], options);
  expect(collapseWhitespace(stdout)).toMatch(told);
  expect(code).toBe(exitCode);
});

test.each([
  'logs --log-file a.log --log-file b.log',
  'logs --log-file a.log b.log',
  '--log-file a.log b.log logs',
  '--log-file *.log logs',
  'logs --log-file . a.log --since 7d',
])('diagnose %s reads both files', async (words) => {
  const cwd = makeTempDirectory({ 'a.log': makeSlowFsyncLine(0), 'b.log': makeSlowFsyncLine(1) });
  const { stdout } = await runProgram(['diagnose', ...words.split(' '), ...unreachableFlags], { cwd });
  expect(stdout).toMatch(/^WARN logs: slow fdatasync 2 times/);
});

test.each([
  ['health a.log', 'unknown diagnostic a.log: to read that file, use etcdoc inspect a.log'],
  ['lgos --log-file a.log', 'unknown diagnostic lgos: '],
  ['logs --log-file a.log c.log', '--log-file: cannot read c.log: no such file'],
  ['logs --log-file=', '--log-file: the path is empty: pass a file'],
])('diagnose %s is a usage error', async (words, told) => {
  const cwd = makeTempDirectory({ 'a.log': makeSlowFsyncLine(0) });
  const { code, stderr } = await runProgram(['diagnose', ...words.split(' '), ...unreachableFlags], { cwd });
  expect({ code, stderr }).toEqual({ code: 2, stderr: expect.stringContaining(told) });
});

test('diagnose logs takes a file as an argument', async () => {
  const cwd = makeTempDirectory({ 'a.log': makeSlowFsyncLine(0) });
  const { stdout } = await runProgram(['diagnose', 'logs', 'a.log', ...unreachableFlags], { cwd });
  expect(stdout).toContain('Read: a.log: 1 line from etcd');
});

test('memory does not grow with the log', async () => {
  const [file, ...words] = await resolveProgramCommand(
    'diagnose',
    'logs',
    '--log-file',
    '-',
    '--since',
    '9d',
    ...unreachableFlags,
  );
  const child = spawn(file, words, { stdio: ['pipe', 'pipe', 'inherit'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  let second = 0;
  const line = () => makeLogLine(++second, 'slow fdatasync', { took: `${second}ms`, more: 'x'.repeat(900) }, 'warn');
  const peakAfter = async (lines: number) => {
    while (second < lines) if (!child.stdin.write(line())) await once(child.stdin, 'drain');
    return Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${child.pid}/status`, 'utf8'))?.[1]) / 1024;
  };
  const early = await peakAfter(100_000);
  // This feeds in another 200 MB.
  expect((await peakAfter(300_000)) - early).toBeLessThan(150);
  child.stdin.end();
  expect(String(await once(child.stdout, 'data'))).toMatch(/^WARN logs: slow fdatasync 300000 times/);
});
