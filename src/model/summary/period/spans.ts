import type { Moment } from '../../history/moment.ts';

/** An interval in wall-clock ms, from the first sample that meets a condition to the first that does not. */
export type Span = {
  readonly at: number;
  readonly endedAt: number;
  /** The start or end was not observed, so the duration is a lower bound. */
  readonly isCut: boolean;
};

export type Spans = {
  readonly count: number;
  readonly seconds: number;
  /** The longest spans, in descending order. */
  readonly longest: readonly Span[];
  /** The condition was still true at the last sample. */
  readonly goesOn: boolean;
};

export const noSpans: Spans = { count: 0, seconds: 0, longest: [], goesOn: false };

export const secondsOf = ({ at, endedAt }: Span): number => Math.max(0, endedAt - at) / 1000;

const maxSpans = 50;

export const withSpan = (spans: Spans, span: Span): Spans => ({
  ...spans,
  count: spans.count + 1,
  seconds: spans.seconds + secondsOf(span),
  longest: [...spans.longest, span].sort((a, b) => secondsOf(b) - secondsOf(a)).slice(0, maxSpans),
});

type SpanTracker = { add(moment: Moment, isActive: boolean | undefined): void; result(): Spans };

/** Tracks a condition over time. An unknown value or a gap in the samples ends the current span. */
export function createSpans(): SpanTracker {
  let ended = noSpans;
  let open: Span | undefined;
  let wasActive: boolean | undefined;
  return {
    add({ at, before }, isActive) {
      if (open && (!before || !isActive)) {
        ended = withSpan(ended, before && isActive === false ? { ...open, endedAt: at } : { ...open, isCut: true });
        open = undefined;
      }
      if (isActive) open = { at, isCut: !before || wasActive === undefined, ...open, endedAt: at };
      wasActive = isActive;
    },
    result: () => (open ? { ...withSpan(ended, { ...open, isCut: true }), goesOn: true } : ended),
  };
}
