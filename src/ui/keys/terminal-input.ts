import type { Background } from '../pane.ts';

export type InputHandlers = {
  readonly onBackground: (background: Background) => void;
  /** Receives the keys that Ink cannot tell apart. */
  readonly onKey: (key: string) => void;
  /** Called when the terminal has answered everything that it will answer. */
  readonly onQueryDone: () => void;
};

/**
 * Asks for the background color (OSC 11), and then for the device attributes. Nearly every terminal answers the second query, so its reply shows that
 * no other will follow. The query is never passed through tmux, because the outer terminal would answer into whichever pane is active.
 */
export const backgroundQuery = '\u001b]11;?\u001b\\\u001b[c';

const esc = '\u001b';
const colorReply = new RegExp(`${esc}\\]11;([^\u0007${esc}]*)(?:\u0007|${esc}\\\\)`, 'g');
const partialReply = new RegExp(`${esc}\\](?:1(?:1(?:;[a-z:/\\d]{0,32}${esc}?)?)?)?$`, 'i');
const attributesReply = new RegExp(`${esc}\\[\\?[\\d;]*c`);

const functionKeys: Readonly<Record<string, string>> = {
  [`${esc}OP`]: 'f1',
  [`${esc}[11~`]: 'f1',
  [`${esc}[[A`]: 'f1',
  [`${esc}[21~`]: 'f10',
};

/** Returns a function that removes the terminal's replies from each chunk of input, however late they come. Ink would read them as keys. */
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
    return input.slice(0, input.length - pending.length);
  };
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
