import type { Moment } from '../../history/moment.ts';
import { shiftTimes } from '../../history/store/elapsed-time.ts';

/** An interval in wall-clock ms, from the first sample that meets a condition to the first that does not. */
export type TimeSpan = {
  readonly at: number;
  readonly endedAt: number;
  /** The start or end was not observed, so the duration is a lower bound. */
  readonly isPartial: boolean;
};

export type SpanSummary = {
  readonly count: number;
  readonly seconds: number;
  /** The longest spans, in descending order. */
  readonly longest: readonly TimeSpan[];
  /** The condition was still true at the last sample. */
  readonly isOngoing: boolean;
};

export const noSpans: SpanSummary = { count: 0, seconds: 0, longest: [], isOngoing: false };

export const getSpanSeconds = ({ at, endedAt }: TimeSpan): number => (endedAt - at) / 1000;

const maxSpans = 50;

export const withSpan = (spans: SpanSummary, span: TimeSpan): SpanSummary => ({
  ...spans,
  count: spans.count + 1,
  seconds: spans.seconds + getSpanSeconds(span),
  longest: [...spans.longest, span].sort((a, b) => getSpanSeconds(b) - getSpanSeconds(a)).slice(0, maxSpans),
});

export const shiftSpans = (spans: SpanSummary, ms: number): SpanSummary => ({
  ...spans,
  longest: spans.longest.map((span) => shiftTimes(span, ms)),
});

export type SpanTracker = {
  /** Returns the span that this sample ended, and the one that it began or continued. */
  add(moment: Moment, isActive: boolean | undefined): Readonly<Record<'ended' | 'open', TimeSpan | undefined>>;
  result(): SpanSummary;
};

/** Tracks a condition over time. An unknown value or a gap in the samples ends the current span. */
export function createSpanTracker(): SpanTracker {
  let summary = noSpans;
  let open: TimeSpan | undefined;
  let wasActive: boolean | undefined;
  let shiftMs = 0;
  return {
    add({ at, previous, clockShiftMs }, isActive) {
      if (clockShiftMs !== shiftMs) {
        summary = shiftSpans(summary, clockShiftMs - shiftMs);
        open &&= shiftTimes(open, clockShiftMs - shiftMs);
        shiftMs = clockShiftMs;
      }
      let ended: TimeSpan | undefined;
      if (open && (!previous || !isActive)) {
        ended = previous && isActive === false ? { ...open, endedAt: at } : { ...open, isPartial: true };
        summary = withSpan(summary, ended);
        open = undefined;
      }
      if (isActive) open = { at, isPartial: !previous || wasActive === undefined, ...open, endedAt: at };
      wasActive = isActive;
      return { ended, open };
    },
    result: () => (open ? { ...withSpan(summary, { ...open, isPartial: true }), isOngoing: true } : summary),
  };
}
