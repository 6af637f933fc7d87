import * as z from 'zod';
import { errorMessage } from '../../text/errors.ts';
import { seconds } from './parsers.ts';

/** Seconds as the flags take them: 5, 0.5 or 1m. */
export function secondsFrom(least: number): z.ZodType<number> {
  return z.unknown().transform((value, context) => {
    try {
      return seconds(least)('')(typeof value === 'object' ? 'this' : String(value));
    } catch (error) {
      context.addIssue({ code: 'custom', message: errorMessage(error) });
      return z.NEVER;
    }
  });
}
