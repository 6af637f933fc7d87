import { createQuoteStripper, hasFormatting, stripFormatting } from '../../system/input/lines/markup.ts';
import {
  createWrapJoiner,
  minWrapWidth,
  type WrappedRows,
  type WrapRules,
} from '../../system/input/lines/wrap-joiner.ts';
import { nulRun } from '../../system/input/text.ts';
import { logPatterns } from '../patterns/server.ts';
import { isLineStart } from './envelopes.ts';
import { createJsonDocument, isJsonDocumentStart, type JsonDocument } from './json-document.ts';
import {
  type BlockParser,
  createLineMeta,
  type LineMeta,
  type LogRecordHandler,
  maxLogLineChars,
  takeLineHead,
} from './line-meta.ts';
import { createTableParser, parseTableHeader } from './table.ts';
import type { Unwrapper } from './unwrap.ts';

export type ChunkSink = { readonly write: (chunk: string) => void; readonly end: () => void };

/** Lines are batched to detect the width at which a terminal wrapped them. */
const batchLines = 256;
/** The rest of a longer run of blank lines is only counted. */
const maxBlankLines = 256;
/** A few lines of description can precede a table header. */
const maxHeaderLine = 20;

/** Splits text into records. Most are one line, some span several, and one line of JSON can hold millions. */
export function createRecordSplitter(unwrapper: Unwrapper): ChunkSink {
  const joiner = createWrapJoiner(logWrapRules, (line, number) => unwrapper.addLine(line, createLineMeta(number)));
  let block: BlockParser | undefined;
  let width: number | undefined;
  let lines: string[] = [];
  let [size, lineNumber] = [0, 0];
  let partial = '';
  const stripQuote = createQuoteStripper((text) => isLineStart(text) || text.includes('"level"'));
  let blankLines = 0;
  /** Receives the chunks of a line that is too long to buffer. */
  let overflow: Pick<JsonDocument, 'write' | 'end'> | undefined;

  function endRecord(): void {
    joiner.end();
    block?.end();
    block = undefined;
  }

  function read(line: string): void {
    lineNumber += 1;
    if (block === undefined ? joiner.consume(line, width) : block.consume(line, lineNumber)) return;
    endRecord();
    if (isJsonDocumentStart(line)) block = createJsonDocument(unwrapper.addText);
    else if (isJournalEntryStart(line)) block = createJournalParser(unwrapper.addRecord);
    if (block?.consume(line, lineNumber)) return;
    const header = lineNumber <= maxHeaderLine ? parseTableHeader(line) : undefined;
    if (header === undefined) joiner.begin(line, lineNumber);
    else block = createTableParser(header, unwrapper.addRecord, unwrapper.addText);
  }

  function flushBatch(): void {
    const batch = lines;
    [lines, size] = [[], 0];
    width = detectWrapWidth(batch, width);
    for (const line of batch) read(line);
  }

  function add(chunk: string): void {
    if (overflow === undefined) partial += chunk;
    else overflow.write(chunk, lineNumber);
    if (partial.length <= maxLogLineChars) return;
    flushBatch();
    joiner.end();
    lineNumber += 1;
    const head = takeLineHead(partial);
    if (/^\s*[[{]\s*["[{]/.test(head)) overflow = createJsonDocument(unwrapper.addText);
    else unwrapper.addLine(stripFormatting(head), createLineMeta(lineNumber, 'too-long'));
    overflow ??= { write: () => undefined, end: () => undefined };
    overflow.write(partial, lineNumber);
    partial = '';
  }

  function addLine(line: string): void {
    blankLines = line.length < 9 && line.trim() === '' ? blankLines + 1 : 0;
    if (blankLines > maxBlankLines) {
      if (lines.length > 0) flushBatch();
      lineNumber += 1;
      return;
    }
    lines.push(line);
    size += line.length;
    if (lines.length >= batchLines || size > maxLogLineChars) flushBatch();
  }

  function endLine(isClean = false): void {
    if (overflow === undefined) addLine(stripQuote(isClean ? partial : cleanLine(partial)));
    overflow?.end();
    overflow = undefined;
    partial = '';
  }

  return {
    write(text) {
      const hasZeros = text.includes('\0');
      // Zeros do not count toward the line limit. A short run stays, so that it still joins the rest in the next chunk.
      const chunk = hasZeros ? text.replace(/\0{9,}/g, nulRun) : text;
      // One search of a chunk is much cheaper than one per line. Its first line can start in an earlier chunk.
      const isClean = !hasZeros && !hasFormatting(chunk);
      let from = 0;
      for (let end = chunk.indexOf('\n'); end >= 0; end = chunk.indexOf('\n', from)) {
        add(chunk.slice(from, end));
        endLine(isClean && from > 0);
        from = end + 1;
      }
      add(chunk.slice(from));
    },
    end() {
      if (partial !== '' || overflow !== undefined) endLine();
      flushBatch();
      endRecord();
      unwrapper.end();
    },
  };
}

const cleanLine = (line: string): string => stripFormatting(line.includes(nulRun) ? line.replace(/\0{8,}/g, '') : line);

const journalHeader = /^(?:__CURSOR=|__REALTIME_TIMESTAMP=|[A-Z][a-z]{2} (\d{4}-\d\d-\d\d [\d:.]{8,18} \S{1,9}) \[s=)/;
const journalField = /^(?: {4})?([A-Z_][A-Z\d_]{1,63})(=|$)/;
const maxJournalFields = 200;

/** Whether the line starts an entry of `journalctl -o verbose` or `-o export`. */
const isJournalEntryStart = (line: string): boolean => journalHeader.test(line);

/** Parses one such entry, which has one line per field. */
function createJournalParser(emit: LogRecordHandler): BlockParser {
  const fields = new Map<string, string>();
  let meta: LineMeta | undefined;
  let [lastField, isBinary, isVerbose, size] = ['', false, false, 0];

  function append(name: string, text: string): void {
    size += text.length + 1;
    lastField = name;
    if (size > maxLogLineChars && meta !== undefined) meta.truncation = 'too-long';
    else if (fields.size < maxJournalFields || fields.has(name)) fields.set(name, (fields.get(name) ?? '') + text);
  }

  return {
    consume(line, lineNumber) {
      const [header, time] = journalHeader.exec(line) ?? [];
      if (meta !== undefined && header !== undefined && !(lastField === '__CURSOR' && line.startsWith('__R')))
        return false;
      meta ??= createLineMeta(lineNumber);
      const [head, name, separator] = journalField.exec(line) ?? [];
      if (time !== undefined) {
        isVerbose = true;
        append('time', time);
      } else if (head !== undefined && name !== undefined) {
        isBinary = separator === '';
        fields.delete(name);
        append(name, line.slice(head.length));
      } else if (isBinary) append(lastField, `\n${line}`);
      else if (isVerbose && line.startsWith('     ')) append(lastField, `\n${line.slice(lastField.length + 5)}`);
      else return line === '';
      return true;
    },
    end() {
      // A value that contains a newline is prefixed with its eight-byte length.
      const text = fields.get('MESSAGE') ?? '';
      fields.set('MESSAGE', text.slice(text.lastIndexOf('\0', 10) + 1));
      if (meta !== undefined) emit(Object.fromEntries(fields), meta, '');
    },
  };
}

const maxWrapWidth = 500;

/** Returns the width at which a terminal wrapped these lines, or undefined if they do not look wrapped. */
function detectWrapWidth(lines: readonly string[], previous: number | undefined): number | undefined {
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
const logWrapRules: WrapRules = { maxLength: maxLogLineChars, isContinuation, joinRows };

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
