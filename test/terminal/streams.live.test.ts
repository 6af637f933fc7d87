import { expect, test } from 'vitest';
import { isHealthyShown, isHelpShown, isReplayEndShown } from '../../lab/terminal/screen-queries.ts';
import { openShell, resolveRecording, waitForChildPid } from './top.ts';

const recording = resolveRecording('healthy-3');
const replay = `$ETCDOC_TOP --replay ${recording} --speed 100000`;
const sh = (command: string) =>
  openShell('/bin/bash', ['--norc', '--noprofile', '-c', command], { columns: 120, rows: 40 });

test('renders when stdin is not a terminal, and exits on Ctrl-C', async () => {
  const terminal = await sh(`trap : INT; ${replay} </dev/null; echo "code=$?"; stty -a`);
  await terminal.until((screen) => isReplayEndShown(screen) && isHealthyShown(screen), 'the end of the replay');
  expect(terminal.alternateScreen).toBe(true);
  terminal.send('?');
  terminal.send('\x03');
  const screen = await terminal.until((text) => text.includes('code='), 'the end');
  expect(screen).not.toContain('Raw mode');
  expect(isHelpShown(screen)).toBe(false);
  expect(screen).toMatch(/code=(0|130)/);
  expect(terminal.alternateScreen).toBe(false);
  expect(terminal.cursorHidden).toBe(false);
  expect(terminal.autowrap).toBe(true);
});

test('exits on SIGTERM when there is no keyboard input', async () => {
  const terminal = await sh(`${replay} </dev/null; echo "code=$?"`);
  await terminal.until(isHealthyShown, 'the replay');
  process.kill(await waitForChildPid(terminal.pid), 'SIGTERM');
  await terminal.until((screen) => screen.includes('code=143'), 'the end');
  expect(terminal.alternateScreen).toBe(false);
});

test('non-terminal output is one block of plain text without escape sequences', async () => {
  const terminal = await sh(`${replay} | cat -v; echo "code=\${PIPESTATUS[0]}"`);
  const screen = await terminal.until((text) => text.includes('code='), 'the end');
  expect(screen).toContain('code=0');
  expect(screen.match(/quorum 3\/3 ok/g)).toHaveLength(1);
  expect(screen).not.toContain('^[');
});

test.each([
  ['head -1', `${replay} -b | head -1`],
  ['head -c 1', `${replay} -b -o ndjson | head -c 1`],
  ['a reader that never reads', `${replay} -b -o json | true`],
])('output closed early by %s is not an error', async (_, command) => {
  const terminal = await sh(`${command}; code=\${PIPESTATUS[0]}; echo; echo "code=$code"`);
  const screen = await terminal.until((text) => text.includes('code='), 'the end');
  expect(screen).toContain('code=0');
  expect(screen).not.toMatch(/EPIPE|Error|\bat .*:\d+:\d+/);
});

test('usage errors print one line, exit with code 2 and leave the terminal untouched', async () => {
  // The path is short so that the line fits the terminal, wherever the checkout is.
  const terminal = await sh('cd / && $ETCDOC_TOP --replay no.recording; echo "code=$?"');
  const screen = await terminal.until((text) => text.includes('code='), 'the end');
  expect(screen).toMatch(/^etcdoc: --replay: .*no\.recording.*\ncode=2$/m);
  expect(terminal.alternateScreen).toBe(false);
  expect(terminal.cursorHidden).toBe(false);
});
