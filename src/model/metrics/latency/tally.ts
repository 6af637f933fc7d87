import type { BucketIncrease } from '../../history/increase.ts';
import { computeQuantile } from '../quantile.ts';

/** The operations of a period, by duration. Tallies can be added if they have the same bounds. */
export type Tally = {
  readonly seconds: number;
  readonly total: number;
  /** The sum of all durations. */
  readonly sum: number;
  readonly bounds: readonly number[];
  /** How many operations took longer than each bound. */
  readonly countsAbove: readonly number[];
};

export function tallyHistogram({ bounds, counts }: BucketIncrease, sum: number, seconds: number): Tally {
  const countsAbove = [...counts];
  let total = 0;
  for (let index = counts.length - 1; index >= 0; index -= 1) {
    countsAbove[index] = total;
    total += counts[index] ?? 0;
  }
  return { seconds, total, sum, bounds, countsAbove };
}

/** A counter of slow events has no total, so each microsecond counts as an operation that can be slow. */
export const trialsPerSecond = 1e6;
const counterBounds = [Number.POSITIVE_INFINITY];

export function tallyCounter(events: number, seconds: number): Tally {
  return { seconds, total: seconds * trialsPerSecond, sum: 0, bounds: counterBounds, countsAbove: [events] };
}

export function addTally(tally: Tally, other: Tally, sign: 1 | -1 = 1): Tally {
  return {
    seconds: tally.seconds + sign * other.seconds,
    total: tally.total + sign * other.total,
    sum: tally.sum + sign * other.sum,
    bounds: tally.bounds,
    // Most intervals have no operation above the lowest bound, and then none above the others.
    countsAbove: other.countsAbove[0]
      ? tally.countsAbove.map((count, index) => count + sign * (other.countsAbove[index] ?? 0))
      : tally.countsAbove,
  };
}

export const subtractTally = (tally: Tally, part: Tally): Tally => addTally(tally, part, -1);

export const clearTally = (tally: Tally): Tally => subtractTally(tally, tally);

export const getShareAbove = ({ countsAbove, total }: Tally, index: number): number =>
  total > 0 ? (countsAbove[index] ?? 0) / total : 0;

/** Returns the index of the highest bound up to `seconds`, or -1. */
export function findBound({ bounds }: Tally, seconds: number): number {
  let index = -1;
  while ((bounds[index + 1] ?? Number.NaN) <= seconds) index += 1;
  return index;
}

export function getTallyQuantile({ bounds, countsAbove, total }: Tally, q: number): number | undefined {
  const counts = countsAbove.map((count, index) => (countsAbove[index - 1] ?? total) - count);
  return computeQuantile({ bounds, counts }, q)?.value;
}

/** A tally can lack a whole burst of this many slow operations by chance. */
export const burstOperations = 6;

/** The thresholds apply to the p99. */
export const tailShare = 0.01;

/** How far chance can move a count of slow operations. */
export const getCountError = (count: number): number => Math.sqrt(burstOperations * count) + burstOperations;

/**
 * A high estimate of the share of operations that take longer than `seconds`, so that a short baseline proves little.
 * Beyond the slowest operation, it halves with each doubling of the duration.
 */
export function predictShareAbove(tally: Tally, seconds: number): number {
  const { bounds, countsAbove, total } = tally;
  const count = countsAbove[findBound(tally, seconds)];
  if (count === undefined || total <= 0) return 1;
  const unseen =
    count > 0 || bounds.length === 1 ? 1 : Math.min(1, (bounds[countsAbove.indexOf(0)] ?? seconds) / seconds);
  return Math.min(1, (count + Math.sqrt(burstOperations * count) + burstOperations * unseen) / (total + 1));
}

/**
 * How strongly one operation of a period with this `share` of slow ones argues against an `expected` share (their
 * Kullback-Leibler divergence). For n independent operations, chance explains it with a probability below exp(-n * x).
 * It is negative if the share is lower than expected.
 */
export function measureSurprise(share: number, expected: number): number {
  const term = (a: number, b: number) => (a > 0 ? a * Math.log(a / Math.max(b, 1e-15)) : 0);
  return Math.sign(share - expected) * (term(share, expected) + term(1 - share, 1 - expected));
}
