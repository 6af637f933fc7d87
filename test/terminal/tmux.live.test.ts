import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { resolveProgramCommand } from '../../lab/program/program.ts';
import { isFrameShown, isReplayEndShown } from '../../lab/terminal/screen-queries.ts';
import { eventually } from '../../lab/wait.ts';
import { resolveRecording } from './top.ts';

/** Starts a tmux server with its default settings, and a shell in it. */
async function startTmux() {
  // A socket path must be short, so this does not use TMPDIR.
  const directory = mkdtempSync('/tmp/etcdoc-tmux-');
  const socket = join(directory, 'socket');
  const { TMUX: _, ...env } = process.env;
  const tmux = (...args: string[]) =>
    execFileSync('tmux', ['-S', socket, '-f', '/dev/null', ...args], {
      env: { ...env, LANG: 'C.UTF-8' },
      encoding: 'utf8',
    });
  onTestFinished(() => {
    tmux('kill-server');
    rmSync(directory, { recursive: true, force: true });
  });
  const screen = () => tmux('capture-pane', '-p', '-t', 'top').replace(/\n$/, '');
  const waitForScreen = (what: RegExp | ((screen: string) => boolean)) =>
    eventually(() => (what instanceof RegExp ? what.test(screen()) : what(screen())), { label: `${what}` });
  const flags = () => tmux('display-message', '-p', '-t', 'top', '#{alternate_on} #{cursor_flag} #{wrap_flag}').trim();
  const isLeft = (wanted: string) => eventually(() => flags() === wanted, { label: `the terminal as ${wanted}` });

  tmux(
    'new-session',
    '-d',
    '-s',
    'top',
    '-x',
    '120',
    '-y',
    '40',
    'env PS1="$ " HOME=/nonexistent /bin/bash --norc --noprofile -i',
  );
  await waitForScreen(/\$/);
  const recording = resolveRecording('slow-disk');
  const command = `cd ${directory}; ${(await resolveProgramCommand()).join(' ')} top --replay '${recording}' --speed 100000`;
  const startTop = () => tmux('send-keys', '-t', 'top', command, 'Enter');
  return { tmux, shows: waitForScreen, isLeft, startTop };
}

test('in tmux: renders, handles keys and resizes, and restores the shell', async () => {
  const { tmux, shows, isLeft, startTop } = await startTmux();
  startTop();
  await shows((text) => isReplayEndShown(text) && isFrameShown(text) && /[▁-█]/.test(text));
  await isLeft('1 0 0');

  tmux('send-keys', '-t', 'top', 'j', 'Enter');
  await shows(/^Member cp-1, /m);
  tmux('send-keys', '-t', 'top', 'Escape');
  tmux('resize-window', '-t', 'top', '-x', '80', '-y', '24');
  await shows((text) => isReplayEndShown(text) && isFrameShown(text) && text.split('\n').length === 24);

  tmux('send-keys', '-t', 'top', 'C-z');
  await shows(/Stopped/);
  tmux('send-keys', '-t', 'top', 'fg', 'Enter');
  await shows((text) => isReplayEndShown(text) && isFrameShown(text));
  tmux('send-keys', '-t', 'top', 'q');
  await shows(/\$ fg\n/);
  await isLeft('0 1 1');
});

test('in tmux: a light pane gets the light theme, y fills the paste buffer, and F10 quits', async () => {
  const { tmux, shows, isLeft, startTop } = await startTmux();
  // tmux 3.3 reports only a background that it has set itself.
  tmux('set-option', '-g', 'window-style', 'bg=#ffffff');
  startTop();
  await shows((text) => isReplayEndShown(text) && isFrameShown(text));
  await eventually(() => tmux('capture-pane', '-e', '-p', '-t', 'top').includes('38;5;130m'), {
    label: 'the light theme',
  });
  tmux('send-keys', '-t', 'top', 'y');
  await shows(/copied to the tmux buffer/);
  expect(tmux('show-buffer')).toMatch(/^ DEGRADED {2}cp-2 has a slow disk[\s\S]*MEMBER/);
  tmux('send-keys', '-t', 'top', 'F10');
  await isLeft('0 1 1');
});
