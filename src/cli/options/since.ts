import type { Since } from '../../diagnostics/diagnostic.ts';
import { UsageError } from '../../text/errors.ts';
import { type Parser, parseSeconds } from './parsers.ts';

const moment = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d)(:\d\d(?:\.\d{1,9})?)? ?(?:Z|UTC|([+-]\d\d):?(\d\d))?)?$/i;
/** Nobody asks for three years in seconds. */
const sinceEpoch = /^@?(\d{9,10}(?:\.\d+)?)$/;
const longestSeconds = 100 * 365 * 86_400;

/** A parser of how far back a log is read: `90`, `2h`, `7d`, a date, or a moment. Without a zone that is UTC, as the times that are printed. */
export const since: Parser<Since> = (from) => (text) => {
  const at = momentOf(text);
  if (at !== undefined) return { at };
  // journalctl has a minus before it.
  const seconds = parseSeconds(text.replace(/^-(?=.*[a-z]$)/, ''));
  if (seconds === undefined)
    throw new UsageError(from, `invalid time "${text}"`, 'use 2h, 7d, 2026-12-01 or 2026-12-01T14:02:11Z');
  if (seconds < 1) throw new UsageError(from, `${text} is too short`, 'use 1 or more');
  return { seconds: Math.min(seconds, longestSeconds) };
};

function momentOf(text: string): number | undefined {
  const epoch = sinceEpoch.exec(text)?.[1];
  if (epoch !== undefined) return Number(epoch) * 1000;
  const [, day, time = '00:00', seconds = ':00', hours, minutes] = moment.exec(text) ?? [];
  const at = Date.parse(`${day}T${time}${seconds.slice(0, 7)}${hours === undefined ? 'Z' : `${hours}:${minutes}`}`);
  // `Date.parse` takes the 30th of February.
  return day !== undefined && !Number.isNaN(at) && new Date(day).toISOString().startsWith(day) ? at : undefined;
}
