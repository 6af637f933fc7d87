import { type Around, beginningOf, longestLine, type TakeText } from './around.ts';

/** Joins the parts in which containerd, Docker and the journal write long lines. */
export type Parts = {
  /** Says whether it has kept the text. Once the line is whole, that goes to `take`. */
  readonly keep: (text: string, around: Around) => boolean;
  readonly end: () => void;
};

const mostStreams = 16;

/** Whether a line of etcd begins so. */
export const isNewLine = (text: string): boolean =>
  /^(?:\{"level":|\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d+ [A-Z] \| |panic: |fatal error: )/.test(text);

/** For one log, in which the parts of several streams may be mixed. */
export function createParts(take: TakeText): Parts {
  const held = new Map<string, { text: string; readonly around: Around }>();

  function give(key: string): void {
    const line = held.get(key);
    held.delete(key);
    if (line !== undefined) take(line.text, line.around);
  }

  return {
    keep(text, around) {
      const { stream, isPart } = around;
      around.stream = undefined;
      around.isPart = false;
      if (stream === undefined || (!isPart && held.size === 0)) return false;
      const key = `${around.source} ${around.program} ${stream}`;
      // The last part of the line before is lost.
      if (isNewLine(text)) give(key);
      if (!isPart && !held.has(key)) return false;
      const line = held.get(key) ?? { text: '', around };
      if (line.around.cut !== 'too-long') line.text += text;
      line.around.cut ??= around.cut;
      if (line.text.length > longestLine) [line.text, line.around.cut] = [beginningOf(line.text), 'too-long'];
      held.set(key, line);
      if (!isPart) give(key);
      if (held.size > mostStreams) give(held.keys().next().value ?? '');
      return true;
    },
    end() {
      for (const key of [...held.keys()]) give(key);
    },
  };
}
