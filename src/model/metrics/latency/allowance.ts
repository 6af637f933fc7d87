import { farFactor, isAboveThreshold, type Limit } from './limits.ts';
import { findBound, getShareAbove, predictShareAbove, type Tally, trialsPerSecond } from './tally.ts';

// Whether a latency has changed: how many slow operations the member's own past allows.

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

/** etcd's default election timeout. */
const stallSeconds = 1;
/** Ordinary disks stall for that long less than once in 20,000 operations. */
const minStalls = 3;

/**
 * The allowance never exceeds the `limit`. `hasHarm` means that the member has recently seen an election, a failed
 * proposal or a slow period.
 */
export const allowDurations =
  (warning: number, limit: Limit, hasHarm: boolean): AllowanceLookup =>
  (usual, period, index) => {
    if (!isAboveThreshold(period, index, warning)) return undefined;
    const bound = period.bounds[index] ?? 0;
    if (bound >= stallSeconds && (hasHarm || (period.countsAbove[index] ?? 0) >= minStalls))
      return { share: 1e-6, isHarmful: true };
    const share = Math.min(limit(bound, usual), predictShareAbove(usual, bound / usualFactor));
    const isUnprecedented = isFastDisk(usual, warning) && usual.countsAbove[findBound(usual, bound / farFactor)] === 0;
    return { share, excludesBurst: isUnprecedented };
  };

/** Whether nine of ten operations take less than a quarter of the warning threshold. */
function isFastDisk(tally: Tally, warning: number): boolean {
  const count = tally.countsAbove[findBound(tally, warning / farFactor)];
  return count !== undefined && count + 1 <= tally.total / 10;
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
