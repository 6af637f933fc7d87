import {
  findGluedPrompt,
  hasOnlyBorder,
  isBorderLine,
  isCommandLine,
  isLogLine,
  isPastedLineStart,
  stripLinePrefixes,
  type UnprefixedLine,
} from '../../../logs/parse/line-kinds.ts';
import { stripCodeMarks } from '../../../system/input/lines/markup.ts';
import { createWrapJoiner, minWrapWidth, type WrappedRows } from '../../../system/input/lines/wrap-joiner.ts';
import { redactUrls } from '../../../text/clean.ts';
import { maxRowLength, type PastedRow } from './select-rows.ts';

/** A line as the program printed it, but trimmed and without credentials in URLs. */
export type PastedLine = UnprefixedLine & { readonly number: number; readonly isLog: boolean };

/** A width at which the rows can have been wrapped. It `isLikely` if that explains several rows, or a common width. */
export type WidthGuess = { readonly width: number; readonly isLikely: boolean };

/** Returns a few guesses from the lengths of the rows that start a line and are followed by one that does not. */
export function guessWrapWidths(rows: readonly PastedRow[]): readonly WidthGuess[] {
  const counts = new Map<number, number>();
  let [previous, longest] = [0, 0];
  for (const { text } of rows) {
    const isStart = isPastedLineStart(text);
    if (previous >= 20 && previous <= 500 && !isStart && text !== '')
      counts.set(previous, (counts.get(previous) ?? 0) + 1);
    previous = isStart || (previous > 0 && Math.abs(text.length - previous) <= 1) ? text.length : 0;
    if (isStart) longest = Math.max(longest, text.length);
  }
  const lengths = [...counts].toSorted((a, b) => b[1] - a[1] || b[0] - a[0]).map(([length]) => length);
  if (lengths.length === 0) return [];
  // Copying can drop a space at the end of every row.
  const widths = new Set([longest, ...lengths.slice(0, 2).flatMap((length) => [length, length + 1])]);
  return [...widths].map((width) => {
    const count = (counts.get(width) ?? 0) + (counts.get(width - 1) ?? 0);
    return {
      width,
      isLikely: width >= Math.max(longest, minWrapWidth) && count >= (commonWidths.includes(width) ? 1 : 2),
    };
  });
}

/** Joins wrapped rows and strips their prefixes. JSON and tables show where they continue. Other lines need `width`. */
export function joinPastedRows(rows: readonly PastedRow[], width: number | undefined): PastedLine[] {
  const lines: PastedLine[] = [];
  /** The number of bars in a row of the current table, and the width at which its border was wrapped. */
  let table: { readonly bars: number; readonly width: number } | undefined;
  /** The first row of the current line, without its prefixes. */
  let head = '';
  let prefix = '';

  function isContinuation(row: string, wrapped: WrappedRows): boolean {
    const { rows: parts, getJsonState } = wrapped;
    const last = parts.at(-1) ?? '';
    if (parts.length > maxParts && getJsonState() !== 'open') return false;
    if (prefix !== '' && row.startsWith(prefix.trimEnd())) return false;
    if (isBorderLine(head)) return continuesBorder(row, last);
    if (/^[|\u2502]/.test(head)) return continuesTableRow(row, [head, ...parts.slice(1)], table?.bars);
    if (row.trim() === '') return false;
    if (last.endsWith('\\') && isCommandLine(head)) return true;
    if (getJsonState() === 'open') return continuesJson(row, last);
    return !(getJsonState() === 'closed' && /^\[?\{"/.test(head)) && continuesText(row, last, wrapped.isFull());
  }

  function continuesText(row: string, last: string, isFull: boolean): boolean {
    if (/^ ?alarm:/.test(row) && /memberID:\d+$/.test(last.slice(-40))) return true;
    if (row.length > (width ?? 0)) return false;
    // The rest of a metric's name looks like a metric.
    return (isFull || isPadded(last)) && (!isPastedLineStart(row) || /^\w+$|^# [HT]\w+ \w*$/.test(last));
  }

  /** talosctl pads its columns with spaces, which copying drops from the end of a row. */
  const isPadded = ({ length }: string): boolean =>
    width !== undefined && length < width && length > width - 25 && head.includes('   ');

  function joinRows(parts: readonly string[], rowWidth: number): string {
    const isTable = /^[|\u2502]/.test(head);
    const full = isTable ? (table?.width ?? firstRow.length) : rowWidth;
    return parts.map((part, index) => (part.length < full && index < parts.length - 1 ? `${part} ` : part)).join('');
  }

  const unprefix = createPrefixStripper();
  let [firstRow, first] = ['', unprefix('')];
  const joiner = createWrapJoiner({ maxLength: maxRowLength, isContinuation, joinRows }, (joined, number) => {
    const { text: content, writer, isSyslog } = joined === firstRow ? first : unprefix(stripCodeMarks(joined));
    const text = stripCodeMarks(content.trim()).trim();
    if (isBorderLine(text))
      table = { bars: countCorners(text), width: joined.length > firstRow.length ? firstRow.length : 999 };
    else if (!/^[|\u2502]|^$/.test(text)) table = undefined;
    const isLog = isLogLine(joined);
    const promptAt = isLog ? -1 : findGluedPrompt(text);
    for (const part of promptAt > 0 ? [text.slice(0, promptAt).trimEnd(), text.slice(promptAt)] : [text])
      lines.push({ text: /[@?]/.test(part) ? redactUrls(part) : part, writer, isSyslog, number, isLog });
  });
  for (const { text, number } of rows) {
    if (joiner.consume(text, width)) continue;
    joiner.end();
    joiner.begin(text, number);
    const bare = stripCodeMarks(text);
    [firstRow, first] = [text, unprefix(bare)];
    [prefix, head] = [bare.slice(0, bare.length - first.text.length), first.text.trimStart()];
  }
  joiner.end();
  return lines;
}

/** A CI job or pdsh prefixes each row of output that was already wrapped. Log lines keep the prefix that marks them. */
export function stripRowPrefixes(rows: readonly PastedRow[]): readonly PastedRow[] {
  const unprefix = createPrefixStripper();
  return rows.map((row) => {
    const { text, isSyslog } = unprefix(row.text);
    return isSyslog || isLogLine(row.text) ? row : { ...row, text };
  });
}

/** Remembers the last prefix, because most are recognized only before the start of a line of output. */
function createPrefixStripper(): (row: string) => UnprefixedLine {
  let last: { readonly prefix: string; readonly line: UnprefixedLine } | undefined;
  return (row) => {
    const line = stripLinePrefixes(row);
    const prefix = row.slice(0, row.length - line.text.length);
    if (last !== undefined && prefix.length < last.prefix.length && `${row} `.startsWith(last.prefix))
      return { ...last.line, text: row.slice(last.prefix.length) };
    if (prefix !== '') last = { prefix, line };
    return line;
  };
}

const maxParts = 40;
const commonWidths = [80, 100, 120, 132, 160, 200];

const endsWithCorner = (row: string): boolean => /[+|\u2510\u2524\u2518]/.test(row.trimEnd().slice(-1));
const countBars = (row: string): number => row.split(/[|\u2502]/, 99).length - 1;

/** Returns 0 for a border that is cut off. */
const countCorners = (border: string): number =>
  endsWithCorner(border) ? border.split(/[+|\u250c-\u253c]/, 99).length - 1 : 0;

function continuesBorder(row: string, last: string): boolean {
  if (row === '' || /[| ]/.test(row.trimEnd()) || !hasOnlyBorder(row)) return false;
  return !endsWithCorner(last) || /^[-=\u2500]/.test(row);
}

function continuesTableRow(row: string, parts: readonly string[], bars: number | undefined): boolean {
  if (isBorderLine(row)) return false;
  const seen = parts.reduce((sum, part) => sum + countBars(part), 0);
  const isNewRow = /^[|\u2502] +(?:https?:|[\d.]{7,15}:|[\da-f]{12,16} [|\u2502] +(?:un)?started)/.test(row);
  if (countBars(row) === 0 && isCommandLine(row)) return false;
  // Two rows that are cut off can have as many bars as one whole row.
  if (bars) return seen < bars && seen + countBars(row) <= bars && !(isNewRow && countBars(row) === seen);
  const isClosed = /[|\u2502]$/.test(parts.at(-1)?.trimEnd() ?? '');
  if (/^[|\u2502]/.test(row)) return !isClosed && !isNewRow && parts.at(-1)?.length === parts[0]?.length;
  return countBars(row) > 0 && stripLinePrefixes(row).text === row;
}

function continuesJson(row: string, last: string): boolean {
  if (row.includes('{"level":')) return false;
  return !isPastedLineStart(row) || (/^[[{]/.test(row) ? /[:,[]$/.test(last) : /["\]}],?["\]}]|^.{0,9}$/.test(row));
}
