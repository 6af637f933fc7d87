import type { Levels } from '../registry/entry.ts';
import {
  burstOperations,
  findBound,
  getShareAbove,
  measureSurprise,
  predictShareAbove,
  type Tally,
  tailShare,
} from './tally.ts';

// Absolute limits for disk latency. They apply whatever the member's baseline is.

/** Latencies that differ by this factor are far apart. It equals two buckets of etcd's histograms. */
export const farFactor = 4;

/** Returns the share of operations that can take longer than `bound` seconds. `own` is what the disk has shown. */
export type Limit = (bound: number, own: Tally) => number;

/** A tail far above the warning threshold can add at most that threshold to the mean. */
export const createFixedLimit =
  ({ warning = 0, critical = Number.POSITIVE_INFINITY }: Levels): Limit =>
  (bound) => {
    if (bound >= critical) return tailShare;
    return bound >= farFactor * warning ? warning / bound : 1;
  };

/**
 * Tightens the fixed limit by comparison with the other voters. The whole distribution is compared with most of them.
 * The median is also compared with the fastest one, because a write waits for a quorum, however fast the rest is.
 */
export function createLimit(levels: Levels, listPeers: () => readonly Tally[]): Limit {
  const fixed = createFixedLimit(levels);
  const peerLimits = new Map<number, number>();
  const compareWithPeers = (bound: number): number => {
    const shares = listPeers()
      .map((peer) => predictShareAbove(peer, bound / farFactor))
      .sort((a, b) => a - b);
    return Math.min(shares[shares.length >> 1] ?? 1, Math.max(0.5, shares[0] ?? 1));
  };
  return (bound, own) => {
    const ofPeers = peerLimits.getOrInsertComputed(bound, () => compareWithPeers(bound));
    // A tail that does not usually reach the p99 is tolerated, even if the peers have none.
    const floor = getShareAbove(own, findBound(own, bound)) > tailShare ? 0 : tailShare;
    return Math.min(fixed(bound, own), Math.max(floor, ofPeers));
  };
}

/** Whether the operations above the bound at `index` are also above the threshold, which can lie inside a bucket. */
export const isAboveThreshold = (tally: Tally, index: number, threshold: number): boolean =>
  (tally.bounds[index] ?? 0) >= threshold ||
  (index >= findBound(tally, threshold) && tally.sum > threshold * tally.total);

/** Returns the index of the highest bound at which a tally exceeds its limit by at least `surprise`, or -1. */
export const findExceededBound = (tally: Tally, limit: Limit, warning: number, surprise: number): number =>
  tally.bounds.findLastIndex((bound, index) => {
    const share = getShareAbove(tally, index);
    if (share <= tailShare || !isAboveThreshold(tally, index, warning)) return false;
    return (tally.total / burstOperations) * measureSurprise(share, limit(bound, tally)) > surprise;
  });

/** Fewer slow operations can be the tail of any disk. */
const minConfirmingOperations = 3;

/**
 * Whether the recent operations resemble a past that exceeds the bound at `index`, so that the excess is not over. The
 * tail itself is too rare to show in a few seconds, so they are compared at a lower bound.
 */
export function isExcessCurrent(past: Tally, recent: Tally, index: number, warning: number, isLikely: boolean) {
  const probe = Math.min(index, findBound(past, Math.max((past.bounds[index] ?? 0) / farFactor, 2 * warning)));
  const expected = getShareAbove(past, probe) / 2;
  if (isLikely) return predictShareAbove(recent, past.bounds[probe] ?? 0) >= expected;
  return (recent.countsAbove[probe] ?? 0) >= minConfirmingOperations && getShareAbove(recent, probe) >= expected;
}
