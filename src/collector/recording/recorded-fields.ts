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
