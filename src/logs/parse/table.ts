import {
  type BlockParser,
  createLineMeta,
  type LineMeta,
  type LogRecordHandler,
  type LogTextHandler,
  maxLogLineChars,
  takeLineHead,
} from './line-meta.ts';

import { isLineColumn } from './record.ts';

type TableHeader = { readonly separator: string; readonly names: readonly string[] };

/** Parses a CSV or TSV header. Returns undefined unless one of its columns holds log lines. */
export function parseTableHeader(line: string): TableHeader | undefined {
  if (line.length > 20_000 || line.includes(':')) return undefined;
  const separator = /[,;\t]/.exec(line)?.[0] ?? ',';
  const names = splitCells(line, separator).map((name) => name.trim());
  const isHeader = names.every((name) => /^[\w@. ()/-]{0,200}$/.test(name)) && names.some(isLineColumn);
  return isHeader ? { separator, names } : undefined;
}

/** Parses the rows after a header, to the end of the log. Lines that are not rows go to `onText`. */
export function createTableParser(
  { separator, names }: TableHeader,
  onRecord: LogRecordHandler,
  onText: LogTextHandler,
): BlockParser {
  let row: { text: string; readonly meta: LineMeta } | undefined;

  function end(): void {
    if (row === undefined) return;
    const { text, meta } = row;
    row = undefined;
    const cells = splitCells(text, separator);

    const filled = names
      .map((name, index) => [name, cells[index] ?? ''] as const)
      .filter(([, cell]) => !/^-?$/.test(cell));
    if (cells.length === names.length) onRecord(Object.fromEntries(filled), meta, text);
    else onText(text, meta);
  }

  return {
    consume(line, lineNumber) {
      // The supposed header was an ordinary line.
      if (row === undefined && separator === ',' && line.startsWith('{"')) return false;
      const isOpen = hasOpenQuote(row === undefined ? line : `"${line}`, separator);
      if (row === undefined) row = { text: line, meta: createLineMeta(lineNumber) };
      else row.text += `\n${line}`;
      if (row.text.length > maxLogLineChars)
        row = { text: takeLineHead(row.text), meta: { ...row.meta, truncation: 'too-long' } };
      if (!isOpen || row.meta.truncation !== undefined) end();
      return true;
    },
    end,
  };
}

function hasOpenQuote(text: string, separator: string): boolean {
  for (let index = 0; ; index++) {
    if (text[index] === '"') {
      index = findClosingQuote(text, index);
      if (index === text.length) return true;
    }
    index = text.indexOf(separator, index);
    if (index < 0) return false;
  }
}

function splitCells(text: string, separator: string): string[] {
  const cells: string[] = [];
  for (let index = 0; index <= text.length;) {
    const closed = text[index] === '"' ? findClosingQuote(text, index) : index;
    const next = text.indexOf(separator, closed);
    const end = next < 0 ? text.length : next;
    cells.push(closed > index ? parseQuotedCell(text, index) : text.slice(index, end));
    index = end + 1;
  }
  return cells;
}

export const parseQuotedCell = (text: string, start: number): string =>
  text.slice(start + 1, findClosingQuote(text, start)).replaceAll('""', '"');

/** Returns the length of the text if the quote is not closed. */
function findClosingQuote(text: string, start: number): number {
  let index = text.indexOf('"', start + 1);
  while (index >= 0 && text[index + 1] === '"') index = text.indexOf('"', index + 2);
  return index < 0 ? text.length : index;
}
