import { describe, expect, test } from 'vitest';
import { detectTerminal, type TerminalFacts } from '../../src/ui/terminal.ts';

const utf8 = { TERM: 'xterm-256color', LANG: 'en_US.UTF-8' };

function describeTerminal(env: TerminalFacts['env'], facts: Partial<TerminalFacts> = {}): string {
  const { mode, display, readsKeys } = detectTerminal({ env, stdoutIsTerminal: true, stdinIsTerminal: true, ...facts });
  return `${mode} ${display.glyphs} ${display.colors} ${readsKeys ? 'keys' : 'no keys'}`;
}

describe('terminal mode selection', () => {
  test.each<[string, TerminalFacts['env'], Partial<TerminalFacts>, string]>([
    ['a usual terminal', utf8, {}, 'screen block 256 keys'],
    ['a terminal that names no 256 colours', { ...utf8, TERM: 'xterm' }, {}, 'screen block 16 keys'],
    ['one that tells them by COLORTERM', { ...utf8, TERM: 'xterm', COLORTERM: '1' }, {}, 'screen block 256 keys'],
    ['a light background', { ...utf8, COLORFGBG: '0;15' }, {}, 'screen block 256 keys'],
    ['--color 256 on a light background', { ...utf8, COLORFGBG: '0;15' }, { color: '256' }, 'screen block 256 keys'],
    ['--color 16', utf8, { color: '16' }, 'screen block 16 keys'],
    ['NO_COLOR', { ...utf8, NO_COLOR: '1' }, {}, 'screen block none keys'],
    ['NO_COLOR set to nothing', { ...utf8, NO_COLOR: '' }, {}, 'screen block 256 keys'],
    ['NO_COLOR but --color always', { ...utf8, NO_COLOR: '1' }, { color: 'always' }, 'screen block 256 keys'],
    ['--color never', utf8, { color: 'never' }, 'screen block none keys'],
    ['TERM=dumb', { ...utf8, TERM: 'dumb' }, {}, 'batch ascii none no keys'],
    ['TERM=vt100', { ...utf8, TERM: 'vt100' }, {}, 'screen ascii none keys'],
    ['the Linux console', { ...utf8, TERM: 'linux' }, {}, 'screen ascii 16 keys'],
    ['tmux', { ...utf8, TERM: 'tmux-256color' }, {}, 'screen block 256 keys'],
    ['LANG=C', { TERM: 'xterm', LANG: 'C' }, {}, 'screen ascii 16 keys'],
    ['no locale at all, as under sudo', { TERM: 'xterm' }, {}, 'screen ascii 16 keys'],
    ['LC_ALL beats LANG', { ...utf8, LC_ALL: 'POSIX' }, {}, 'screen ascii 256 keys'],
    ['LC_CTYPE beats LANG', { TERM: 'xterm', LANG: 'C', LC_CTYPE: 'de_DE.utf8' }, {}, 'screen block 16 keys'],
    ['--glyphs forces', { TERM: 'xterm', LANG: 'C' }, { glyphs: 'braille' }, 'screen block 16 keys'],
    ['stdout is no terminal', utf8, { stdoutIsTerminal: false }, 'batch block 256 no keys'],
    ['stdin is no terminal', utf8, { stdinIsTerminal: false }, 'screen block 256 no keys'],
  ])('%s', (_, env, facts, expected) => {
    expect(describeTerminal(env, facts)).toBe(expected);
  });
});

test.each<[TerminalFacts['env'], string, boolean]>([
  [utf8, 'dark', true],
  [{ ...utf8, COLORFGBG: '0;15' }, 'light', true],
  [{ TERM: 'tmux-256color' }, 'unknown', true],
  [{ TERM: 'tmux-256color', COLORFGBG: '15;default;0' }, 'dark', true],
  [{ TERM: 'linux' }, 'dark', false],
  [{ ...utf8, NO_COLOR: '1' }, 'dark', false],
])('with %j the background is assumed to be %s, and queried: %s', (env, background, queriesBackground) => {
  const use = detectTerminal({ env, stdoutIsTerminal: true, stdinIsTerminal: true });
  expect(use).toMatchObject({ display: { background }, queriesBackground });
});
