import { singleSeries } from '../../model/metrics/registry.ts';
import { EtcdError } from '../wire/etcd-error.ts';

/** The place of one series in a page, as offsets. `family` is its name without suffix. A line is `cut` when the page ends within it. */
export type SeriesLine = {
  family: string;
  start: number;
  nameEnd: number;
  keyEnd: number;
  valueStart: number;
  end: number;
  cut: boolean;
};

/** Whether the page ends within a line, as after a connection that closed early. */
export function isCut(page: Buffer): boolean {
  return page.at(-1) !== newline;
}

/**
 * The lines of the wanted families, in page order. Each yields the same object with new values. The lines of other families are skipped
 * unread, from their HELP or TYPE line to the next one.
 */
export function* findSeries(page: Buffer, wanted: ReadonlySet<string>): Generator<SeriesLine, void> {
  const line: SeriesLine = {
    family: '',
    start: 0,
    nameEnd: 0,
    keyEnd: 0,
    valueStart: 0,
    end: 0,
    cut: false,
  };
  let named = '';
  let at = 0;
  while (at < page.length) {
    if (page[at] === hash) {
      const declared = declaredFamily(page, at, named);
      named = declared ?? named;
      if (declared !== undefined && !wanted.has(declared)) {
        const next = page.indexOf(comment, at);
        if (findSingle(page, at, next, declared, wanted, line)) yield line;
        if (next < 0) return;
        at = next + 1;
        continue;
      }
      if (declared !== undefined) line.family = declared;
      at = afterLine(page, at);
      continue;
    }
    const newlineAt = page.indexOf(newline, at);
    const stop = newlineAt < 0 ? page.length : newlineAt;
    if (findParts(page, at, stop, line) && (isOfFamily(page, line) || isWanted(page, wanted, line))) {
      line.cut = newlineAt < 0;
      yield line;
    }
    at = stop + 1;
  }
}

/** As bytes, because a text would be encoded again at each search. */
const comment = Buffer.from('\n# ');
const hash = 35;
const newline = 10;
const space = 32;
const brace = 123;
const maxLine = 64 * 1024;
const suffixes = ['', '_bucket', '_count', '_sum'];

/** The family that a `# HELP` or `# TYPE` line is about; undefined for any other comment. Every second one is that of the line before. */
function declaredFamily(page: Buffer, at: number, before: string): string | undefined {
  if (!hasTextAt(page, '# HELP ', at) && !hasTextAt(page, '# TYPE ', at)) return undefined;
  if (hasTextAt(page, before, at + 7) && !isNameCharacter(page[at + 7 + before.length])) return before;
  let end = at + 7;
  while (isNameCharacter(page[end])) end += 1;
  return textBetween(page, at + 7, end);
}

/** Finds the one series that is wanted of a family, in its lines from `start` to the next comment. */
function findSingle(
  page: Buffer,
  start: number,
  next: number,
  family: string,
  wanted: ReadonlySet<string>,
  line: SeriesLine,
): boolean {
  const key = singleSeries.get(family);
  if (key === undefined || !wanted.has(key)) return false;
  const before = page.subarray(0, next < 0 ? page.length : next).indexOf(`\n${key} `, start);
  const stop = before < 0 ? -1 : page.indexOf(newline, before + 1);
  if (stop < 0) return false;
  line.family = key;
  line.cut = false;
  return findParts(page, before + 1, stop, line);
}

/** Finds key and value in the line from `start` to `stop`; false when the line is blank or no series. */
function findParts(page: Buffer, start: number, stop: number, line: SeriesLine): boolean {
  if (stop - start > maxLine) throw new EtcdError('too-large', 'the page has a line longer than 64 KiB');
  let end = stop;
  while (end > start && isBlank(page[end - 1])) end -= 1;
  let nameEnd = start;
  while (isNameCharacter(page[nameEnd])) nameEnd += 1;
  if (nameEnd === start) return false;
  const keyEnd = page[nameEnd] === brace ? closingBrace(page, nameEnd, end) : nameEnd;
  let valueStart = keyEnd;
  while (valueStart < end && isBlank(page[valueStart])) valueStart += 1;
  line.start = start;
  line.nameEnd = nameEnd;
  line.keyEnd = keyEnd;
  line.valueStart = valueStart;
  line.end = end;
  return true;
}

/** The offset after the brace that closes the labels. A brace within quotes does not count. */
function closingBrace(page: Buffer, open: number, end: number): number {
  let quoted = false;
  for (let at = open + 1; at < end; at += 1) {
    const code = page[at];
    if (code === 92 && quoted) at += 1;
    else if (code === 34) quoted = !quoted;
    else if (code === 125 && !quoted) return at + 1;
  }
  return end;
}

/** Whether the line belongs to the family of the HELP or TYPE line above it. */
function isOfFamily(page: Buffer, { family, start, nameEnd }: SeriesLine): boolean {
  if (family === '' || !hasTextAt(page, family, start)) return false;
  const rest = nameEnd - start - family.length;
  return rest === 0 || suffixes.some((suffix) => suffix.length === rest && hasTextAt(page, suffix, nameEnd - rest));
}

/** Whether a series without a HELP or TYPE line is wanted, by its own name or by that of its histogram. Sets the family of the line. */
function isWanted(page: Buffer, wanted: ReadonlySet<string>, line: SeriesLine): boolean {
  const name = textBetween(page, line.start, line.nameEnd);
  const family = [name, name.replace(/_(?:bucket|count|sum)$/, '')].find((candidate) => wanted.has(candidate));
  if (family === undefined) return false;
  line.family = family;
  return true;
}

function afterLine(page: Buffer, at: number): number {
  const end = page.indexOf(newline, at);
  return end < 0 ? page.length : end + 1;
}

function isBlank(code = space): boolean {
  return code <= space;
}

function isNameCharacter(code = space): boolean {
  return (code >= 97 && code <= 122) || code === 95 || (code >= 65 && code <= 90) || (code >= 48 && code <= 58);
}

/** Whether the page has this text (ASCII) at an offset. */
export function hasTextAt(page: Buffer, text: string, at: number): boolean {
  for (let index = 0; index < text.length; index += 1) {
    if (page[at + index] !== text.charCodeAt(index)) return false;
  }
  return true;
}

export function textBetween(page: Buffer, start: number, end: number): string {
  return page.toString('utf8', start, end);
}
