import { sleep } from '../lab/wait.ts';
import { drawsState } from './screen-words.ts';
import type { Terminal } from './terminal.ts';

const special: Readonly<Record<string, string>> = {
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

/** What a terminal sends for a key of the keymap. */
export function bytesOf(key: string): string {
  const letter = /^ctrl-([a-z])$/.exec(key)?.[1];
  if (letter !== undefined) return String.fromCharCode(letter.charCodeAt(0) - 96);
  return special[key] ?? key;
}

/** What must stand on the screen after a key: a pattern, or anything else that can be asked of it. */
export type Shown = RegExp | ((screen: string, terminal: Terminal) => boolean);

/** A key, what is typed after it, and what must be seen then. */
export type Press = readonly [key: string, shown: Shown, typed?: string];

/** The program takes what is faster than a person for a paste: more than 24 keys in 200 ms. */
const atOnce = 20;
const restMs = 250;

/**
 * Presses each key and waits for its condition. The condition after Esc must be false before it: a program that reads
 * Esc together with the next key takes them for Alt and that key.
 */
export async function pressAll(terminal: Terminal, presses: readonly Press[]): Promise<void> {
  let pressed = 0;
  for (const [key, shown, typed = ''] of presses) {
    const keys = 1 + typed.length;
    if (pressed + keys > atOnce) {
      await sleep(restMs);
      pressed = 0;
    }
    pressed += keys;
    terminal.send(bytesOf(key));
    if (typed !== '') terminal.send(typed);
    await terminal.until(
      (screen) => (shown instanceof RegExp ? shown.test(screen) : shown(screen, terminal)),
      `${shown} after ${key} ${JSON.stringify(typed)}`,
    );
  }
}

/** That a pattern is not on the screen. */
export const without =
  (pattern: RegExp): Shown =>
  (screen) =>
    !pattern.test(screen);

/** Has the program draw everything anew, and gives its output down to the end of that frame. */
export async function repaint(terminal: Terminal): Promise<string> {
  let output = terminal.takeOutput();
  const asked = output.length;
  terminal.send(bytesOf('ctrl-l'));
  await terminal.until(() => {
    output += terminal.takeOutput();
    const erased = output.indexOf(eraseScreen, asked);
    const drawn = erased < 0 ? [] : output.slice(erased).split(endOfFrame).slice(0, -1);
    return drawn.some(drawsState);
  }, 'everything drawn anew');
  return output;
}

const eraseScreen = '\x1b[2J';
const endOfFrame = '\x1b[?2026l';
