import type { Allowance, AllowanceLookup } from './allowance.ts';
import { addTally, clearTally, getShareAbove, measureSurprise, subtractTally, type Tally, tailShare } from './tally.ts';

// Finds where a slow period begins and ends. `intervals` are the tallies between a member's metrics pages, oldest
// first. Evidence is in the unit of `measureSurprise`, so 12 means a chance of less than 1 in 160,000.

const minEvidence = { onset: 12, separateBursts: 16, recovery: 8 };

/** What counts as an excess. A slow period continues on less than it needs to begin, so that it does not flap. */
type Minimum = { readonly evidence: number; readonly share: number };
const toBegin: Minimum = { evidence: 6, share: tailShare };
const toContinue: Minimum = { evidence: 2, share: tailShare / 4 };

/** Ordinary disks have bursts of slow operations, which can last this long. */
const maxBurstSeconds = 6;
/** Slow operations within this time count as one event. */
const eventSeconds = 2;
/** A slow period needs this many slow operations, or half of all operations and at least two. */
const minSlowOperations = 5;
/** Intermittent trouble is over after twice its longest pause, but at the latest after this time. */
const maxPauseSeconds = 20;

/** The operations of a period above the bound at `index`, which are more than their allowance. */
type Excess = Allowance & { readonly index: number; readonly count: number; readonly evidence: number };

/** `start` is the index of the first slow interval. Unless `isConfirmed`, it can still be a burst. */
export type Onset = Excess & { readonly start: number; readonly isConfirmed: boolean };

/**
 * Compares each period that ends now with all that came before it. `observed` is the sum of the baseline and the
 * intervals. `wasNormal` means that the member was seen without a problem before them.
 */
export function findOnset(
  intervals: readonly Tally[],
  observed: Tally,
  getAllowance: AllowanceLookup,
  wasNormal: boolean,
): Onset | undefined {
  const newest = intervals.at(-1);
  if (!newest?.countsAbove.some((count, index) => count > 0 && getAllowance(observed, newest, index))) return undefined;
  let period = clearTally(observed);
  let best: Onset | undefined;
  for (let start = intervals.length - 1; start >= 0; start -= 1) {
    period = addTally(period, intervals[start] ?? period);
    for (const excess of listExcesses(period, subtractTally(observed, period), getAllowance, toBegin)) {
      if (!newest.countsAbove[excess.index]) continue;
      const onset = {
        ...excess,
        start,
        isConfirmed: isBeyondChance(excess, period, intervals.slice(start), start === 0 && !wasNormal),
      };
      if (best === undefined || isStronger(onset, best)) best = onset;
    }
  }
  return best;
}

/**
 * Returns the index of the first interval that is normal again, or undefined while the slow period continues.
 * `earlierPause` is the time since the previous slow period, if that was recent.
 */
export function findRecovery(
  intervals: readonly Tally[],
  usual: Tally,
  getAllowance: AllowanceLookup,
  earlierPause: number,
): number | undefined {
  const list = (period: Tally) => listExcesses(period, usual, getAllowance, toContinue);
  const all = intervals.reduce((sum, interval) => addTally(sum, interval), clearTally(usual));
  const [worst] = list(all).sort((a, b) => b.evidence - a.evidence);
  if (worst === undefined) return intervals.length;
  let quiet = all;
  let pause = 0;
  let longestPause = earlierPause;
  for (const [position, interval] of intervals.slice(0, -1).entries()) {
    quiet = subtractTally(quiet, interval);
    if (interval.countsAbove[worst.index]) {
      longestPause = Math.max(longestPause, pause);
      pause = 0;
    } else pause += interval.seconds;
    if (quiet.seconds <= Math.min(maxPauseSeconds, 2 * longestPause)) break;
    const slowShare = (worst.count - (quiet.countsAbove[worst.index] ?? 0)) / (all.total - quiet.total + 1);
    const evidence = -quiet.total * measureSurprise(getShareAbove(quiet, worst.index), slowShare);
    if (evidence >= minEvidence.recovery && list(quiet).length === 0) return position + 1;
  }
  return undefined;
}

/** Whether a period has so few operations above a bound that no pause between bursts explains it. */
export const isClearlyFaster = (period: Tally, usual: Tally, index: number): boolean =>
  Math.min(period.total, period.seconds / eventSeconds) *
    -measureSurprise(getShareAbove(period, index), (usual.countsAbove[index] ?? 0) / (usual.total + 1)) >=
  minEvidence.onset;

function listExcesses(period: Tally, usual: Tally, getAllowance: AllowanceLookup, minimum: Minimum): Excess[] {
  const excesses: Excess[] = [];
  for (let index = 0; (period.countsAbove[index] ?? 0) > 0; index += 1) {
    const allowance = getAllowance(usual, period, index);
    const share = getShareAbove(period, index);
    if (allowance === undefined || share <= allowance.share) continue;
    // A shorter tail does not affect the p99. Counters have only one bound.
    if (share <= minimum.share && period.bounds.length > 1 && !allowance.isHarmful) continue;
    const evidence = period.total * measureSurprise(share, allowance.share);
    if (evidence >= minimum.evidence)
      excesses.push({ ...allowance, index, count: period.countsAbove[index] ?? 0, evidence });
  }
  return excesses;
}

const isStronger = (onset: Onset, other: Onset): boolean =>
  onset.isConfirmed === other.isConfirmed ? onset.evidence > other.evidence : onset.isConfirmed;

/** The operations of a burst are not independent. So the excess must outlast a burst, or come from too many of them. */
function isBeyondChance(excess: Excess, period: Tally, intervals: readonly Tally[], isFromStart: boolean): boolean {
  const { index, count, evidence, isHarmful } = excess;
  if (isHarmful) return count > 1;
  if (evidence < minEvidence.onset || count < Math.max(2, Math.min(minSlowOperations, period.total / 2))) return false;
  if (excess.excludesBurst) return true;
  let busySeconds = 0;
  let slowSeconds = 0;
  let events = 0;
  for (const interval of intervals) {
    const share = getShareAbove(interval, index);
    const slots = interval.seconds / eventSeconds;
    if (interval.total > 0) busySeconds += interval.seconds;
    slowSeconds += share * interval.seconds;
    // The slow operations of a long interval can be spread over it, or be one burst.
    events += Math.min(interval.countsAbove[index] ?? 0, Math.max(share * slots, Math.min(slots, Math.sqrt(slots))));
  }
  // If the excess was there from the first sample, nothing suggests that it is brief.
  const isLasting = slowSeconds >= 0.75 * busySeconds && (slowSeconds > maxBurstSeconds || isFromStart);
  return isLasting || (evidence * events) / count >= minEvidence.separateBursts;
}
