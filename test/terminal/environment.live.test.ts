import { expect, test } from 'vitest';
import { pressAll } from '../../lab/terminal/press.ts';
import { isFrameShown, isHealthyShown, isHelpShown } from '../../lab/terminal/screen-queries.ts';
import type { Terminal } from '../../lab/terminal/terminal.ts';
import { buildFastReplayArgs, openReplay, openTop, resolveRecording } from './top.ts';

const esc = String.fromCharCode(27);
/** Parameters of every SGR sequence in the output. */
const listSgrParameters = (output: string): number[] =>
  [...output.matchAll(new RegExp(`${esc}\\[([\\d;:]*)m`, 'g'))].flatMap(([, text = '']) =>
    text.split(/[;:]/).map(Number),
  );
/** Returns the palettes that the output uses: the terminal's 16 colors, or the 256 indexed colors. */
const listPalettes = (output: string): Set<number> =>
  new Set(
    listSgrParameters(output.replaceAll(/\b[34]8;5;\d+/g, '256'))
      .filter((code) => code === 256 || (code !== 39 && code !== 49 && code >= 30 && code <= 107))
      .map((code) => (code === 256 ? 256 : 16)),
  );
const isAscii = (text: string) => [...text].every((character) => character < '\x7f');

const wide = { columns: 120, rows: 40 };

test('a 256-color UTF-8 terminal gets bar and line charts, and colors only repeat the text', async () => {
  const terminal = await openReplay(resolveRecording('slow-disk'), [], { ...wide, rows: 50 });
  expect(terminal.screen()).toMatch(/[▁▂▃▄▅▆▇█]/);
  expect(terminal.screen()).toContain('───');
  expect(listPalettes(terminal.takeOutput())).toEqual(new Set([256]));
});

test.each([
  ['NO_COLOR=1', { NO_COLOR: '1' }, []],
  ['--color never', {}, ['--color', 'never']],
  ['TERM=vt100', { TERM: 'vt100' }, []],
] as const)('%s: the same text without color', async (_, env, args) => {
  const colored = await openReplay(resolveRecording('slow-disk'), ['--glyphs', 'ascii'], wide);
  const terminal = await openReplay(resolveRecording('slow-disk'), ['--glyphs', 'ascii', ...args], { ...wide, env });
  await terminal.until(
    (screen) => screen === colored.screen(),
    `the words of the coloured screen:\n${colored.screen()}\n`,
  );
  const output = terminal.takeOutput();
  expect(listPalettes(output)).toEqual(new Set());
  expect(listSgrParameters(output)).toContain(1);
});

test.each([
  ['NO_COLOR= (empty) is not set', { NO_COLOR: '' }, [], 256],
  ['--color always wins over NO_COLOR', { NO_COLOR: '1' }, ['--color', 'always'], 256],
  ['--color 16 keeps to the palette of the user', {}, ['--color', '16'], 16],
  ['TERM=linux has its sixteen', { TERM: 'linux' }, [], 16],
  ['TERM=screen has its sixteen', { TERM: 'screen' }, [], 16],
] as const)('%s: coloured', async (_, env, args, palette) => {
  const terminal = await openReplay(resolveRecording('slow-disk'), args, { env });
  const output = terminal.takeOutput();
  expect(listPalettes(output)).toEqual(new Set([palette]));
  // Slow values are yellow.
  expect(listSgrParameters(output)).toContain(palette === 16 ? 33 : 215);
});

test.each([
  ['LANG unset', { LANG: undefined }, []],
  ['LC_ALL=POSIX wins over LANG', { LC_ALL: 'POSIX', LANG: 'C.UTF-8' }, []],
  ['--glyphs ascii', {}, ['--glyphs', 'ascii']],
] as const)('%s: every byte is ASCII', async (_, env, args) => {
  const terminal = await openReplay(resolveRecording('slow-disk'), args, { ...wide, env });
  expect(isAscii(terminal.takeOutput())).toBe(true);
});

test('LANG=C: every byte is ASCII in overlays and zoomed charts too', async () => {
  const terminal = await openReplay(resolveRecording('slow-disk'), [], { ...wide, env: { LANG: 'C' } });
  await visitEverything(terminal);
  expect(isAscii(terminal.takeOutput())).toBe(true);
});

test.each([
  ['--glyphs block in a locale of C', ['--glyphs', 'block'], { LANG: 'C' }, /[▁▂▃▄▅▆▇█]/],
  ['--glyphs braille', ['--glyphs', 'braille'], {}, /[▁▂▃▄▅▆▇█]/],
  ['--glyphs ascii', ['--glyphs', 'ascii'], {}, /cp-2 +follower +[_.-]+\+?\*+ +\d/],
] as const)('%s draws charts with those glyphs', async (_, args, env, expected) => {
  const terminal = await openReplay(resolveRecording('slow-disk'), args, { ...wide, env });
  expect(terminal.screen()).toMatch(expected);
});

test('CI=true does not blank the screen and keys work', async () => {
  const terminal = await openReplay(resolveRecording('healthy-3'), [], {
    env: { CI: 'true', CONTINUOUS_INTEGRATION: '1' },
  });
  terminal.send('?');
  await terminal.until(isHelpShown, 'help');
  terminal.send('q');
  expect(await terminal.exited).toMatchObject({ code: 0 });
});

test('TERM=dumb gets text: no escape sequence, all samples, then the exit code', async () => {
  const terminal = await openTop(buildFastReplayArgs(resolveRecording('healthy-3')), { env: { TERM: 'dumb' } });
  expect(await terminal.exited).toMatchObject({ code: 0 });
  const output = terminal.takeOutput();
  expect(output).not.toContain(esc);
  expect(output.match(/quorum 3\/3 ok/g)?.length).toBeGreaterThan(10);
});

test('--no-alt-screen leaves the last screen on the terminal', async () => {
  const terminal = await openReplay(resolveRecording('healthy-3'), ['--no-alt-screen']);
  expect(terminal.alternateScreen).toBe(false);
  const output = terminal.takeOutput();
  expect(output).not.toContain(`${esc}[?1049h`);
  terminal.send('q');
  expect(await terminal.exited).toMatchObject({ code: 0 });
  expect(isHealthyShown(terminal.screen())).toBe(true);
  expect(terminal.autowrap).toBe(true);
  expect(terminal.cursorHidden).toBe(false);
  expect(terminal.takeOutput()).not.toContain(`${esc}[?1049l`);
});

/** Opens every overlay and zooms every pane. */
async function visitEverything(terminal: Terminal): Promise<void> {
  const pages: readonly (readonly [keys: string, title: string])[] = [
    ['?', 'Help'],
    ['l', 'Event log'],
    ['\r', 'Problems'],
    ['j\r', 'Member cp'],
    ['f', 'Columns'],
    ['V', 'Current view settings'],
  ];
  for (const [keys, title] of pages) {
    terminal.send(keys);
    await terminal.until((screen) => screen.includes(`\n${title}`), title);
    terminal.send(esc);
    await terminal.until(isFrameShown, `the screen after ${title}`);
  }
  for (const digit of '123456789') {
    // If a pane does not fit, its digit zooms it directly.
    const hasRoom = !'5689'.includes(digit);
    await pressAll(terminal, [
      hasRoom ? [digit, /Esc back/, 'e'] : [digit, /zoomed; Esc goes back/],
      ['e', /^(?![\s\S]*Esc)[\s\S]*MEMBER[\s\S]*Alerts/],
    ]);
  }
}
