import type { Moment } from '../../history/moment.ts';
import type { MetricEntry } from '../registry/entry.ts';
import { establishedSeconds } from './allowance.ts';
import { estimateCurrentP99, estimateP99 } from './estimate.ts';
import { createFixedLimit, findExceededBound, isExcessCurrent, type Limit } from './limits.ts';
import { type LatencySeries, minLearnedOperations, type SlowPeriod } from './series.ts';
import {
  findBound,
  getShareAbove,
  getTallyQuantile,
  measureSurprise,
  type Tally,
  tailShare,
  trialsPerSecond,
} from './tally.ts';

/** The decision about one latency of one member. It depends on no setting. Values are in the unit of the metric. */
export type LatencyJudgment = {
  readonly state: 'normal' | 'suspected' | 'slow';
  /** The disk is slow without a change, because its usual latency exceeds a limit. */
  readonly isUnfit: boolean;
  readonly lastSlowPeriod?: SlowPeriod | undefined;
  /** For a disk: an estimate of its p99 now. */
  readonly current?: number | undefined;
  readonly usual?: number | undefined;
  readonly usualMedian?: number | undefined;
  /** Whether the member's baseline or its disks account for a value above the warning threshold. */
  readonly isExcessExpected: boolean;
  readonly standing?: StandingExcess | undefined;
};

/** A long-term value above the warning threshold. `since` (wall ms) is the earliest time that the data covers. */
export type StandingExcess = { readonly value: number; readonly since: number };

/** Whether the member has such slow operations all the time, and no more of them now. */
export const isExpectedLatency = (judgment: LatencyJudgment | undefined): boolean =>
  judgment?.isExcessExpected === true && judgment.state !== 'slow';

type JudgmentInput = {
  readonly entry: MetricEntry;
  readonly series: LatencySeries;
  readonly moment: Moment;
  /** See `predictEventRate`. */
  readonly diskDelays: number;
  /** Only disks have one. */
  readonly limit: Limit | undefined;
  readonly hasUnfitPeer: boolean;
};

/** Returns `last` unless something has changed. */
export function updateJudgment(last: LatencyJudgment | undefined, input: JudgmentInput): LatencyJudgment {
  const { entry, series, diskDelays } = input;
  const baseline = series.usual.total >= minOperations ? series.usual : series.normal;
  const isCredible = entry.latency === 'disk' || baseline.seconds >= establishedSeconds;
  const usual = applyHysteresis(last?.usual, readValue(baseline, entry));
  const isUnfit = isUnfitDisk(input, last?.isUnfit || input.hasUnfitPeer);
  const judgment: LatencyJudgment = {
    state: getState(series, isUnfit),
    isUnfit,
    lastSlowPeriod: series.lastSlowPeriod,
    usual,
    ...(entry.latency === 'disk' && {
      current: applyHysteresis(last?.current, estimateCurrentP99(baseline, series.recent)),
      usualMedian: applyHysteresis(last?.usualMedian, getTallyQuantile(baseline, 0.5)),
    }),
    isExcessExpected: diskDelays >= minDiskDelays || (isCredible && (usual ?? 0) > getWarning(entry) / 4),
    standing: isCredible && !isUnfit ? updateStanding(last?.standing, series.longTerm ?? baseline, input) : undefined,
  };
  const keys = Object.keys(judgment) as (keyof LatencyJudgment)[];
  return last && keys.every((key) => last[key] === judgment[key]) ? last : judgment;
}

/** The usual latency changes slowly, so it needs less evidence than an onset, which is tested with every page. */
const minUnfitSurprise = 6;

/**
 * Whether the usual latency exceeds a limit, and is not only the trace of a fault that is over. `isLikely` lowers the
 * evidence needed, so that the judgment does not flap, and equal disks are reported together.
 */
function isUnfitDisk({ entry, series: { usual, past, recent }, limit }: JudgmentInput, isLikely: boolean): boolean {
  const index = limit ? findExceededBound(usual, limit, getWarning(entry), isLikely ? 0 : minUnfitSurprise) : -1;
  return index >= 0 && isExcessCurrent(past, recent, index, getWarning(entry), isLikely);
}

const minOperations = 50;
/** One delay in five minutes. */
const minDiskDelays = 1 / 300;

function getState({ isSlow, isSuspected }: LatencySeries, isUnfit: boolean): LatencyJudgment['state'] {
  if (isSlow || isUnfit) return 'slow';
  return isSuspected ? 'suspected' : 'normal';
}

const getWarning = ({ levels }: MetricEntry): number => levels?.warning ?? 0;

const readValue = (tally: Tally, { unit }: MetricEntry): number | undefined =>
  unit === 'perSecond' ? getShareAbove(tally, 0) * trialsPerSecond : estimateP99(tally);

/** A figure on the screen stays until it is off by a fifth. */
const applyHysteresis = (last: number | undefined, value: number | undefined): number | undefined =>
  last !== undefined && value !== undefined && Math.abs(value - last) <= last / 5 ? last : value;

/** The notice begins when chance is unlikely to explain the excess, and ends at half of the allowed share. */
function updateStanding(
  last: StandingExcess | undefined,
  tally: Tally,
  { entry, series, moment }: JudgmentInput,
): StandingExcess | undefined {
  const warning = getWarning(entry);
  const isCounter = entry.unit === 'perSecond';
  const allowed = isCounter ? warning / trialsPerSecond : tailShare;
  const share = isCounter ? getShareAbove(tally, 0) : estimateShareAbove(tally, warning);
  if (share < allowed / 2) return undefined;
  const value = applyHysteresis(last?.value, readValue(tally, entry)) ?? 0;
  if (last) return value <= warning || value === last.value ? last : { ...last, value };
  // If most operations are fast, a few dozen slow ones are probably one incident.
  const minSlow = (getTallyQuantile(tally, 0.5) ?? 0) < warning / 6 ? 100 : 5;
  const isCertain =
    tally.total >= minOperations &&
    share * tally.total >= minSlow &&
    tally.total * measureSurprise(share, allowed) >= 2;
  // On a disk that is far within its guideline now, the excess is a fault that is over.
  const isPlausible = (readValue(series.recent, entry) ?? 0) > warning / 4;
  const canBeFault =
    series.isSlow ||
    findExceededBound(tally, createFixedLimit(entry.levels ?? {}), warning, 1) >= 0 ||
    (series.isSuspected && tally.total < minLearnedOperations);
  if (!isCertain || !isPlausible || canBeFault) return undefined;
  return { value, since: moment.at - tally.seconds * 1000 };
}

/** Interpolates like a quantile. If the bucket with the threshold has most operations, their mean is more exact. */
function estimateShareAbove(tally: Tally, seconds: number): number {
  const index = findBound(tally, seconds);
  const low = tally.bounds[index] ?? 0;
  const high = tally.bounds[index + 1] ?? low;
  const beyond = getShareAbove(tally, index + 1);
  const inside = (index < 0 ? 1 : getShareAbove(tally, index)) - beyond;
  if (inside > 0.5 && tally.sum <= seconds * tally.total) return beyond;
  return beyond + inside * (1 - (seconds - low) / (high - low));
}
