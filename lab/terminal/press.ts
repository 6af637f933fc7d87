import { sleep } from '../wait.ts';
import { hasVerdict } from './screen-queries.ts';
import type { Terminal } from './terminal.ts';

const specialKeys: Readonly<Record<string, string>> = {
  space: ' ',
  enter: '\r',
  esc: '\x1b',
  tab: '\t',
  'shift-tab': '\x1b[Z',
  up: '\x1b[A',
  down: '\x1b[B',
  right: '\x1b[C',
  left: '\x1b[D',
  home: '\x1b[H',
  end: '\x1b[F',
  pageup: '\x1b[5~',
  pagedown: '\x1b[6~',
  backspace: '\x7f',
  f1: '\x1bOP',
  f10: '\x1b[21~',
};

/** Returns the bytes that a terminal sends for a key name from the keymap. */
export function encodeKey(key: string): string {
  const letter = /^ctrl-([a-z])$/.exec(key)?.[1];
  if (letter !== undefined) return String.fromCharCode(letter.charCodeAt(0) - 96);
  return specialKeys[key] ?? key;
}

/** A pattern or predicate that the screen must satisfy after a key press. */
export type ScreenCondition = RegExp | ((screen: string, terminal: Terminal) => boolean);

/** A key, the expected screen, and optional text to type after the key. */
export type KeyPress = readonly [key: string, shown: ScreenCondition, typed?: string];

/** The program treats more than 24 keys in 200 ms as a paste, so the presses come in smaller bursts. */
const maxBurstKeys = 20;
const burstPauseMs = 250;

/**
 * Presses each key and waits for its condition. The condition for Esc must be false beforehand. Otherwise the next key
 * follows at once, and the program reads the two as Alt plus that key.
 */
export async function pressAll(terminal: Terminal, presses: readonly KeyPress[]): Promise<void> {
  let pressed = 0;
  for (const [key, condition, typed = ''] of presses) {
    const keys = 1 + typed.length;
    if (pressed + keys > maxBurstKeys) {
      await sleep(burstPauseMs);
      pressed = 0;
    }
    pressed += keys;
    terminal.send(encodeKey(key));
    if (typed !== '') terminal.send(typed);
    await terminal.until(
      (screen) => (condition instanceof RegExp ? condition.test(screen) : condition(screen, terminal)),
      `${condition} after ${key} ${JSON.stringify(typed)}`,
    );
  }
}

/** Returns a condition that holds when the pattern is not on the screen. */
export const lacksPattern =
  (pattern: RegExp): ScreenCondition =>
  (screen) =>
    !pattern.test(screen);

/** Presses Ctrl-L, and returns the program's output up to the end of the repainted frame. */
export async function repaint(terminal: Terminal): Promise<string> {
  let output = terminal.takeOutput();
  const requestOffset = output.length;
  terminal.send(encodeKey('ctrl-l'));
  await terminal.until(() => {
    output += terminal.takeOutput();
    const eraseOffset = output.indexOf(eraseScreen, requestOffset);
    const frames = eraseOffset < 0 ? [] : output.slice(eraseOffset).split(endOfFrame).slice(0, -1);
    return frames.some(hasVerdict);
  }, 'a full repaint');
  return output;
}

const eraseScreen = '\x1b[2J';
const endOfFrame = '\x1b[?2026l';
