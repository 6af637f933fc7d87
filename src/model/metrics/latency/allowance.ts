import type { Levels } from '../registry/entry.ts';
import { findBound, getShareAbove, predictShareAbove, type Tally, ticksPerSecond } from './tally.ts';

/** What a member's latency is compared with: its own past, the other voters, or a duration that always hurts. */
export type Comparison = 'usual' | 'peers' | 'limit';

/** How many operations can take longer than a bound before that is a problem. */
export type Allowance = {
  readonly comparison: Comparison;
  readonly share: number;
  /** Two stalls are enough, because they have already done harm. */
  readonly isHarmful?: boolean;
};

/** `usual` is the member's own past. Returns undefined if the bound at `index` is not beyond the warning threshold. */
export type AllowanceLookup = (usual: Tally, period: Tally, index: number) => Allowance | undefined;

/** A change of load doubles latency easily, and that is only one bucket of etcd's histograms. */
export const usualFactor = 2;
export const peerFactor = 4;

/** The thresholds apply to the p99. */
export const tailShare = 0.01;

/** No disk is only modest if this share of its operations takes this many times as long as etcd's guideline. */
const bulkLimit = { share: 0.2, factor: 5 };

/** etcd's default election timeout. */
const stallSeconds = 1;

type Surroundings = {
  /** The normal operations of each other voter. */
  readonly listPeers: () => readonly Tally[];
  /** The member has recently seen an election or a failed proposal. */
  readonly hasHarm: boolean;
};

/** The strictest comparison decides, so a member's past never excuses what its peers or the limits rule out. */
export function allowDurations(levels: Levels, { listPeers, hasHarm }: Surroundings): AllowanceLookup {
  const { warning = 0, critical = Number.POSITIVE_INFINITY } = levels;
  const peerShares: number[] = [];
  return (usual, period, index) => {
    const bound = period.bounds[index] ?? 0;
    // If the threshold is inside a bucket, only the mean shows on which side the operations are.
    if (bound < warning && (index < findBound(period, warning) || period.sum <= warning * period.total))
      return undefined;
    if (hasHarm && bound >= stallSeconds) return { comparison: 'limit', share: 1e-6, isHarmful: true };
    const own = predictShareAbove(usual, bound / usualFactor);
    const peers = peerShares[index] ?? predictPeerShare(listPeers(), bound / peerFactor);
    peerShares[index] = peers;
    let limit = bound >= bulkLimit.factor * warning ? bulkLimit.share : 1;
    // A p99 that has always been critical needs less new evidence.
    if (bound >= critical) limit = getShareAbove(usual, index) > tailShare ? tailShare / 10 : tailShare;
    if (own <= Math.min(peers, limit)) return { comparison: 'usual', share: own };
    return peers <= limit ? { comparison: 'peers', share: peers } : { comparison: 'limit', share: limit };
  };
}

/** Most peers must be faster. Otherwise the first new disk in a cluster would make all the others slow. */
function predictPeerShare(peers: readonly Tally[], seconds: number): number {
  const shares = peers.map((peer) => predictShareAbove(peer, seconds)).sort((a, b) => a - b);
  return Math.max(tailShare, shares[shares.length >> 1] ?? 1);
}

/** A shorter past can consist mostly of the current fault. */
export const establishedSeconds = 600;

/**
 * The slow events per second that are normal for a member. `diskDelays` is the usual rate of disk operations that are
 * long enough to cause some. It also predicts the late heartbeats of a member that has never been the leader.
 */
export function predictEventRate(usual: Tally, diskDelays: number): number {
  const isCredible = diskDelays > 0 || usual.seconds >= establishedSeconds;
  return (isCredible ? getShareAbove(usual, 0) * ticksPerSecond : 0) + diskDelays;
}

export const allowEvents =
  (diskDelays: number): AllowanceLookup =>
  (usual) => ({
    comparison: 'usual',
    share: (usualFactor * predictEventRate(usual, diskDelays) + 1 / establishedSeconds) / ticksPerSecond,
  });
