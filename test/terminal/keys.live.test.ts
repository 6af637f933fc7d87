import { expect, test } from 'vitest';
import { pressAll, repaint } from '../../lab/terminal/press.ts';
import {
  isFrameShown,
  isHelpShown,
  isSampleShown,
  readPauseLabel,
  readSelectedMember,
} from '../../lab/terminal/screen-queries.ts';
import { keymap } from '../../src/ui/registry.ts';
import { keyRecording, keyScripts, keysTestedElsewhere } from './key-scripts.ts';
import { openReplay, openTop, resolveRecording } from './top.ts';

const wide = { columns: 120, rows: 40 };

test.each(Object.entries(keyScripts))('keys on a recording: %s', async (_, presses) => {
  const terminal = await openReplay(keyRecording, [], wide);
  await pressAll(terminal, presses);
  terminal.send('q');
  expect(await terminal.exited).toMatchObject({ code: 0 });
});

test('these tests cover every key in the keymap', () => {
  const pressed = new Set([
    ...Object.values(keyScripts).flatMap((presses) => presses.map(([key]) => key)),
    ...keysTestedElsewhere,
  ]);
  expect(keymap.flatMap(({ keys }) => keys).filter((key) => !pressed.has(key))).toEqual([]);
});

test('n and N go through the matches of a filter', async () => {
  const terminal = await openReplay(resolveRecording('learner'), [], { columns: 80, rows: 24 });
  const events = (screen: string) => screen.match(/^\d\d:\d\d .*/gm)?.join('\n');
  terminal.send('/cp\r');
  const first = events(await terminal.until((screen) => screen.includes('Esc clear filter'), 'the filter'));
  expect(first).toMatch(/cp.*\n.*cp/);
  terminal.send('n');
  await terminal.until((screen) => events(screen) !== first, 'another match');
  terminal.send('N');
  await terminal.until((screen) => events(screen) === first, 'the first match again');
});

test('one key press scrolls up from the bottom of a long page', async () => {
  const terminal = await openReplay(keyRecording);
  terminal.send('?\t');
  const top = await terminal.until((screen) => screen.includes('page 2 of 2'), 'the second page of the help');
  terminal.send('G');
  const bottom = await terminal.until((screen) => screen !== top && !/more lines below/.test(screen), 'its end');
  terminal.send('k');
  await terminal.until((screen) => screen !== bottom && /more lines below/.test(screen), 'one line up');
  terminal.send('j');
  await terminal.until((screen) => screen === bottom, 'the end again');
  terminal.send('g');
  await terminal.until((screen) => screen === top, 'the start');
});

test('Ctrl-L repaints the screen over output from other programs', async () => {
  const terminal = await openReplay(keyRecording, [], wide);
  const before = terminal.screen();
  await repaint(terminal);
  await terminal.until((screen) => screen === before, 'the same screen');
});

test('handles every key of a burst sent in one write', async () => {
  const terminal = await openReplay(keyRecording, [], wide);
  terminal.send('jjjk');
  await terminal.until(() => readSelectedMember(terminal) === 'cp-2', 'the second member');
  terminal.send('/cp-2 \u{1f600}é\r');
  await terminal.until((screen) => screen.includes('0 with cp-2 \u{1f600}é'), 'the pasted filter');
  terminal.send('\x1b');
  await terminal.until((screen) => !screen.includes('with cp-2'), 'no filter');
  terminal.send('[[[}q');
  expect(await terminal.exited).toMatchObject({ code: 0 });
});

const unboundKeys = [
  '\x1b[24~',
  '\x1bx',
  '\x1b[<0;10;10M',
  '\x1bOP',
  '\x1b[1;5C',
  'é',
  '\0',
  '\x1b',
  '\x1b\x1b',
  '\x1b',
];

test('ignores unbound keys, and Esc never quits', async () => {
  const terminal = await openReplay(keyRecording, [], wide);
  const before = terminal.screen();
  for (const [index, keys] of unboundKeys.entries()) {
    // The notice for another key proves that the previous keys were read. Esc dismisses it.
    await pressAll(terminal, [index % 2 === 0 ? ['t', /t: this is the newest/] : ['L', /L: already live/]]);
    terminal.send(keys);
    if (keys.endsWith('\x1b')) await terminal.until(isFrameShown, 'the keys in the last line');
  }
  await terminal.until((screen) => screen === before, `the screen as it was:\n${before}\n`);
  terminal.send('?');
  await terminal.until(isHelpShown, 'help');
});

test('+ and - change the speed of a running replay', async () => {
  const terminal = await openTop(['--replay', keyRecording], wide);
  await terminal.until(isSampleShown, 'the first sample');
  await pressAll(terminal, [
    ['+', /replay x2 [\s\S]*speed x2/],
    ['-', /replay {2}[\s\S]*speed x1\b/],
    ['-', /replay x0\.5 [\s\S]*speed x0\.5/],
    ['space', (screen) => readPauseLabel(screen) === 'PAUSED'],
    ['space', /replay x0\.5 /],
  ]);
});
