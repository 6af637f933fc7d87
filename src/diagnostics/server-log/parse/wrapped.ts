import { logPatterns } from '../patterns/server.ts';
import { isLineStart } from './envelopes.ts';
import { createNesting, findJsonToken, type JsonNesting } from './json-text.ts';
import { maxLogLineChars } from './line-meta.ts';

export const minWrapWidth = 40;
const maxWrapWidth = 500;

/** Returns the width at which a terminal wrapped these lines, or undefined if they do not look wrapped. */
export function detectWrapWidth(lines: readonly string[], previous: number | undefined): number | undefined {
  let [width, count] = [0, 0];
  for (const [index, line] of lines.entries()) {
    if (line.length < width || line === '' || !(line.length <= width + 1 || isLineStart(line))) continue;
    if (line.length > width) [width, count] = [line.length, 0];
    if (width > maxWrapWidth) return undefined;
    if (!isLineStart(lines[index + 1] ?? '')) count += 1;
  }
  if (previous !== undefined && width <= previous) return previous;
  // Some line is always the longest, so a single one counts only at a common terminal width.
  return width >= minWrapWidth && count >= (width % 10 === 0 || width === 132 ? 1 : 2) ? width : undefined;
}

/** Rejoins lines that a terminal has wrapped. JSON continues until it is closed, and text if it fills the width. */
export function createWrapJoiner(emit: (line: string, lineNumber: number) => void) {
  let rows: string[] = [];
  let [firstLine, size, scanned, wrapWidth] = [0, 0, 0, 0];
  let json: JsonNesting | undefined;

  /** Scans each row once, and only when a possible continuation follows. */
  function isJsonOpen(): boolean {
    for (; scanned < rows.length; scanned++) {
      const row = json === undefined && rows[scanned - 1]?.endsWith('{') ? `{${rows[scanned]}` : (rows[scanned] ?? '');
      const start = json === undefined ? row.indexOf('{"') : 0;
      if (start < 0) continue;
      json ??= createNesting();
      scanUntilClosed(row, start, json);
    }
    return json !== undefined && json.depth > 0;
  }

  return {
    /** Buffers a line until the next one shows whether it continues. */
    begin(line: string, lineNumber: number): void {
      rows = [line];
      firstLine = lineNumber;
      size = line.length;
      scanned = 0;
      json = undefined;
    },
    /** Returns whether the line continues the buffered one. */
    consume(line: string, width: number | undefined): boolean {
      const last = rows.at(-1);
      if (last === undefined || size > maxLogLineChars || line.startsWith('{"level"')) return false;
      const isValue = line.startsWith('{"') && /":\[?$/.test(last.slice(-3)) && !rows[0]?.includes(line.slice(0, 6));
      if (isLineStart(line) && !isValue) return false;
      // Copying drops a space at the end of a row.
      const isFull = width !== undefined && (last.length === width || last.length === width - 1);
      if (isJsonOpen() ? line.includes('{"level":') : !isFull || json !== undefined) return false;
      rows.push(line);
      size += line.length;
      wrapWidth = width ?? Math.max(rows[0]?.length ?? 0, rows[1]?.length ?? 0);
      return true;
    },
    end() {
      const buffered = rows;
      if (buffered.length > 1 && !isJsonOpen()) emit(joinRows(buffered, wrapWidth), firstLine);
      else for (const [index, row] of buffered.entries()) emit(row, firstLine + index);
      rows = [];
    },
  };
}

/**
 * A terminal wraps at its width, whereas email wraps at a space and drops it. A few rows do not reveal which happened,
 * so this prefers the variant that matches a known pattern.
 */
function joinRows(rows: readonly string[], width: number): string {
  const join = (hasLostSpace: (length: number) => boolean) =>
    rows.map((row, index) => (index < rows.length - 1 && hasLostSpace(row.length) ? `${row} ` : row)).join('');
  const atWidth = join((length) => length < width);
  if (hasKnownPattern(atWidth)) return atWidth;
  const atSpaces = join(() => true);
  return hasKnownPattern(atSpaces) ? atSpaces : atWidth;
}

function scanUntilClosed(row: string, start: number, nesting: JsonNesting): void {
  let index = findJsonToken(row, start, nesting);
  while (index >= 0 && nesting.depth > 0) index = findJsonToken(row, index + 1, nesting);
}

function hasKnownPattern(line: string): boolean {
  const head = line.slice(0, 1000);
  return logPatterns.some(({ regex }) => regex.test(head));
}
