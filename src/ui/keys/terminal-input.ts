import type { Key } from 'ink';
import type { Background } from '../pane.ts';

export type InputHandlers = {
  readonly onBackground: (background: Background) => void;
  /** Receives the keys that Ink cannot tell apart. */
  readonly onKey: (key: string) => void;
  /** Called after the terminal's last reply to `backgroundQuery`. */
  readonly onQueryDone: () => void;
};

/**
 * Queries the background color (OSC 11) and then the device attributes. Nearly every terminal answers the second query,
 * so that reply marks the end. The query is never passed through tmux, because the outer terminal would answer into
 * whichever pane is active.
 */
export const backgroundQuery = '\u001b]11;?\u001b\\\u001b[c';

const esc = '\u001b';
const colorReply = new RegExp(`${esc}\\]11;([^\u0003\u0007${esc}]*)(?:\u0007|${esc}\\\\)`, 'g');
const partialReply = new RegExp(`${esc}\\](?:1(?:1(?:;[a-z:/\\d]{0,32}${esc}?)?)?)?$`, 'i');
const attributesReply = new RegExp(`${esc}\\[\\?[\\d;]*c`);

const functionKeys: Readonly<Record<string, string>> = {
  [`${esc}OP`]: 'f1',
  [`${esc}[11~`]: 'f1',
  [`${esc}[[A`]: 'f1',
  [`${esc}[21~`]: 'f10',
};

/** The filter strips the terminal's replies from the input, however late they come. Ink would read them as keys. */
export function createInputFilter({ onBackground, onKey, onQueryDone }: InputHandlers): (chunk: string) => string {
  let pending = '';
  return (chunk) => {
    // A function key counts only on its own, so that pasted text cannot press it.
    const key = Object.hasOwn(functionKeys, chunk) ? functionKeys[chunk] : undefined;
    if (key !== undefined) {
      onKey(key);
      return '';
    }
    const input = (pending + chunk).replace(colorReply, (_, color: string) => {
      const background = parseBackground(color);
      if (background) onBackground(background);
      return '';
    });
    if (attributesReply.test(input)) onQueryDone();
    pending = partialReply.exec(input)?.[0] ?? '';
    return isolateInterrupts(input.slice(0, input.length - pending.length));
  };
}

const interrupt = '\u0003';
const pasteEnd = `${esc}[201~`;

/**
 * Ends any open paste or escape sequence before Ctrl-C, which Ink would otherwise take as a part of it. The rest of the
 * chunk is dropped, because it can be pasted text. Within a paste that ends in this chunk, Ctrl-C stays text.
 */
function isolateInterrupts(input: string): string {
  const first = input.indexOf(interrupt, input.lastIndexOf(pasteEnd));
  if (first < 0) return input;
  const interrupts = [...input.slice(first)].filter((character) => character === interrupt);
  return input.slice(0, first) + pasteEnd + interrupts.join('');
}

/** Returns `stdin` with a filter on what Ink reads from it. */
export function filterStream(stdin: NodeJS.ReadStream, filter: (chunk: string) => string): NodeJS.ReadStream {
  const read = () => {
    const chunk: string | null = stdin.read();
    return chunk === null ? null : filter(chunk);
  };
  return new Proxy(stdin, {
    get(target, name) {
      const value = name === 'read' ? read : Reflect.get(target, name);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}

/** Parses `rgb:ffff/ffff/ffff`, in which each channel has one to four digits. */
function parseBackground(color: string): Background | undefined {
  const channels = /^rgba?:([\da-f]{1,4})\/([\da-f]{1,4})\/([\da-f]{1,4})/i.exec(color)?.slice(1);
  if (channels === undefined) return undefined;
  const [red = 0, green = 0, blue = 0] = channels.map(
    (digits) => Number.parseInt(digits, 16) / (16 ** digits.length - 1),
  );
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue > 0.5 ? 'light' : 'dark';
}

/** One chunk of input can hold several keys, as with fast typing ("jjk") or a paste. */
export function parseKeyNames(input: string, key: Key): string[] {
  if (key.eventType === 'release') return [];
  const named = specialKeys.find(([flag]) => key[flag]);
  if (named) return [key.shift && named[1] === 'tab' ? 'shift-tab' : named[1]];
  // Ink passes no text for function keys.
  if (input === '') return ['unknown'];
  if (key.ctrl) return [`ctrl-${input}`];
  if (key.meta) return ['unknown'];
  return [...input].flatMap(toKeyName);
}

const specialKeys = [
  ['upArrow', 'up'],
  ['downArrow', 'down'],
  ['leftArrow', 'left'],
  ['rightArrow', 'right'],
  ['pageUp', 'pageup'],
  ['pageDown', 'pagedown'],
  ['home', 'home'],
  ['end', 'end'],
  ['return', 'enter'],
  ['escape', 'esc'],
  ['tab', 'tab'],
  ['backspace', 'backspace'],
  ['delete', 'backspace'],
] as const satisfies readonly (readonly [keyof Key, string])[];

function toKeyName(character: string): string[] {
  if (character === ' ') return ['space'];
  if (character === '\r' || character === '\n') return ['enter'];
  if (character === '\t') return ['tab'];
  if (/\p{C}/u.test(character)) return [];
  return [character];
}

/** Returns undefined for a key that types no character. */
export function toTypedCharacter(key: string): string | undefined {
  if (key === 'space') return ' ';
  return [...key].length === 1 ? key : undefined;
}

/** Key repeat does not produce a longer chunk, even while this process is busy. */
const maxTypedChunkLength = 64;

/** The most keys that a person presses within `pasteGapMs` or while this process is busy. A held key counts once. */
const maxKeyPresses = 24;

/** A long paste arrives in chunks, so input within this time of the last chunk belongs to it. */
const pasteGapMs = 200;

/** For terminals without bracketed paste. Detects input too fast to be typed, and whatever directly follows it. */
export function createPasteDetector(): (input: string) => boolean {
  let pasteTimer: NodeJS.Timeout | undefined;
  let pressed = 0;
  let countedFrom = Number.NEGATIVE_INFINITY;
  let last = '';
  const isTyped = (input: string) => {
    const now = performance.now();
    if (now - countedFrom > pasteGapMs) {
      pressed = 0;
      countedFrom = now;
    }
    for (const character of input) {
      if (character !== last) pressed += 1;
      last = character;
    }
    return input.length <= maxTypedChunkLength && pressed <= maxKeyPresses;
  };
  return (input) => {
    if (pasteTimer === undefined && isTyped(input)) return false;
    clearTimeout(pasteTimer);
    const timer = setTimeout(() => {
      // Let input that arrived while the process was busy be read first.
      setImmediate(() => {
        if (pasteTimer === timer) pasteTimer = undefined;
      });
    }, pasteGapMs);
    pasteTimer = timer;
    return true;
  };
}

/** Reduces a paste to one line without control characters. */
export function sanitizePaste(text: string): string {
  return text
    .slice(0, 1000)
    .replace(/[\r\n]+$/, '')
    .replace(/[\r\n\t]+/g, ' ')
    .replace(/\p{C}/gu, '');
}
