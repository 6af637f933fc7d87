import { timings } from '../core/timings.ts';
import { getElectionTime, getReturnTime } from './link-evidence.ts';
import type { Moment } from './moment.ts';

/**
 * How long a member's clients wait for a linearizable read, in seconds: the duration of the last one, or the age of one
 * that is overdue. Infinity if the read failed. Undefined if there was none, or etcd rejected our login.
 */
export function measureReadDelay(moment: Moment, id: string): number | undefined {
  const { linearizable: read, isReadOverdue } = moment.member(id) ?? {};
  const hasFailed = read?.error !== undefined && read.error.kind !== 'auth';
  const seconds = hasFailed ? Number.POSITIVE_INFINITY : read?.seconds;
  if (!isReadOverdue || hasFailed) return seconds;
  const isSameRead = (past: Moment) => {
    const member = past.member(id);
    return member?.isReadOverdue === true && member.linearizable?.at === read?.at;
  };
  return Math.max(seconds ?? 0, timings.overdueReadSeconds, moment.secondsWhile(isSameRead));
}

/**
 * The delay that two of the last three measurements reach, because one slow read can be chance and one fast read can
 * be luck. A timeout needs no confirmation. Reads from before an election or the member's return do not count.
 */
export function confirmReadDelay(moment: Moment, id: string): number {
  const { linearizable: read, isReadOverdue } = moment.member(id) ?? {};
  const seconds = measureReadDelay(moment, id) ?? 0;
  const [first = 0, second = 0] = listRecentSlowReads(moment, id).map((past) => past.member(id)?.linearizable?.seconds);
  // A stall is over with the first fast read, so only reads that completed can outweigh one.
  const earlierSeconds = Math.min(first, second, timings.overdueReadSeconds);
  if (seconds <= slowReadSeconds) return Math.max(seconds, earlierSeconds);
  const fromMono = getValidFrom(moment, id);
  const isCurrent = read !== undefined && moment.at - read.at <= moment.mono - fromMono;
  if (isCurrent && read.error?.kind === 'timeout') return seconds;
  if (!isCurrent && !isReadOverdue) return 0;
  const previous = findPreviousRead(moment, id);
  const earlier = [previous, previous && findPreviousRead(previous, id)].map((past) =>
    past && past.mono >= fromMono ? (measureReadDelay(past, id) ?? 0) : 0,
  );
  return Math.max(Math.min(seconds, Math.max(...earlier)), earlierSeconds);
}

/** Half of the default warning threshold. A faster read needs no confirmation, which saves a search of the history. */
export const slowReadSeconds = 0.25;

/** Those of the previous two samples that measured a slow read. */
export function listRecentSlowReads(moment: Moment, id: string): readonly Moment[] {
  const recent = [moment.previous, moment.previous?.previous].filter(
    (past): past is Moment =>
      past !== undefined && (measureReadDelay(past, id) ?? 0) > slowReadSeconds && isNewMeasurement(past, id),
  );
  return recent.length === 0 ? recent : recent.filter(({ mono }) => mono >= getValidFrom(moment, id));
}

const getValidFrom = (moment: Moment, id: string): number =>
  Math.max(getElectionTime(moment), getReturnTime(moment, id));

function isNewMeasurement(moment: Moment, id: string): boolean {
  const { linearizable: read, isReadOverdue } = moment.member(id) ?? {};
  return isReadOverdue === true || read?.at !== moment.previous?.member(id)?.linearizable?.at;
}

/** Samples repeat a result until the next read ends. */
const findPreviousRead = (moment: Moment, id: string): Moment | undefined =>
  moment.findLast((past) => isNewMeasurement(past, id))?.previous;
