import * as z from 'zod';
import { shorten, shortenAll } from '../../../util/shorten.ts';
import { maxDateMs } from '../../../util/time.ts';
import { maxMetricValue } from '../metric-set.ts';

// zod generates its parsers at run time by default. The executable has no JIT, and would interpret them.
z.config({ jitless: true });

export const zText = z.string().overwrite(shorten);
export const zTexts = z.array(z.string()).overwrite(shortenAll);
/** Milliseconds within the range of a Date. Every number is bounded, or a loop over time might never end. */
export const zTime = z.number().min(-maxDateMs).max(maxDateMs);
export const zSeconds = z.number().min(-8.64e12).max(8.64e12);
export const zNumber = z.number().min(-maxMetricValue).max(maxMetricValue);
export const zBigInt = z
  .string()
  .regex(/^-?\d{1,20}$/)
  .transform(BigInt);
export const zUnsigned = z.number().min(0).max(Number.MAX_SAFE_INTEGER);
export const zShapeId = z.int().min(0).max(1e6);

const eachValue = z.array(zNumber.nullable());

/** These are most of a recording, so a plain loop checks them. The schema runs only to describe an error. */
export const zSeriesValues = z.custom<readonly (number | null)[]>().transform((values, { issues }) => {
  const numbers = toNumbers(values);
  if (numbers === undefined) issues.push(...((eachValue.safeParse(values).error?.issues ?? []) as typeof issues));
  return numbers ?? z.NEVER;
});

function toNumbers(values: unknown): Float64Array | undefined {
  if (!Array.isArray(values)) return undefined;
  const numbers = new Float64Array(values.length);
  for (let index = 0; index < values.length; index += 1) {
    const item: unknown = values[index];
    if (item === null) numbers[index] = Number.NaN;
    else if (typeof item === 'number' && Math.abs(item) <= maxMetricValue) numbers[index] = item;
    else return undefined;
  }
  return numbers;
}
