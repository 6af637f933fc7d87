import { minWrapWidth, type WrappedRows, type WrapRules } from '../../../system/input/lines/wrap-joiner.ts';
import { logPatterns } from '../patterns/server.ts';
import { isLineStart } from './envelopes.ts';
import { maxLogLineChars } from './line-meta.ts';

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

/** JSON continues until it is closed, and text if it fills the width. */
export const logWrapRules: WrapRules = { maxLength: maxLogLineChars, isContinuation, joinRows };

function isContinuation(line: string, { rows, getJsonState, isFull }: WrappedRows): boolean {
  if (line.startsWith('{"level"')) return false;
  const last = rows.at(-1) ?? '';
  const isValue = line.startsWith('{"') && /":\[?$/.test(last.slice(-3)) && !rows[0]?.includes(line.slice(0, 6));
  if (isLineStart(line) && !isValue) return false;
  const json = getJsonState();
  return json === 'open' ? !line.includes('{"level":') : json === 'none' && isFull();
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

function hasKnownPattern(line: string): boolean {
  const head = line.slice(0, 1000);
  return logPatterns.some(({ regex }) => regex.test(head));
}
