import type { Period } from '../../model/timeline/period/period.ts';
import { getSpanSeconds, type SpanSummary, type TimeSpan } from '../../model/timeline/period/spans.ts';
import { formatDuration } from '../../util/format.ts';
import { formatClock, formatDayTime } from '../../util/time.ts';

/** For example, "2026-12-22". */
export const formatIsoDay = (at: number): string => formatDayTime(at).slice(0, 10);

/** Includes the month and day unless the whole period is within that day. */
export function formatPeriodTime({ from, to }: Period, at: number): string {
  const day = formatIsoDay(at);
  return day === formatIsoDay(from) && day === formatIsoDay(to)
    ? formatClock(at)
    : `${day.slice(5)} ${formatClock(at)}`;
}

const formatLength = (seconds: number, isLowerBound: boolean): string =>
  isLowerBound ? `at least ${seconds === 0 ? 'one sample' : formatDuration(seconds)}` : formatDuration(seconds);

/** For example, "50s" or "at least 50s". */
export const formatSpanLength = (span: TimeSpan): string => formatLength(getSpanSeconds(span), span.isPartial);

const isPartial = ({ isPartial }: TimeSpan): boolean => isPartial;

export const formatSpanTotal = ({ seconds, longest }: SpanSummary): string =>
  formatLength(seconds, longest.some(isPartial));

const maxListedSpans = 6;

/** Lists the longest spans chronologically, as in "50s from 06:46:10, 4s from 07:26:00 and 3 more". */
export function formatSpanList(period: Period, { longest, count }: SpanSummary): string {
  const listed = longest.slice(0, maxListedSpans).sort((a, b) => a.at - b.at);
  const texts = listed.map((span) => `${formatSpanLength(span)} from ${formatPeriodTime(period, span.at)}`);
  return `${texts.join(', ')}${count > maxListedSpans ? ` and ${count - maxListedSpans} more` : ''}`;
}
