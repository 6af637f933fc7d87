// @module-tag safety

import { spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, test } from 'vitest';
import { type ProcessResult, resolveProgramCommand, runProgram } from '../../../lab/program/program.ts';
import { makeSample } from '../../../lab/samples/samples.ts';
import { createPrinter, type WriteFailure } from '../../../src/cli/process/standard-output.ts';
import { openRecorder } from '../../../src/collector/recording/recorder.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-output-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
const recording = fileURLToPath(new URL('../../fixtures/recordings/basics/slow-disk.ndjson.gz', import.meta.url));
/** The capacity of a pipe. The output has to exceed it. */
const pipeBytes = 65_536;

/** Runs `"$@" <rest>` in bash, where "$@" is the program with these arguments. */
async function runInShell(rest: string, args: readonly string[], before = ''): Promise<ProcessResult> {
  const emptyHost = join(directory, 'host');
  mkdirSync(emptyHost, { recursive: true });
  const script = `${before} "$@" ${rest}`;
  const child = spawn('bash', ['-c', script, 'bash', ...(await resolveProgramCommand(...args))], {
    env: { PATH: process.env.PATH, HOME: '/nonexistent', ETCDOC_HOST_ROOT: emptyHost },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const [stdout, stderr]: [Buffer[], Buffer[]] = [[], []];
  child.stdout.on('data', (bytes: Buffer) => stdout.push(bytes));
  child.stderr.on('data', (bytes: Buffer) => stderr.push(bytes));
  const code = await new Promise<number | null>((resolve) => child.on('close', resolve));
  return { code, stdout: Buffer.concat(stdout).toString(), stderr: Buffer.concat(stderr).toString() };
}

/** Reads one byte, then waits long enough for the program to exit prematurely before it reads the rest. */
const lateReader = '| { head -c 1; sleep 1; cat; }; exit $PIPESTATUS';

describe('a slow reader', () => {
  test("gets the full check report and the verdict's exit code", async () => {
    const path = join(directory, 'many.ndjson');
    const recorder = await openRecorder(path);
    const members = Object.fromEntries(Array.from({ length: 30 }, (_, index) => [`m${index}`, {}]));
    for (const seconds of [0, 5]) recorder.write(makeSample({ seconds, members }));
    await recorder.close();
    const args = ['check', '-o', 'json', '--replay', path];
    const late = await runInShell(lateReader, args);
    expect(late.stdout.length).toBeGreaterThan(pipeBytes);
    expect(late).toEqual(await runProgram(args));
    expect(late.code).toBe(JSON.parse(late.stdout).exitCode);
  });

  test('gets every block of a replay', async () => {
    const args = ['top', '-b', '-o', 'ndjson', '--replay', recording];
    const late = await runInShell(lateReader, args);
    expect(late.stdout.length).toBeGreaterThan(4 * pipeBytes);
    expect(late).toEqual(await runProgram(args));
  });
});

test('a reader that closes early does not change the verdict of check', async () => {
  const args = ['check', '-o', 'json', '--replay', recording];
  const whole = await runProgram(args);
  const result = await runInShell('| head -c 10; exit $PIPESTATUS', args);
  expect(result).toEqual({ code: whole.code, stdout: whole.stdout.slice(0, 10), stderr: '' });
});

describe('a write failure gives a one-line error and exit code 3', () => {
  test.each([
    [['check', '-o', 'json', '--replay', recording]],
    [['check', '--can-drain', 'all', '--replay', recording]],
    [['check', '--window', '0.5', '--endpoints', 'http://127.0.0.1:1']],
    [['top', '-b', '--replay', recording]],
    [['diagnose']],
    [['discover']],
    [['completion', 'bash']],
    [['--help']],
    [['--version']],
  ])('%j', async (args) => {
    expect(await runInShell('> /dev/full', args)).toEqual({
      code: 3,
      stdout: '',
      stderr: 'etcdoc: cannot write to standard output: no space left on device\n',
    });
  });

  test('even after a partial write', async () => {
    const file = join(directory, 'cut.json');
    const result = await runInShell(`> ${file}`, ['check', '-o', 'json', '--replay', recording], 'ulimit -f 4;');
    expect(result).toEqual({
      code: 3,
      stdout: '',
      stderr: 'etcdoc: cannot write to standard output: the file would become too large\n',
    });
    expect(statSync(file).size).toBe(4096);
  });

  test('an unwritable stderr changes nothing', async () => {
    const result = await runInShell('2> /dev/full', ['chek']);
    expect(result).toEqual({ code: 2, stdout: '', stderr: '' });
  });
});

describe('exit', () => {
  test('waits while the reader makes progress, but not forever', async () => {
    const waiting: (() => void)[] = [];
    const output = createPrinter(() => new Promise<undefined>((resolve) => waiting.push(() => resolve(undefined))));
    output.print('x'.repeat(3 * pipeBytes));
    const result = output.finish(50);
    await Promise.resolve();
    waiting.shift()?.();
    expect(await result).toBe('the reader has been blocked for 0.05 s');
  });

  test('is immediate when the reader has closed', async () => {
    const refusal: WriteFailure = { closed: true, reason: 'EPIPE' };
    const output = createPrinter(async () => refusal);
    expect(await output.print('a')).toBe(false);
    expect(await output.print('b')).toBe(false);
    expect(await output.finish(600_000)).toBeUndefined();
  });
});
