import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { bundleTestProgram } from '../../lab/program/bundle.ts';
import { isHealthyShown, isSampleShown } from '../../lab/terminal/screen-queries.ts';
import type { Terminal } from '../../lab/terminal/terminal.ts';
import { openShell, resolveRecording, waitForChildPid } from './top.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-restore-'));
const broken = join(directory, 'broken-screen.mjs');

beforeAll(async () => {
  await bundleTestProgram({ entryPoints: ['test/terminal/broken-screen.ts'], outfile: broken });
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Wraps a command so that the shell then prints its exit code and the terminal settings. */
const wrapCommand = (command: string) => `trap : INT QUIT; ${command}; echo "code=$?"; stty -a; echo done`;
const topCommand = `$ETCDOC_TOP --replay ${resolveRecording('healthy-3')} --speed 100000`;

async function startInShell(command: string): Promise<Terminal> {
  const terminal = await openShell('/bin/sh', ['-c', wrapCommand(command)], { rows: 40 });
  await terminal.until(isHealthyShown, 'the header');
  expect(terminal.alternateScreen).toBe(true);
  expect(terminal.cursorHidden).toBe(true);
  expect(terminal.autowrap).toBe(false);
  return terminal;
}

/** Waits for the shell to finish, asserts that the terminal is restored, and returns the screen. */
async function expectRestored(terminal: Terminal): Promise<string> {
  const screen = await terminal.until((current) => current.includes('\ndone'), 'the shell after the reader');
  expect(terminal.alternateScreen).toBe(false);
  expect(terminal.cursorHidden).toBe(false);
  expect(terminal.autowrap).toBe(true);
  expect(screen).toMatch(/^isig icanon iexten echo /m);
  expect(isSampleShown(screen)).toBe(false);
  return screen;
}

test.each([
  ['q', 'q'],
  ['Ctrl-C', '\x03'],
])('%s exits with code 0 and restores the terminal', async (_, keys) => {
  const terminal = await startInShell(topCommand);
  terminal.send(keys);
  expect(await expectRestored(terminal)).toMatch(/^code=0$/m);
});

test.each([
  ['SIGINT', 130],
  ['SIGTERM', 143],
  ['SIGHUP', 129],
  ['SIGQUIT', 131],
] as const)('%s exits with code %d and restores the terminal', async (signal, code) => {
  const terminal = await startInShell(topCommand);
  process.kill(await waitForChildPid(terminal.pid), signal);
  expect(await expectRestored(terminal)).toMatch(new RegExp(`^code=${code}$`, 'm'));
});

test.each([
  ['render', 'broken while drawing'],
  ['throw', 'broken timer'],
  ['rejection', 'broken promise'],
])('an error (%s) is printed after the terminal is restored', async (how, text) => {
  const terminal = await startInShell(`${process.execPath} ${broken} ${how} ${resolveRecording('healthy-3')}`);
  terminal.takeOutput();
  terminal.send('r');
  const screen = await expectRestored(terminal);
  expect(screen).toContain(`etcdoc: ${text}\ncode=3\n`);
  const output = terminal.takeOutput();
  expect(output.indexOf(text)).toBeGreaterThan(output.lastIndexOf('\x1b[?1049l'));
  expect(output.length).toBeLessThan(10_000);
});

test('a failing pane shows the error in its own area, and keys still work', async () => {
  const terminal = await startInShell(`${process.execPath} ${broken} pane ${resolveRecording('healthy-3')}`);
  terminal.send('r');
  await terminal.until((screen) => screen.includes('cannot be shown: broken \\x1b[31mpane'), 'the broken pane');
  expect(isHealthyShown(terminal.screen())).toBe(true);
  terminal.send('o');
  await terminal.until((screen) => screen.includes('the disk is full'), 'why it was not written');
  terminal.send('q');
  expect(await expectRestored(terminal)).toMatch(/^code=0$/m);
});

test.each([
  ['its controlling terminal', topCommand],
  ['a terminal that sends no SIGHUP', `setsid ${topCommand}`],
])('exits when %s closes', async (_, command) => {
  const terminal = await startInShell(command);
  const pid = await waitForChildPid(terminal.pid);
  onTestFinished(() => void (isRunning(pid) && process.kill(pid, 'SIGKILL')));
  terminal.kill('SIGKILL');
  await terminal.exited;
  await expect.poll(() => isRunning(pid)).toBe(false);
});

function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}
