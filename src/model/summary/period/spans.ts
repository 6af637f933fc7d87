import type { Moment } from '../../history/moment.ts';

/** A time in which something was so, in wall ms: from the first sample with it to the first without. */
export type Span = {
  readonly at: number;
  readonly endedAt: number;
  /** Its beginning or its end was not seen: it lasted at least this long. */
  readonly isCut: boolean;
};

/** All times in which something was so. */
export type Spans = {
  readonly count: number;
  readonly seconds: number;
  /** The longest of them, longest first. */
  readonly longest: readonly Span[];
  /** Whether it was so at the last sample. */
  readonly goesOn: boolean;
};

export const noSpans: Spans = { count: 0, seconds: 0, longest: [], goesOn: false };

export const secondsOf = ({ at, endedAt }: Span): number => Math.max(0, endedAt - at) / 1000;

const mostKept = 50;

export const withSpan = (spans: Spans, span: Span): Spans => ({
  ...spans,
  count: spans.count + 1,
  seconds: spans.seconds + secondsOf(span),
  longest: [...spans.longest, span].sort((a, b) => secondsOf(b) - secondsOf(a)).slice(0, mostKept),
});

type SpanCounter = { add(moment: Moment, isSo: boolean | undefined): void; result(): Spans };

/** Is told at each moment whether something is so, or undefined where that is not known. No span reaches over that, or over a gap. */
export function createSpans(): SpanCounter {
  let ended = noSpans;
  let open: Span | undefined;
  let was: boolean | undefined;
  return {
    add({ at, before }, isSo) {
      if (open && (!before || !isSo)) {
        ended = withSpan(ended, before && isSo === false ? { ...open, endedAt: at } : { ...open, isCut: true });
        open = undefined;
      }
      if (isSo) open = { at, isCut: !before || was === undefined, ...open, endedAt: at };
      was = isSo;
    },
    result: () => (open ? { ...withSpan(ended, { ...open, isCut: true }), goesOn: true } : ended),
  };
}
