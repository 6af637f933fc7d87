import { getCountError, getTallyQuantile, predictShareAbove, type Tally, tailShare } from './tally.ts';

// Estimates for the judgment of a disk. The p99 of a few dozen operations is their maximum, which says little about it.

/** A lower confidence bound for the p99. It approaches the plain p99 as the number of operations grows. */
export function estimateP99(tally: Tally): number | undefined {
  const count = tailShare * tally.total;
  return getTallyQuantile(tally, Math.max(0.5, 1 - (count + Math.sqrt(2 * count)) / tally.total));
}

/** Removes the slow operations from `past` that the `watched` ones rule out. */
export function capByWatched(past: Tally, watched: Tally): Tally {
  if (watched.total <= 0) return past;
  const cap = (bound: number) => past.total * predictShareAbove(watched, bound);
  return {
    ...past,
    countsAbove: past.countsAbove.map((count, index) => count && Math.min(count, cap(past.bounds[index] ?? 0))),
  };
}

/** The usual p99, adjusted only where the recent operations differ by more than chance. */
export function estimateCurrentP99(usual: Tally, recent: Tally): number | undefined {
  if (usual.total <= 0 || recent.total <= 0) return estimateP99(recent);
  const capped = capByWatched(usual, recent);
  const countsAbove = capped.countsAbove.map((count, index) => {
    const seen = recent.countsAbove[index] ?? 0;
    return Math.max(count, ((seen - getCountError(seen)) / recent.total) * usual.total);
  });
  // The past can have a fault that a short run has too few operations to rule out.
  const slowest = recent.bounds[recent.countsAbove.indexOf(0)] ?? Number.POSITIVE_INFINITY;
  return Math.min(estimateP99({ ...capped, countsAbove }) ?? 0, 2 * slowest);
}
