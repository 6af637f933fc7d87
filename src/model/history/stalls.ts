import { hasSlowScrape } from '../sample/access.ts';
import { lookBackSeconds } from '../sample/past-sample.ts';
import type { MemberSample } from '../sample/sample.ts';
import { getHistogramIndex } from '../sample/series-index.ts';
import type { Moment } from './moment.ts';
import { getPast } from './past/past.ts';

/** `seconds` is a lower bound for the longest stall. */
export type Stalls = { readonly count: number; readonly seconds: number };

/** A bucket bound of etcd's disk histograms, and twice the default election timeout. */
export const minStallSeconds = 2.048;

export const diskFamilies = {
  fsync: 'etcd_disk_wal_fsync_duration_seconds',
  commit: 'etcd_disk_backend_commit_duration_seconds',
} as const;

/** Counts the multi-second observations of a histogram since the member's start. */
export function countStalls(
  member: MemberSample | undefined,
  family: string = diskFamilies.fsync,
  minSeconds = minStallSeconds,
): Stalls | undefined {
  const set = member?.metrics?.set;
  const index = set && getHistogramIndex(set.shape, family);
  if (set === undefined || index === undefined) return undefined;
  const countUpTo = (bucket: number) => set.values[index.buckets.at(bucket)?.[0] ?? -1] ?? 0;
  const count = countUpTo(-1) - countUpTo(index.bounds.findIndex((bound) => bound >= minSeconds));
  if (!(count > 0)) return undefined;
  return { count, seconds: index.bounds.findLast((_, bucket) => countUpTo(bucket) < countUpTo(-1)) ?? minSeconds };
}

/** `at` is the end of the stall, in wall ms. */
type LoggedStall = { readonly memberId: string; readonly at: number; readonly seconds: number };

/** `at` is undefined if neither the samples nor the log have the stall. */
type LastStall = {
  readonly at: number | undefined;
  readonly logged: LoggedStall | undefined;
  /** The process was waiting for a CPU, not for its disk. */
  readonly wasStarved: boolean;
};

/** Dates a member's last stalled fsync, whether etcdoc watched it or read it from the log. */
export function dateLastStall(moment: Moment, id: string, startedAt = 0): LastStall {
  const logged = listLoggedStalls(moment).findLast(
    ({ memberId, seconds, at }) => memberId === id && seconds > minStallSeconds && at > startedAt,
  );
  const before = findSampleBeforeStall(moment, id);
  if (before === undefined) return { at: logged?.at, logged, wasStarved: false };
  const isNextPage = (past: Moment) => past.mono > before.mono && past.member(id)?.metrics !== undefined;
  const next = moment.findFirst(isNextPage, moment.secondsSince(before));
  return { at: before.at, logged, wasStarved: next !== undefined && followsStarvation(next, id) };
}

function listLoggedStalls(moment: Moment): readonly LoggedStall[] {
  const { memberId = '', log } = getPast(moment)?.facts ?? {};
  return (log?.events ?? []).flatMap(({ kind, at, seconds = 0 }) =>
    kind === 'slow-fsync' ? { memberId, at, seconds } : [],
  );
}

/** The last sample before the count reached its current value, if that was recent. */
function findSampleBeforeStall(moment: Moment, id: string): Moment | undefined {
  const countAt = (past: Moment) => countStalls(past.member(id))?.count ?? 0;
  const count = countAt(moment);
  // Skip the scan if the count has not changed in the window.
  if (countAt(moment.since(lookBackSeconds)) === count) return undefined;
  return moment.findLast((past) => past.member(id)?.metrics !== undefined && countAt(past) < count, lookBackSeconds);
}

/** The last bucket bound of the disk histograms. A shorter operation cannot block the pages for longer than that. */
const longStallSeconds = 8.192;
const maxStarvedSeconds = 900;

/**
 * Whether this is a member's first page after a long run of timeouts that its disk does not account for. The process
 * was then starved, and the latencies in that page are waits for a CPU.
 */
export function followsStarvation(moment: Moment, id: string): boolean {
  const timedOut = (past: Moment) => past.member(id)?.metricsError?.kind === 'timeout';
  if (!moment.previous || !timedOut(moment.previous)) return false;
  const before = moment.previous.findLast((past) => !timedOut(past), maxStarvedSeconds);
  if (before?.member(id)?.metrics === undefined) return false;
  if (moment.secondsSince(before) - 2 * moment.sample.intervalSeconds < longStallSeconds) return false;
  return Object.values(diskFamilies).every((family) => {
    const countLong = (at: Moment) => countStalls(at.member(id), family, longStallSeconds)?.count;
    return countLong(before) === countLong(moment);
  });
}

/** Whether this is a member's first fast scrape after a run of slow ones. A scrape needs CPU time, but no disk. */
export function followsSlowScrapes(moment: Moment, id: string): boolean {
  const isLate = (past: Moment) => {
    const member = past.member(id);
    return member !== undefined && hasSlowScrape(member);
  };
  const { previous } = moment;
  return previous !== undefined && isLate(previous) && !isLate(moment) && previous.past(longStallSeconds).every(isLate);
}
