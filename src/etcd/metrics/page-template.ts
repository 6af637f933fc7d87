import { hasTextAt, isPageTruncated, parseSeriesValue } from './page-scanner.ts';

/**
 * A metrics page, and the slots in which its values are. A member's next page nearly always differs only in these
 * slots, and comparing bytes is several times cheaper than parsing them.
 */
export type PageTemplate = {
  readonly text: Buffer;
  /** The requested values of `text`, in the order of the shape. */
  readonly values: Float64Array;
  /** The offsets of each slot in `text`. A slot reaches to the end of its line. */
  readonly starts: Uint32Array;
  readonly ends: Uint32Array;
  /** The index of each slot's value in the shape, or -1 for a series that is skipped. */
  readonly indexes: Int32Array;
  /** 1 for each slot that has differed on a later page. */
  readonly hasChanged: Uint8Array;
};

const newline = 10;
const space = 32;
const hash = 35;
const maxValueLength = 1024;

/**
 * `valueStarts` has the offsets of the requested `values`. Returns undefined if the page is truncated. The skipped
 * series of `sparseFamily` get no slot, so the template stops matching when one of them is incremented.
 */
export function createPageTemplate(
  page: Buffer,
  values: Float64Array,
  valueStarts: readonly number[],
  sparseFamily: string,
): PageTemplate | undefined {
  if (isPageTruncated(page)) return undefined;
  const starts: number[] = [];
  const ends: number[] = [];
  const indexes: number[] = [];
  let next = 0;
  for (let start = 0, end = 0; start < page.length; start = end + 1) {
    end = page.indexOf(newline, start);
    const nextStart = valueStarts[next] ?? page.length;
    const isRequested = nextStart <= end;
    if (!isRequested && (page[start] === hash || hasTextAt(page, sparseFamily, start))) continue;
    const valueStart = isRequested ? nextStart : start + page.subarray(start, end).lastIndexOf(space) + 1;
    if (valueStart === start) continue;
    starts.push(valueStart);
    ends.push(end);
    indexes.push(isRequested ? next++ : -1);
  }
  return {
    text: Buffer.from(page),
    values,
    starts: Uint32Array.from(starts),
    ends: Uint32Array.from(ends),
    indexes: Int32Array.from(indexes),
    hasChanged: new Uint8Array(starts.length),
  };
}

/**
 * Returns the values of a page in the order of the shape, or undefined if the page does not match the template.
 * Most values never change, so the first attempt compares those as part of the text around them.
 */
export const matchPageTemplate = (page: Buffer, template: PageTemplate): Float64Array | undefined =>
  readSlots(page, template, 'changed') ?? readSlots(page, template, 'all');

function readSlots(page: Buffer, template: PageTemplate, slots: 'changed' | 'all'): Float64Array | undefined {
  const { text, starts, ends, indexes, hasChanged } = template;
  const values = template.values.slice();
  const { length } = page;
  let offset = 0;
  let from = 0;
  for (let slot = 0; slot < starts.length; slot += 1) {
    if (slots === 'changed' && hasChanged[slot] === 0) continue;
    const to = starts[slot] ?? 0;
    const start = offset + to - from;
    if (start >= length || text.compare(page, offset, start, from, to) !== 0) return undefined;
    offset = findValueEnd(page, start);
    if (offset - start > maxValueLength) return undefined;
    from = ends[slot] ?? 0;
    if (hasChanged[slot] === 0 && text.compare(page, start, offset, to, from) !== 0) hasChanged[slot] = 1;
    const index = indexes[slot] ?? -1;
    if (index < 0) continue;
    const value = parseSeriesValue(page, start, offset);
    if (value === undefined) return undefined;
    values[index] = value;
  }
  return text.compare(page, offset, length, from) === 0 ? values : undefined;
}

/** A value is too short for a call of `indexOf` to pay off. */
function findValueEnd(page: Buffer, start: number): number {
  const { length } = page;
  let end = start;
  while (end < length && page[end] !== newline) end += 1;
  return end;
}
