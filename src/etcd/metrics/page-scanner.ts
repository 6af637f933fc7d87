import { singleSeries } from '../../model/metrics/registry.ts';
import { maxMetricValue } from '../../model/sample/metric-set.ts';
import { EtcdError } from '../transport/etcd-error.ts';

/** The offsets of one series in a page. `family` is the metric name without a histogram suffix. */
export type SeriesLine = {
  family: string;
  start: number;
  nameEnd: number;
  keyEnd: number;
  valueStart: number;
  end: number;
  isTruncated: boolean;
};

/** Whether the page ends in the middle of a line, as when the connection closes early. */
export function isPageTruncated(page: Buffer): boolean {
  return page.at(-1) !== newline;
}

/**
 * Yields the lines of the requested families in page order, reusing one object. Other families are skipped without
 * parsing, from their HELP or TYPE line to the next one.
 */
export function* findSeries(page: Buffer, families: ReadonlySet<string>): Generator<SeriesLine, void> {
  const line: SeriesLine = { family: '', start: 0, nameEnd: 0, keyEnd: 0, valueStart: 0, end: 0, isTruncated: false };
  let lastDeclared = '';
  let offset = 0;
  while (offset < page.length) {
    if (page[offset] !== hash) {
      const stop = findLineEnd(page, offset);
      line.isTruncated = stop === page.length;
      if (splitLine(page, offset, stop, line) && (isInFamily(page, line) || matchByName(page, families, line)))
        yield line;
      offset = stop + 1;
      continue;
    }
    const declared = readDeclaredFamily(page, offset, lastDeclared);
    lastDeclared = declared ?? lastDeclared;
    if (declared === undefined || families.has(declared)) {
      line.family = declared ?? line.family;
      offset = findLineEnd(page, offset) + 1;
      continue;
    }
    const next = page.indexOf(commentStart, offset);
    if (findSingleSeries(page, offset, next, declared, families, line)) yield line;
    if (next < 0) return;
    offset = next + 1;
  }
}

/** A Buffer, because a string would be encoded again for each search. */
const commentStart = Buffer.from('\n# ');
const hash = 35;
const newline = 10;
const space = 32;
const openBrace = 123;
const closeBrace = 125;
const quote = 34;
const backslash = 92;
const maxLineBytes = 64 * 1024;
const suffixes = ['', '_bucket', '_count', '_sum'];

/** Returns the family of a `# HELP` or `# TYPE` line. These come in pairs, so `previous` saves a string. */
function readDeclaredFamily(page: Buffer, offset: number, previous: string): string | undefined {
  if (!hasTextAt(page, '# HELP ', offset) && !hasTextAt(page, '# TYPE ', offset)) return undefined;
  if (hasTextAt(page, previous, offset + 7) && !isNameCharacter(page[offset + 7 + previous.length])) return previous;
  let end = offset + 7;
  while (isNameCharacter(page[end])) end += 1;
  return decodePageText(page, offset + 7, end);
}

/** For a family of which only one series is requested, finds that series between `start` and the `next` comment. */
function findSingleSeries(
  page: Buffer,
  start: number,
  next: number,
  family: string,
  families: ReadonlySet<string>,
  line: SeriesLine,
): boolean {
  const key = singleSeries.get(family);
  if (key === undefined || !families.has(key)) return false;
  const newlineAt = page.subarray(0, next < 0 ? page.length : next).indexOf(`\n${key} `, start);
  const stop = newlineAt < 0 ? -1 : page.indexOf(newline, newlineAt + 1);
  if (stop < 0) return false;
  line.family = key;
  line.isTruncated = false;
  return splitLine(page, newlineAt + 1, stop, line);
}

/** Stores the offsets of the key and the value in `line`. Returns false if the line is not a series. */
function splitLine(page: Buffer, start: number, stop: number, line: SeriesLine): boolean {
  if (stop - start > maxLineBytes) throw new EtcdError('too-large', 'the page has a line longer than 64 KiB');
  let end = stop;
  while (end > start && isBlank(page[end - 1])) end -= 1;
  let nameEnd = start;
  while (isNameCharacter(page[nameEnd])) nameEnd += 1;
  if (nameEnd === start) return false;
  const keyEnd = page[nameEnd] === openBrace ? findLabelsEnd(page, nameEnd, end) : nameEnd;
  let valueStart = keyEnd;
  while (valueStart < end && isBlank(page[valueStart])) valueStart += 1;
  line.start = start;
  line.nameEnd = nameEnd;
  line.keyEnd = keyEnd;
  line.valueStart = valueStart;
  line.end = end;
  return true;
}

/** Returns the offset after the brace that closes the labels, ignoring quoted braces. */
function findLabelsEnd(page: Buffer, open: number, end: number): number {
  let quoted = false;
  for (let offset = open + 1; offset < end; offset += 1) {
    const code = page[offset];
    if (code === backslash && quoted) offset += 1;
    else if (code === quote) quoted = !quoted;
    else if (code === closeBrace && !quoted) return offset + 1;
  }
  return end;
}

/** Whether the line belongs to the family of the HELP or TYPE line above it. */
function isInFamily(page: Buffer, { family, start, nameEnd }: SeriesLine): boolean {
  if (family === '' || !hasTextAt(page, family, start)) return false;
  const rest = nameEnd - start - family.length;
  return rest === 0 || suffixes.some((suffix) => suffix.length === rest && hasTextAt(page, suffix, nameEnd - rest));
}

/** Matches a series that has no HELP or TYPE line by its own or its histogram's name, and sets `line.family`. */
function matchByName(page: Buffer, families: ReadonlySet<string>, line: SeriesLine): boolean {
  const name = decodePageText(page, line.start, line.nameEnd);
  const family = [name, name.replace(/_(?:bucket|count|sum)$/, '')].find((candidate) => families.has(candidate));
  if (family === undefined) return false;
  line.family = family;
  return true;
}

function findLineEnd(page: Buffer, offset: number): number {
  const end = page.indexOf(newline, offset);
  return end < 0 ? page.length : end;
}

function isBlank(code = space): boolean {
  return code <= space;
}

function isNameCharacter(code = space): boolean {
  return (code >= 97 && code <= 122) || code === 95 || (code >= 65 && code <= 90) || (code >= 48 && code <= 58);
}

/** `text` must be ASCII. */
export function hasTextAt(page: Buffer, text: string, offset: number): boolean {
  for (let index = 0; index < text.length; index += 1) {
    if (page[offset + index] !== text.charCodeAt(index)) return false;
  }
  return true;
}

export function decodePageText(page: Buffer, start: number, end: number): string {
  return page.toString('utf8', start, end);
}

/** Returns NaN if the value is not finite, and undefined if it is malformed. Ignores a timestamp or exemplar. */
export function parseSeriesValue(page: Buffer, start: number, end: number): number | undefined {
  const count = parseDigits(page, start, end);
  if (count !== undefined) return count;
  const match = valuePattern.exec(decodePageText(page, start, end));
  if (match === null) return undefined;
  const value = Number(match[1]);
  return Math.abs(value) <= maxMetricValue ? value : Number.NaN;
}

/** A double holds integers of this length exactly. */
const maxDigits = 15;

/** Most values have only digits, and are parsed without creating a string. */
function parseDigits(page: Buffer, start: number, end: number): number | undefined {
  if (end <= start || end - start > maxDigits) return undefined;
  let count = 0;
  for (let offset = start; offset < end; offset += 1) {
    const digit = (page[offset] ?? 0) - 48;
    if (digit < 0 || digit > 9) return undefined;
    count = count * 10 + digit;
  }
  return count;
}

const valuePattern =
  /^([+-]?(?:\d+(?:\.\d*)?(?:[eE][+-]?\d+)?|\.\d+(?:[eE][+-]?\d+)?|Inf(?:inity)?|NaN))(?:[ \t]+-?\d+(?:\.\d+)?)?(?:[ \t]+#.*|[ \t]*)$/i;
