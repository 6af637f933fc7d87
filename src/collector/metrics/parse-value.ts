import { largestValue } from '../../model/sample/metric-set.ts';
import { textBetween } from './find-series.ts';

/**
 * Parses the value of a series. It is NaN if it is not finite, and undefined if it is not a number. A timestamp or an
 * exemplar after it is ignored.
 */
export function parseValue(page: Buffer, start: number, end: number): number | undefined {
  const count = parseCount(page, start, end);
  if (count !== undefined) return count;
  const match = number.exec(textBetween(page, start, end));
  if (match === null) return undefined;
  const value = Number(match[1]);
  return Math.abs(value) <= largestValue ? value : Number.NaN;
}

/** A number with this many digits is exact. */
const maxDigits = 15;

/** Most values have only digits, and are parsed without creating a string. */
function parseCount(page: Buffer, start: number, end: number): number | undefined {
  if (end <= start || end - start > maxDigits) return undefined;
  let count = 0;
  for (let at = start; at < end; at += 1) {
    const digit = (page[at] ?? 0) - 48;
    if (digit < 0 || digit > 9) return undefined;
    count = count * 10 + digit;
  }
  return count;
}

const number =
  /^([+-]?(?:\d+(?:\.\d*)?(?:[eE][+-]?\d+)?|\.\d+(?:[eE][+-]?\d+)?|Inf(?:inity)?|NaN))(?:[ \t]+-?\d+(?:\.\d+)?)?(?:[ \t]+#.*|[ \t]*)$/i;
