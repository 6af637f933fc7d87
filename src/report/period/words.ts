import { clockTime, dayTime } from '../../model/basics/clock.ts';
import { formatDuration } from '../../model/basics/format.ts';
import type { Period } from '../../model/summary/period/period.ts';
import { type Span, type Spans, secondsOf } from '../../model/summary/period/spans.ts';

/** For example, "2026-12-22". */
export const dayOf = (at: number): string => dayTime(at).slice(0, 10);

/** Includes the month and day unless the whole period is within that day. */
export function timeIn({ from, to }: Period, at: number): string {
  const day = dayOf(at);
  return day === dayOf(from) && day === dayOf(to) ? clockTime(at) : `${day.slice(5)} ${clockTime(at)}`;
}

const formatLength = (seconds: number, isLowerBound: boolean): string =>
  isLowerBound ? `at least ${seconds === 0 ? 'one sample' : formatDuration(seconds)}` : formatDuration(seconds);

/** For example, "50s" or "at least 50s". */
export const lengthOf = (span: Span): string => formatLength(secondsOf(span), span.isCut);

const isPartial = ({ isCut }: Span): boolean => isCut;

export const totalOf = ({ seconds, longest }: Spans): string => formatLength(seconds, longest.some(isPartial));

const maxListedSpans = 6;

/** Lists the longest spans chronologically, as in "50s from 06:46:10, 4s from 07:26:00 and 3 more". */
export function listOf(period: Period, { longest, count }: Spans): string {
  const listed = longest.slice(0, maxListedSpans).sort((a, b) => a.at - b.at);
  const texts = listed.map((span) =>
    span.endedAt < span.at
      ? `the clock was set back from ${timeIn(period, span.at)} to ${timeIn(period, span.endedAt)}`
      : `${lengthOf(span)} from ${timeIn(period, span.at)}`,
  );
  return `${texts.join(', ')}${count > maxListedSpans ? ` and ${count - maxListedSpans} more` : ''}`;
}
