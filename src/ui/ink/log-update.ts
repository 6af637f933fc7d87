import inkLogUpdate, { type LogUpdate } from '../../../node_modules/ink/build/log-update.js';
import { diffFrames } from './frame-update.ts';

type Terminal = Parameters<typeof inkLogUpdate.create>[0] & { readonly columns?: number; readonly rows?: number };
type Options = Parameters<typeof inkLogUpdate.create>[1];

/** `size` is the terminal's size when the frame was drawn. */
type ShownFrame = { readonly text: string; readonly lines: readonly string[]; readonly size: string };

/**
 * Replaces Ink's `log-update`. Between two frames that fill the terminal, it writes only the changed cells. Other
 * frames fall back to Ink, which erases the previous frame and writes the next.
 */
function create(terminal: Terminal, options?: Options): LogUpdate {
  const fallback = inkLogUpdate.create(terminal, { ...options, incremental: false });
  let shown: ShownFrame | undefined;
  const toFullFrame = (text: string): ShownFrame | undefined => {
    const lines = text.split('\n');
    return lines.length === terminal.rows ? { text, lines, size: `${terminal.columns}x${terminal.rows}` } : undefined;
  };
  const render = (text: string): boolean => {
    const [before, after] = [shown, toFullFrame(text)];
    shown = after;
    if (!before || !after || before.text === text || before.size !== after.size) return fallback(text);
    terminal.write(diffFrames(before.lines, after.lines));
    fallback.sync(text);
    return true;
  };
  const withInvalidation = (action: () => void) => () => {
    shown = undefined;
    action();
  };
  return Object.assign(render, fallback, {
    clear: withInvalidation(fallback.clear),
    done: withInvalidation(fallback.done),
    reset: withInvalidation(fallback.reset),
    sync(text: string) {
      shown = toFullFrame(text);
      fallback.sync(text);
    },
  });
}

export default { create };
