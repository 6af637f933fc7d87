import { hasTextAt, isPageTruncated, parseSeriesValue } from './page-scanner.ts';

/**
 * A metrics page without its values. A member's next page nearly always has the same template, and comparing bytes is
 * several times cheaper than parsing them.
 */
export type PageTemplate = {
  /** The fixed parts, joined. A value follows each part but the last, and reaches to the end of its line. */
  readonly text: Buffer;
  /** Where each part ends in `text`, except for the last one. */
  readonly ends: Uint32Array;
  /** The index of each value in the shape, or -1 for a series that is skipped. */
  readonly indexes: Int32Array;
  readonly valueCount: number;
};

const newline = 10;
const space = 32;
const hash = 35;
const maxValueLength = 1024;

/**
 * `valueStarts` has the offsets of the requested values. Returns undefined if the page is truncated. The skipped series
 * of `sparseFamily` keep their zeros in the template, so it stops matching when one of them is incremented.
 */
export function createPageTemplate(
  page: Buffer,
  valueStarts: readonly number[],
  sparseFamily: string,
): PageTemplate | undefined {
  if (isPageTruncated(page)) return undefined;
  const text = Buffer.allocUnsafeSlow(page.length);
  const ends: number[] = [];
  const indexes: number[] = [];
  let [length, copied, next] = [0, 0, 0];
  for (let start = 0, end = 0; start < page.length; start = end + 1) {
    end = page.indexOf(newline, start);
    const nextStart = valueStarts[next] ?? page.length;
    const isRequested = nextStart <= end;
    if (!isRequested && (page[start] === hash || hasTextAt(page, sparseFamily, start))) continue;
    const valueStart = isRequested ? nextStart : start + page.subarray(start, end).lastIndexOf(space) + 1;
    if (valueStart === start) continue;
    length += page.copy(text, length, copied, valueStart);
    copied = end;
    ends.push(length);
    indexes.push(isRequested ? next++ : -1);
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
export function matchPageTemplate(page: Buffer, template: PageTemplate): Float64Array | undefined {
  const { text, ends, indexes, valueCount } = template;
  const values = new Float64Array(valueCount);
  const { length } = page;
  let offset = 0;
  let from = 0;
  for (let part = 0; part < ends.length; part += 1) {
    const to = ends[part] ?? 0;
    const start = offset + to - from;
    if (start >= length || text.compare(page, offset, start, from, to) !== 0) return undefined;
    offset = start;
    while (offset < length && page[offset] !== newline) offset += 1;
    if (offset - start > maxValueLength) return undefined;
    from = to;
    const index = indexes[part] ?? -1;
    if (index < 0) continue;
    const value = parseSeriesValue(page, start, offset);
    if (value === undefined) return undefined;
    values[index] = value;
  }
  return text.compare(page, offset, length, from) === 0 ? values : undefined;
}
