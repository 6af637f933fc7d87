// @module-tag safety

import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { resolveProgramCommand } from '../../../lab/program/program.ts';
import { openTerminal } from '../../../lab/terminal/terminal.ts';
import { eventually } from '../../../lab/wait.ts';

const [stop, resume] = ['\x13', '\x11'];

/** Without a terminal on stdin, the screen leaves flow control on, so Ctrl-S stalls it as a dead connection would. */
async function startStalled(...args: string[]) {
  const cwd = mkdtempSync(join(tmpdir(), 'etcdoc-stalled-'));
  const command = await resolveProgramCommand(...args, '-d', '0.5', '--endpoints', 'http://127.0.0.1:1');
  const terminal = openTerminal('sh', ['-c', 'exec "$@" < /dev/null', 'sh', ...command], { cwd });
  onTestFinished(async () => {
    await terminal.close();
    rmSync(cwd, { recursive: true });
  });
  const path = join(cwd, 'r.ndjson');
  const countSamples = () => (existsSync(path) ? readFileSync(path, 'utf8').split('{"sample"').length - 1 : 0);
  await terminal.until((screen) => screen.trim() !== '', 'any output');
  terminal.send(stop);
  const before = countSamples();
  await eventually(() => countSamples() >= before + 5, { label: 'samples while the terminal is stalled' });
  return terminal;
}

test.each([
  ['record', 'r.ndjson'],
  ['top', '--record', 'r.ndjson'],
  ['top', '-b', '--record', 'r.ndjson'],
])('%s %s keeps sampling on a stalled terminal, and SIGTERM ends it', async (...args) => {
  const terminal = await startStalled(...args);
  terminal.kill('SIGTERM');
  const { code, signal } = await terminal.exited;
  expect(signal ? 128 + signal : code).toBe(args[0] === 'record' ? 3 : 143);
});

test('the screen continues when the terminal does', async () => {
  const terminal = await startStalled('top', '--record', 'r.ndjson');
  const stalled = terminal.screen();
  terminal.send(resume);
  const next = await terminal.until((screen) => screen !== stalled, 'the frame that was waiting');
  expect(await terminal.until((screen) => screen !== next, 'a new frame')).toContain('127.0.0.1:1');
});
