import { patterns } from '../patterns.ts';
import { longestLine } from './around.ts';
import { beginsLine } from './envelopes.ts';
import { type Nesting, nextMark, noNesting } from './json-text.ts';

/** No terminal is narrower. */
export const narrowest = 40;
const widest = 500;

/** The width at which a terminal has wrapped these lines; undefined when nothing shows that it has. */
export function widthOf(lines: readonly string[], before: number | undefined): number | undefined {
  let [width, count] = [0, 0];
  for (const [at, line] of lines.entries()) {
    if (line.length < width || line === '' || !(line.length <= width + 1 || beginsLine(line))) continue;
    if (line.length > width) [width, count] = [line.length, 0];
    if (width > widest) return undefined;
    if (!beginsLine(lines[at + 1] ?? '')) count += 1;
  }
  if (before !== undefined && width <= before) return before;
  // Some line is always the longest: one alone shows it only at a width that people choose.
  return width >= narrowest && count >= (width % 10 === 0 || width === 132 ? 1 : 2) ? width : undefined;
}

/** Joins again what a terminal has wrapped. */
export type Wrapped = {
  /** Holds a line until the next one shows whether it goes on. */
  readonly begin: (line: string, lineNumber: number) => void;
  /** Says whether the line is the rest of the one that is held. */
  readonly take: (line: string, width: number | undefined) => boolean;
  readonly end: () => void;
};

/** JSON goes on until it is closed; text, when it fills the width. */
export function createWrapped(take: (line: string, lineNumber: number) => void): Wrapped {
  let rows: string[] = [];
  let [first, size, seen, full] = [0, 0, 0, 0];
  let json: Nesting | undefined;

  /** Looks at each row once, and only when a line follows that may be its rest. */
  function isOpen(): boolean {
    for (; seen < rows.length; seen++) {
      const row = json === undefined && rows[seen - 1]?.endsWith('{') ? `{${rows[seen]}` : (rows[seen] ?? '');
      const start = json === undefined ? row.indexOf('{"') : 0;
      if (start < 0) continue;
      json ??= noNesting();
      for (let at = start; at >= 0 && (at === start || json.depth > 0); ) {
        const mark = nextMark(row, at, json);
        at = mark < 0 ? -1 : mark + 1;
      }
    }
    return json !== undefined && json.depth > 0;
  }

  return {
    begin(line, lineNumber) {
      rows = [line];
      first = lineNumber;
      size = line.length;
      seen = 0;
      json = undefined;
    },
    take(line, width) {
      const last = rows.at(-1);
      if (last === undefined || size > longestLine || line.startsWith('{"level"')) return false;
      const isValue = line.startsWith('{"') && /":\[?$/.test(last.slice(-3)) && !rows[0]?.includes(line.slice(0, 6));
      if (beginsLine(line) && !isValue) return false;
      // Copying drops a space at the end of a row.
      const isFull = width !== undefined && (last.length === width || last.length === width - 1);
      if (isOpen() ? line.includes('{"level":') : !isFull || json !== undefined) return false;
      rows.push(line);
      size += line.length;
      full = width ?? Math.max(rows[0]?.length ?? 0, rows[1]?.length ?? 0);
      return true;
    },
    end() {
      const all = rows;
      if (all.length > 1 && !isOpen()) take(joined(all, full), first);
      else for (const [at, row] of all.entries()) take(row, first + at);
      rows = [];
    },
  };
}

/**
 * A terminal wraps at its width, and mail at a space, which it drops. Few rows do not tell which it was, so the way counts that gives a known message.
 */
function joined(rows: readonly string[], width: number): string {
  const withSpaces = (lostOne: (length: number) => boolean) =>
    rows.map((row, at) => (at < rows.length - 1 && lostOne(row.length) ? `${row} ` : row)).join('');
  const usual = withSpaces((length) => length < width);
  if (isKnown(usual)) return usual;
  const atSpaces = withSpaces(() => true);
  return isKnown(atSpaces) ? atSpaces : usual;
}

function isKnown(line: string): boolean {
  const beginning = line.slice(0, 1000);
  return patterns.some(({ says }) => says.test(beginning));
}
