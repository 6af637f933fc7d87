import { execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import { afterAll, expect, test } from 'vitest';
import { resolveProgramCommand, runProgram } from '../../../lab/program/program.ts';
import { eventually } from '../../../lab/wait.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-diagnose-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const unreachableFlags = ['--endpoints', 'http://127.0.0.1:1', '--window', '0.5'];
const line = '{"level":"warn","ts":"2026-12-22T07:19:19.631Z","msg":"slow fdatasync","took":"1.3s"}\n';

/** Fakes the host's journalctl, which etcdoc runs through chroot. Returns the environment that selects the fake. */
function fakeJournalctl(script: string): Readonly<Record<string, string>> {
  writeFileSync(join(directory, 'chroot'), `#!/bin/sh\n${script}\n`);
  chmodSync(join(directory, 'chroot'), 0o755);
  return { PATH: `${directory}:${process.env.PATH}` };
}

test('reads a log from stdin while no member responds', async () => {
  const [file, ...words] = await resolveProgramCommand('diagnose', 'logs', '--log-file', '-', ...unreachableFlags);
  const child = spawn(file, words, { stdio: ['pipe', 'pipe', 'inherit'] });
  child.stdin.end(line);
  let text = '';
  for await (const part of child.stdout) text += part;
  expect(text).toMatch(/^WARN logs: slow fdatasync once, longest 1\.3 s\n/);
  expect(text).toMatch(/- Now: the state of the cluster is unknown\.\n$/);
});

test('diagnostics that need members report that alongside the log results', async () => {
  const file = join(directory, 'etcd.log');
  writeFileSync(file, line);
  const { stdout, stderr } = await runProgram(['diagnose', 'health', 'logs', '--log-file', file, ...unreachableFlags]);
  expect(stderr).toBe('');
  expect(stdout).toMatch(/^UNKNOWN health: could not run: all members are unreachable/);
  expect(stdout).toContain('\nWARN logs: ');
});

test('reads a compressed log and reports truncation', async () => {
  const file = join(directory, 'etcd.log.gz');
  const packed = gzipSync(line.repeat(9));
  writeFileSync(file, packed);
  const whole = await runProgram(['diagnose', 'logs', '--log-file', file, ...unreachableFlags]);
  expect(whole.stdout).toMatch(/^WARN logs: slow fdatasync 9 times/);
  writeFileSync(file, packed.subarray(0, -9));
  const { stdout } = await runProgram(['diagnose', 'logs', '--log-file', file, ...unreachableFlags]);
  expect(stdout).toContain(`${file}: `);
});

test('a missing log file is a usage error', async () => {
  const { code, stderr } = await runProgram([
    'diagnose',
    'logs',
    '--log-file',
    '/nonexistent/etcd.log',
    ...unreachableFlags,
  ]);
  expect({ code, stderr }).toEqual({
    code: 2,
    stderr: 'etcdoc: --log-file: cannot read /nonexistent/etcd.log: no such file, check the path\n',
  });
});

/** The number of the openat system call by architecture. A thread that opens a FIFO blocks in it. */
const openatSyscalls: Partial<Record<string, string>> = { x64: '257', arm64: '56' };

function isOpening(pid: number | undefined): boolean {
  const threads = readdirSync(`/proc/${pid}/task`);
  return threads.some((thread) => {
    const [call] = readFileSync(`/proc/${pid}/task/${thread}/syscall`, 'utf8').split(' ');
    return call === openatSyscalls[process.arch];
  });
}

test('Ctrl-C interrupts reading from an idle pipe', async () => {
  const pipe = join(directory, 'pipe');
  execFileSync('mkfifo', [pipe]);
  const [file, ...words] = await resolveProgramCommand('diagnose', 'logs', '--log-file', pipe, ...unreachableFlags);
  const child = spawn(file, words, { stdio: 'ignore' });
  const ended = once(child, 'exit');
  // A regular file opens immediately, so a process that is in openat twice in a row is blocked.
  await eventually(async () => isOpening(child.pid) && (await pause(100, true)) && isOpening(child.pid));
  child.kill('SIGINT');
  expect(await ended).toEqual([130, null]);
});

test('reads a pipe to EOF even if the writer starts later', async () => {
  const pipe = join(directory, 'later');
  execFileSync('mkfifo', [pipe]);
  const [{ stdout }] = await Promise.all([
    runProgram(['diagnose', 'logs', '--log-file', pipe, ...unreachableFlags]),
    promisify(execFile)('sh', ['-c', `sleep 1; printf '%s' "$0" > ${pipe}`, line]),
  ]);
  expect(stdout).toMatch(/^WARN logs: slow fdatasync once/);
});

test.each([
  [
    ['health', '--load', 'xl'],
    '--load: it applies only to diagnose perf: remove it, or run perf (see etcdoc diagnose perf --help)',
  ],
  [
    ['health', '--since', '2h'],
    '--since: it applies only to diagnose logs and clients: remove it, or run logs or clients (see etcdoc diagnose logs --help)',
  ],
])('an option that has no effect is a usage error: %j', async (args, said) => {
  const { code, stderr } = await runProgram(['diagnose', ...args, ...unreachableFlags]);
  expect({ code, stderr }).toEqual({ code: 2, stderr: `etcdoc: ${said}\n` });
});

test('queries the journal by unit and time', async () => {
  const env = fakeJournalctl(
    `echo "$@" > ${directory}/asked; date +"%s.000000 cp-1 etcd[1]: wal: sync duration of 2s, expected less than 1s"`,
  );
  const { stdout } = await runProgram(['diagnose', 'logs', ...unreachableFlags], { env });
  expect(stdout).toMatch(/^WARN logs \(incomplete\): slow fdatasync once, longest 2 s; etcd is unreachable/);
  expect(readFileSync(join(directory, 'asked'), 'utf8')).toMatch(/^\/.* journalctl -u etcd --since @\d+ /);
});

test.each([
  [
    'hides a part from this user',
    'echo "Hint: You are currently not seeing messages from other users and the system." >&2',
    'systemd-journal',
  ],
  ['has more lines than are read', 'seq 200000', 'only its newest 200,000 lines were read'],
])('a journal that %s is not reported as problem-free', async (_, script, told) => {
  const env = fakeJournalctl(`date +"%s.000000 cp-1 etcd[1]: mvcc: store.index: compact 5"; ${script}`);
  const { code, stdout } = await runProgram(['diagnose', 'logs', ...unreachableFlags], { env });
  expect({ code, stdout: stdout.replaceAll(/\s+/g, ' ') }).toEqual({ code: 3, stdout: expect.stringContaining(told) });
});

test('Ctrl-C also stops journalctl', async () => {
  const env = fakeJournalctl(
    `echo $$ > ${directory}/pid.part; mv ${directory}/pid.part ${directory}/pid; exec sleep 600`,
  );
  const interrupt = new AbortController();
  const ended = runProgram(['diagnose', 'logs', ...unreachableFlags], { env, signal: interrupt.signal });
  await eventually(() => existsSync(join(directory, 'pid')), { label: 'journalctl' });
  const pid = Number(readFileSync(join(directory, 'pid'), 'utf8'));
  interrupt.abort();
  expect(await ended).toEqual({ code: 130, stdout: '', stderr: '' });
  await eventually(() => !isRunning(pid), { label: 'the end of journalctl' });
});

/** A zombie counts as exited, because a container can lack an init process that reaps orphans. */
function isRunning(pid: number): boolean {
  const stat = `/proc/${pid}/stat`;
  return existsSync(stat) && !/\) [ZX] /.test(readFileSync(stat, 'utf8'));
}
