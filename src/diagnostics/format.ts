import { formatIsoTime } from '../util/time.ts';

/** Formats a table cell, with a dash for an unknown value. */
export const orDash = (value: number | undefined, format: (value: number) => string): string =>
  value === undefined ? '-' : format(value);

export const toIsoOrNull = (at: number | undefined): string | null => (at === undefined ? null : formatIsoTime(at));
