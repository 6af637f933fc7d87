import type { Levels } from '../registry/entry.ts';
import {
  burstOperations,
  findBound,
  getShareAbove,
  measureSurprise,
  predictShareAbove,
  type Tally,
  trialsPerSecond,
} from './tally.ts';

/** How many operations can take longer than a bound before that is a problem. */
export type Allowance = {
  readonly share: number;
  /** The baseline rules out that more of them are one of the disk's ordinary bursts. */
  readonly excludesBurst?: boolean;
  /** Two stalls are enough, because such stalls are known to hurt. */
  readonly isHarmful?: boolean;
};

/** `usual` is the member's baseline. Returns undefined if the bound at `index` is not beyond the warning threshold. */
export type AllowanceLookup = (usual: Tally, period: Tally, index: number) => Allowance | undefined;

/** A change of load doubles latency easily, and that is only one bucket of etcd's histograms. */
export const usualFactor = 2;
export const peerFactor = 4;

/** The thresholds apply to the p99. */
export const tailShare = 0.01;

/** A single peer counts only if it is this much faster, because the first new disk does not make the others slow. */
const singlePeerFactor = 16;

/** However usual it is, at most this share can take `factor` times as long as the warning threshold, or `seconds`. */
const bulkLimit = { share: 0.2, factor: 5, seconds: 0.1 };

/** etcd's default election timeout. */
const stallSeconds = 1;
/** Ordinary disks stall for that long less than once in 20,000 operations. */
const minStalls = 3;

type AllowanceContext = {
  /** The normal operations of each other voter. */
  readonly listPeers: () => readonly Tally[];
  /** The member has recently seen an election, a failed proposal or a slow period. */
  readonly hasHarm: boolean;
  readonly recent: Tally;
};

/** The strictest comparison decides, so a member's baseline never excuses what its peers or the limits rule out. */
export function allowDurations(levels: Levels, { listPeers, hasHarm, recent }: AllowanceContext): AllowanceLookup {
  const { warning = 0 } = levels;
  const peerLimits: number[] = [];
  return (usual, period, index) => {
    const bound = period.bounds[index] ?? 0;
    // If the threshold is inside a bucket, only the mean shows on which side the operations are.
    if (bound < warning && (index < findBound(period, warning) || period.sum <= warning * period.total))
      return undefined;
    const hasStalls = bound >= stallSeconds && (hasHarm || (period.above[index] ?? 0) >= minStalls);
    if (hasStalls || isPersistentBreach(usual, recent, index, levels)) return { share: 1e-6, isHarmful: true };
    const peerLimit = peerLimits[index] ?? getPeerLimit(listPeers(), bound);
    peerLimits[index] = peerLimit;
    // A tail that does not usually reach the p99 is tolerated, even if the peers have none.
    const floor = getShareAbove(usual, index) > tailShare ? 0 : tailShare;
    const limit = Math.min(getFixedLimit(bound, levels), Math.max(floor, peerLimit));
    const isUnprecedented = isFastDisk(usual, warning) && usual.above[findBound(usual, bound / peerFactor)] === 0;
    const isChronic =
      (usual.total / burstOperations) * measureSurprise(getShareAbove(usual, index), limit) >= minChronicEvidence;
    const share = Math.min(limit, predictShareAbove(usual, bound / usualFactor));
    return { share, excludesBurst: isUnprecedented || isChronic };
  };
}

const minChronicEvidence = 12;

/** Whether nine of ten operations take less than a quarter of the warning threshold. */
function isFastDisk(tally: Tally, warning: number): boolean {
  const count = tally.above[findBound(tally, warning / 4)];
  return count !== undefined && count + 1 <= tally.total / 10;
}

function getFixedLimit(bound: number, { warning = 0, critical = Number.POSITIVE_INFINITY }: Levels): number {
  if (bound >= critical) return tailShare;
  const { share, factor, seconds } = bulkLimit;
  return bound >= Math.min(factor * warning, seconds) ? Math.min(share, warning / bound) : 1;
}

/** Whether the baseline is at twice a fixed limit, by share or by duration, and recent operations are similar. */
function isPersistentBreach(usual: Tally, recent: Tally, index: number, levels: Levels): boolean {
  const bound = usual.bounds[index] ?? 0;
  const share = getShareAbove(usual, index);
  if ((usual.above[index] ?? 0) < minHarmfulOperations || getShareAbove(recent, index) < share / 3) return false;
  return share > Math.min(2 * getFixedLimit(bound, levels), getFixedLimit(bound / 2, levels));
}

/** Whether so many operations are far too slow that the tally describes a fault, and not a modest disk. */
export const exceedsBulkLimit = (tally: Tally, warning: number): boolean =>
  tally.bounds.some(
    (bound, index) => bound >= bulkLimit.factor * warning && getShareAbove(tally, index) > bulkLimit.share,
  );

/** Fewer can be a single burst. */
const minHarmfulOperations = 20;

/** A member is compared with most of its peers in full, and with the fastest one by its median. */
function getPeerLimit(peers: readonly Tally[], bound: number): number {
  const predict = (factor: number) =>
    peers.map((peer) => predictShareAbove(peer, bound / factor)).sort((a, b) => a - b);
  const most = predict(peerFactor)[peers.length >> 1] ?? 1;
  const [fastest = 1] = predict(singlePeerFactor);
  return Math.min(most, Math.max(0.5, fastest));
}

/** A shorter baseline can consist mostly of the current fault. */
export const establishedSeconds = 600;

/**
 * The slow events per second that are normal for a member. `diskDelays` is the usual rate of disk operations that are
 * long enough to cause some. It also predicts the late heartbeats of a member that has never been the leader.
 */
function predictEventRate(usual: Tally, diskDelays: number): number {
  const isCredible = diskDelays > 0 || usual.seconds >= establishedSeconds;
  return (isCredible ? getShareAbove(usual, 0) * trialsPerSecond : 0) + diskDelays;
}

export const allowEvents =
  (diskDelays: number): AllowanceLookup =>
  (usual) => ({
    share: (usualFactor * predictEventRate(usual, diskDelays) + 1 / establishedSeconds) / trialsPerSecond,
  });
