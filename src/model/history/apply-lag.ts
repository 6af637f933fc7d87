import { timings } from '../core/timings.ts';
import { getAppliedIndex, getCommitIndex } from '../sample/raft-status.ts';
import type { ColumnDefinition, Moment } from './moment.ts';

/**
 * The age in seconds of the oldest committed entry that a member has not applied, which is how far its data trails.
 * The time in which it did not respond is left out. Undefined if its applied index is unknown.
 */
export function measureApplyLag(moment: Moment, id: string): number | undefined {
  const member = moment.member(id);
  const applied = member && getAppliedIndex(member);
  if (member === undefined || applied === undefined) return undefined;
  const committed = moment.column(committedColumn, id);
  const seconds = moment.secondsWhile(({ sampleNumber }) => (committed.at(sampleNumber) ?? 0) > applied);
  // A page can be older than its sample.
  const age = member.status || !member.metrics ? 0 : Math.max(0, moment.secondsSince(member.metrics));
  return Math.max(0, seconds - age);
}

/** Whether a member that lags has applied nothing for seconds, as opposed to applying entries too slowly. */
export function hasStoppedApplying(moment: Moment, id: string): boolean {
  if ((measureApplyLag(moment, id) ?? 0) < timings.stallSeconds) return false;
  const start = moment.since(timings.stallSeconds);
  const [before, now] = [start.previous ?? start, moment].map((past) => getAppliedIndex(past.member(id) ?? {}));
  return before === now;
}

/** Only the member's own leader counts, because members with the same cluster ID can have different histories. */
const committedColumn: ColumnDefinition = (moment, id) => {
  const member = moment.member(id);
  const index = member && getCommitIndex(member);
  const leader = moment.member(member?.status?.leaderId ?? id)?.status;
  return index && Math.max(index, Number(leader?.raftIndex ?? 0));
};
