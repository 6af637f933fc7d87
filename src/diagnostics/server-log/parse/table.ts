import {
  type Around,
  aroundLine,
  type Block,
  beginningOf,
  longestLine,
  type TakeRecord,
  type TakeText,
} from './around.ts';

import { holdsLine } from './record.ts';

/** The heading of a table in CSV or TSV. */
type Heading = { readonly separator: string; readonly names: readonly string[] };

/** The heading that a line is, if one of its columns has the lines of a log. */
export function headingIn(line: string): Heading | undefined {
  if (line.length > 20_000 || line.includes(':')) return undefined;
  const separator = /[,;\t]/.exec(line)?.[0] ?? ',';
  const names = cellsOf(line, separator).map((name) => name.trim());
  const isHeading = names.every((name) => /^[\w@. ()/-]{0,200}$/.test(name)) && names.some(holdsLine);
  return isHeading ? { separator, names } : undefined;
}

/** Reads the rows below a heading, to the end of the log. What is no row goes to `takeText`. */
export function createTable({ separator, names }: Heading, take: TakeRecord, takeText: TakeText): Block {
  let row: { text: string; readonly around: Around } | undefined;

  function end(): void {
    if (row === undefined) return;
    const { text, around } = row;
    row = undefined;
    const cells = cellsOf(text, separator);

    const filled = names.map((name, at) => [name, cells[at] ?? ''] as const).filter(([, cell]) => !/^-?$/.test(cell));
    if (cells.length === names.length) take(Object.fromEntries(filled), around, text);
    else takeText(text, around);
  }

  return {
    take(line, lineNumber) {
      // What stood above was no heading.
      if (row === undefined && separator === ',' && line.startsWith('{"')) return false;
      const isOpen = endsInQuotes(row === undefined ? line : `"${line}`, separator);
      if (row === undefined) row = { text: line, around: aroundLine(lineNumber) };
      else row.text += `\n${line}`;
      if (row.text.length > longestLine)
        row = { text: beginningOf(row.text), around: { ...row.around, cut: 'too-long' } };
      if (!isOpen || row.around.cut !== undefined) end();
      return true;
    },
    end,
  };
}

function endsInQuotes(text: string, separator: string): boolean {
  for (let at = 0; ; at++) {
    if (text[at] === '"') {
      at = closingQuote(text, at);
      if (at === text.length) return true;
    }
    at = text.indexOf(separator, at);
    if (at < 0) return false;
  }
}

function cellsOf(text: string, separator: string): string[] {
  const cells: string[] = [];
  for (let at = 0; at <= text.length; ) {
    const closed = text[at] === '"' ? closingQuote(text, at) : at;
    const next = text.indexOf(separator, closed);
    const end = next < 0 ? text.length : next;
    cells.push(closed > at ? cellAt(text, at) : text.slice(at, end));
    at = end + 1;
  }
  return cells;
}

/** The cell in quotes that begins at this place. */
export const cellAt = (text: string, start: number): string =>
  text.slice(start + 1, closingQuote(text, start)).replaceAll('""', '"');

/** Its place, or the length of the text. */
function closingQuote(text: string, start: number): number {
  let at = text.indexOf('"', start + 1);
  while (at >= 0 && text[at + 1] === '"') at = text.indexOf('"', at + 2);
  return at < 0 ? text.length : at;
}
