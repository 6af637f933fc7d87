import * as z from 'zod';
import { largestValue } from '../../model/sample/metric-set.ts';
import { shorten, shortenAll } from '../../text/shorten.ts';

// zod generates its parsers at run time by default. The executable has no JIT, and would interpret them.
z.config({ jitless: true });

/** A schema for each field of a type of the model, no more and no less: a field that is forgotten here does not compile. */
export type FieldsOf<T> = Readonly<Record<keyof T, z.ZodType>>;

export const text = z.string().overwrite(shorten);
export const texts = z.array(z.string()).overwrite(shortenAll);
/** Every number has bounds: with a clock that is far off, a loop over time would never end. Times are ms that a Date can hold. */
export const time = z.number().min(-8.64e15).max(8.64e15);
export const seconds = z.number().min(-8.64e12).max(8.64e12);
export const value = z.number().min(-largestValue).max(largestValue);
export const counter = z
  .string()
  .regex(/^-?\d{1,20}$/)
  .transform(BigInt);
export const bytes = z.number().min(0).max(Number.MAX_SAFE_INTEGER);

const eachValue = z.array(value.nullable());

/** These are most of a recording, so a plain loop checks them. The schema runs only to describe an error. */
export const seriesValues = z.custom<readonly (number | null)[]>().transform((values, { issues }) => {
  const numbers = toNumbers(values);
  if (numbers === undefined) issues.push(...((eachValue.safeParse(values).error?.issues ?? []) as typeof issues));
  return numbers ?? z.NEVER;
});

function toNumbers(values: unknown): Float64Array | undefined {
  if (!Array.isArray(values)) return undefined;
  const numbers = new Float64Array(values.length);
  for (let at = 0; at < values.length; at += 1) {
    const one: unknown = values[at];
    if (one === null) numbers[at] = Number.NaN;
    else if (typeof one === 'number' && Math.abs(one) <= largestValue) numbers[at] = one;
    else return undefined;
  }
  return numbers;
}
