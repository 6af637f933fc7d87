import { isLogLine, isPastedLineStart } from '../../../logs/parse/line-kinds.ts';
import { createQuoteStripper, stripFormatting } from '../../../system/input/lines/markup.ts';

/** A line of a file, which can be part of a wrapped line. `number` is 1-based. */
export type PastedRow = { readonly text: string; readonly number: number };

/** Far longer than the JSON of any cluster. */
export const maxRowLength = 2 ** 20;

/**
 * Returns the rows without colors, quotes and the indentation of their paragraph. `rest` is the text beyond the budget.
 * Long runs of plain words, blank lines or log lines are shortened, and do not count.
 */
export function selectRows(text: string, budget: { rows: number }, firstLine = 1): { rows: PastedRow[]; rest: string } {
  const rows: PastedRow[] = [];
  const stripQuote = createQuoteStripper((line) => isPastedLineStart(line.trimStart()));
  // Nearly every line of output has one of these.
  const outputMark =
    /[,:_|+\u2500-\u253c"([\]{}]|\d\.\d|NOSPACE|CORRUPT|alarm|ctl |exceeded|leader|NODE|MEMBER|ENDPOINT/g;
  let [number, plainRows, logRows, indent, markAt] = [firstLine, 0, 0, -1, -1];
  for (let start = 0; start <= text.length; number += 1) {
    if (budget.rows <= 0) return { rows: [...rows, { text: '', number }], rest: text.slice(start) };
    if (markAt < start) {
      outputMark.lastIndex = start;
      markAt = outputMark.exec(text)?.index ?? text.length;
    }
    const next = text.indexOf('\n', start) + 1 || text.length + 1;
    plainRows = markAt < next ? 0 : plainRows + 1;
    const line = plainRows > maxPlainRows ? undefined : text.slice(start, Math.min(next - 1, start + maxRowLength));
    start = next;
    if (line === undefined) continue;
    const row = stripQuote(stripFormatting(line.replace(/^ {1,3}(?=> )/, '')));
    const spaces = row.search(/[^ \t]/);
    indent = indent < 0 ? spaces : Math.min(indent, spaces);
    logRows = isServerLogRow(row) ? logRows + 1 : 0;
    if (logRows > maxPlainRows) rows.pop();
    else budget.rows -= 1;
    rows.push({ text: row.slice(Math.max(0, indent)), number });
  }
  return { rows, rest: '' };
}

/** The start of a run is kept, because it can continue a wrapped line. */
const maxPlainRows = 4;

/** etcdctl's own warnings explain its errors. */
const isServerLogRow = (row: string): boolean => isLogLine(row) && !/^\{.{0,300}retrying of unary/.test(row);
