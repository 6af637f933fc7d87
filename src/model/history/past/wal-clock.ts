import { median, sumBy } from '../../../util/math.ts';
import type { WalEvent, WalPast, WalTick } from '../../sample/past-sample.ts';

/** In wall ms. */
export type WallSpan = { readonly from: number; readonly to: number };

export const measureOverlapMs = (a: WallSpan, b: WallSpan): number => Math.min(a.to, b.to) - Math.max(a.from, b.from);

/** Derives gaps, event times and write rates from the timestamps in a WAL. */
export type WalClock = {
  /** The periods in which steady writes stopped. Without writes before it, a pause is only an idle cluster. */
  readonly gaps: readonly WallSpan[];
  /** Returns undefined if the timestamps around the entry are too far apart. */
  dateEvent(event: WalEvent): number | undefined;
  /** Whether entries were committed throughout the period. */
  hasWritesThrough(span: WallSpan): boolean;
  /** The mean rates per second in the part of the period that the WAL covers. */
  measureRates(span: WallSpan): { readonly writes: number; readonly bytes: number } | undefined;
};

/** A write that waited for a leader has a timestamp from before the wait, so the clock can be this far behind. */
export const walClockErrorMs = 10_000;

const tickMs = 1000;
/** Writes are steady if they left this many timestamps within this time. Kubernetes renews a lease every 2 seconds. */
const steady = { ticks: 4, ms: 30_000 };
const minGapMs = 4000;
const maxErrorMs = 15_000;

/** The time from one tick to the next. */
type Step = WallSpan & {
  readonly writes: number;
  readonly bytes: number;
  readonly isGap: boolean;
  readonly isHole: boolean;
  readonly isUndated: boolean;
};

export function createWalClock({ ticks, events }: WalPast, until: number): WalClock {
  const holes = new Set(events.flatMap(({ kind, at }) => (kind === 'hole' ? at : [])));
  const undated = new Set(events.flatMap(({ kind, at }) => (kind === 'undated' ? at : [])));
  const steps = ticks.map(([from, writes, bytes], index): Step => {
    const to = Math.max(from + 1, ticks[index + 1]?.[0] ?? until);
    const isHole = holes.has(from);
    const isUndated = isHole || undated.has(from);
    const isGap =
      !isUndated && to - from >= minGapMs && isInterruption(ticks.slice(Math.max(0, index - 30), index + 1), to);
    return { from, to, writes, bytes, isGap, isHole, isUndated };
  });
  const listWithin = (span: WallSpan) => steps.filter((step) => measureOverlapMs(step, span) > 0);
  return {
    gaps: steps.filter(({ isGap }) => isGap).map(({ from, to }) => ({ from: from + tickMs, to })),
    dateEvent({ at }) {
      const step = steps.findLast(({ from }) => from <= at);
      if (step === undefined || step.isUndated) return undefined;
      // The entry that ends an interruption comes right before the writes that follow it.
      return step.isGap || step.to - step.from <= maxErrorMs ? step.to : undefined;
    },
    hasWritesThrough(span) {
      const within = listWithin(span);
      const isShort = (step: Step) =>
        step.isHole || (!step.isUndated && measureOverlapMs(step, span) < (span.to - span.from) / 2);
      return (within[0]?.from ?? Infinity) <= span.from && within.every(isShort);
    },
    measureRates(span) {
      const known = listWithin(span).filter(({ isUndated }) => !isUndated);
      const seconds = sumBy(known, (step) => measureOverlapMs(step, span)) / 1000;
      if (seconds === 0) return undefined;
      const getShare = ({ from, to, isGap }: Step) => {
        const active = { from, to: isGap ? from + tickMs : to };
        return Math.max(0, measureOverlapMs(active, span)) / (active.to - active.from);
      };
      return {
        writes: sumBy(known, (step) => step.writes * getShare(step)) / seconds,
        bytes: sumBy(known, (step) => step.bytes * getShare(step)) / seconds,
      };
    },
  };
}

/** Whether the last of these ticks, which lasts until `to`, is much longer and quieter than the ones before it. */
function isInterruption(ticks: readonly WalTick[], to: number): boolean {
  const [from = to, writes = 0] = ticks.at(-1) ?? [];
  const before = ticks.slice(0, -1).filter(([at]) => at >= from - steady.ms);
  if (before.length < steady.ticks) return false;
  const usualMs = median(before.map(([at], index) => (before[index + 1]?.[0] ?? from) - at));
  const usualPerMs = sumBy(before, ([, count]) => count) / (from - (before[0]?.[0] ?? from));
  return to - from > 2.5 * usualMs && writes <= Math.max(2, (usualPerMs * (to - from)) / 2);
}
