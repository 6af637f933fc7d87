import { hasTextAt, isCut } from './find-series.ts';
import { parseValue } from './parse-value.ts';

/**
 * A metrics page without its values. A member's next page nearly always has the same template, and comparing bytes is
 * several times cheaper than parsing them.
 */
export type PageTemplate = {
  /** The fixed parts, joined. A value follows each part but the last, and reaches to the end of its line. */
  readonly text: Buffer;
  /** Where each part ends in `text`, except for the last one. */
  readonly ends: Uint32Array;
  /** The index of each value in the shape, or -1 for a series that is not wanted. */
  readonly indexes: Int32Array;
  readonly valueCount: number;
};

const newline = 10;
const space = 32;
const hash = 35;
const maxValueLength = 1024;

/**
 * Returns the template of a page whose wanted values begin at `valueStarts`, or undefined if the page is cut. The other
 * series of `sparseFamily` are fixed with their value, so the template stops matching when one of them leaves 0.
 */
export function createTemplate(
  page: Buffer,
  valueStarts: readonly number[],
  sparseFamily: string,
): PageTemplate | undefined {
  if (isCut(page)) return undefined;
  const text = Buffer.allocUnsafeSlow(page.length);
  const ends: number[] = [];
  const indexes: number[] = [];
  let [length, copied, next] = [0, 0, 0];
  for (let start = 0, end = 0; start < page.length; start = end + 1) {
    end = page.indexOf(newline, start);
    const wantedStart = valueStarts[next] ?? page.length;
    const isWanted = wantedStart <= end;
    if (!isWanted && (page[start] === hash || hasTextAt(page, sparseFamily, start))) continue;
    const valueStart = isWanted ? wantedStart : start + page.subarray(start, end).lastIndexOf(space) + 1;
    if (valueStart === start) continue;
    length += page.copy(text, length, copied, valueStart);
    copied = end;
    ends.push(length);
    indexes.push(isWanted ? next++ : -1);
  }
  length += page.copy(text, length, copied);
  return {
    text: text.subarray(0, length),
    ends: Uint32Array.from(ends),
    indexes: Int32Array.from(indexes),
    valueCount: next,
  };
}

/** Returns the values of a page in the order of the shape, or undefined if the page does not match the template. */
export function readValues(page: Buffer, { text, ends, indexes, valueCount }: PageTemplate): Float64Array | undefined {
  const values = new Float64Array(valueCount);
  const { length } = page;
  let at = 0;
  let from = 0;
  for (let part = 0; part < ends.length; part += 1) {
    const to = ends[part] ?? 0;
    const start = at + to - from;
    if (start >= length || text.compare(page, at, start, from, to) !== 0) return undefined;
    at = start;
    while (at < length && page[at] !== newline) at += 1;
    if (at - start > maxValueLength) return undefined;
    from = to;
    const index = indexes[part] ?? -1;
    if (index < 0) continue;
    const value = parseValue(page, start, at);
    if (value === undefined) return undefined;
    values[index] = value;
  }
  return text.compare(page, at, length, from) === 0 ? values : undefined;
}
