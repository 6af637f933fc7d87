import { getOrCreate } from '../../util/collections.ts';
import { timings } from '../core/timings.ts';
import { hasResponded, isUnstarted, seesLeader } from '../sample/access.ts';
import { findHighestStatus, getCommitIndex } from '../sample/raft-status.ts';
import type { MemberSample } from '../sample/sample.ts';
import type { ProcessRun } from './cluster-changes.ts';
import type { ColumnDefinition, Moment } from './moment.ts';
import { getStartTime } from './process-start.ts';
import type { SampleTime, ValueChange } from './value-changes.ts';

/** Returns for how many seconds (up to about `maxSeconds`) a member has matched, or undefined if it does not now. */
export function measureMemberStreak(
  moment: Moment,
  id: string,
  matches: (member: MemberSample) => boolean,
  maxSeconds = 900,
): number | undefined {
  const matchesAt = (past: Moment) => {
    const member = past.member(id);
    return member !== undefined && matches(member);
  };
  return matchesAt(moment) ? moment.secondsWhile(matchesAt, maxSeconds) : undefined;
}

/** The seconds for which a member has not seen the cluster's leader. Undefined during an election or a start. */
export function measureLeaderless(moment: Moment, id: string): number | undefined {
  const leaderless = measureMemberStreak(moment, id, (member) => seesLeader(member) === false);
  const leader = moment.changes('leader').at(-1);
  if (leaderless === undefined || leader?.value.state !== 'leader') return undefined;
  // Members are not polled at the same instant, so one that responded during the election lacks the new leader.
  const seconds = Math.min(leaderless, moment.secondsSince(leader));
  if (seconds < timings.electionSeconds) return undefined;
  return getSecondsSinceRestart(moment, id) < timings.startSeconds ? undefined : seconds;
}

/** Whether an unresponsive member was just added or first started, and is therefore joining rather than hung. */
export function isJoining(moment: Moment, id: string): boolean {
  let past: Moment | undefined = moment;
  for (; past && moment.secondsSince(past) <= timings.joinSeconds; past = past.previous) {
    const member = past.member(id);
    if (!member || isUnstarted(member)) return past !== moment;
    if (hasResponded(member)) return false;
  }
  return false;
}

/**
 * Returns the seconds for which a member has stored no entry although others had more, or undefined if it does not
 * respond. A member with a hung disk, or one that only small packets reach, stalls without lagging far behind.
 */
export function measureStall(moment: Moment, id: string): number | undefined {
  const indexes = moment.column(indexColumn, id);
  const highest = moment.column(highestIndexColumn);
  const index = indexes.at(moment.sampleNumber);
  if (index === undefined) return undefined;
  return moment.secondsWhile(({ sampleNumber }) => {
    const pastIndex = indexes.at(sampleNumber);
    return pastIndex === undefined ? undefined : pastIndex === index && (highest.at(sampleNumber) ?? 0) > pastIndex;
  });
}

/**
 * Whether a member was recently seen to store raft entries. An idle cluster gives no evidence. A member can report an
 * entry as committed while it is still writing it, so only a second entry proves that the first one reached the disk.
 */
export function hasStoredEntry(moment: Moment, id: string): boolean {
  const indexes = moment.column(indexColumn, id);
  let increases = 0;
  let last: number | undefined;
  for (const past of moment.past(Math.max(timings.writeEvidenceSeconds, 3 * moment.sample.intervalSeconds))) {
    const index = indexes.at(past.sampleNumber);
    if (index === undefined) continue;
    if (last !== undefined && index > last) increases += 1;
    last = index;
  }
  return increases > 1 && measureStall(moment, id) === 0;
}

const indexColumn: ColumnDefinition = (moment, id) => {
  const member = moment.member(id);
  return member && getCommitIndex(member);
};

const highestIndexColumn: ColumnDefinition = ({ sample: { members } }) =>
  members.reduce((highest, member) => Math.max(highest, getCommitIndex(member) ?? 0), 0);

/** A restart of a member that responded both before and after it. */
export type MemberRestart = SampleTime & {
  /** The old and the new version, if they differ. */
  readonly versions?: readonly [string, string] | undefined;
  /** The last response before the restart, in wall ms. */
  readonly lastSeenAt: number;
  /** From the first to the last response of the previous process, including any unresponsive periods. */
  readonly ranSeconds: number;
};

/** Returns a member's restarts, oldest first. */
export function listRestarts(moment: Moment, id: string): readonly MemberRestart[] {
  const runs = moment.memberChanges(id, 'run');
  const last = runs[runs.length - 1];
  return last === undefined ? [] : getOrCreate(restartCache, last, () => extractRestarts(runs));
}

const restartCache = new WeakMap<ValueChange<ProcessRun>, readonly MemberRestart[]>();

function extractRestarts(runs: readonly ValueChange<ProcessRun>[]): readonly MemberRestart[] {
  const restarts: MemberRestart[] = [];
  let first = runs[0];
  for (let index = 1; index < runs.length; index++) {
    const [before, after] = [runs[index - 1], runs[index]];
    if (!first || !before || !after || after.value.run === before.value.run) continue;
    const lastSeenAt = after.previousAt ?? after.at;
    const [from, to] = [before.value.version, after.value.version];
    const versions = from && to && from !== to ? ([from, to] as const) : undefined;
    const ranSeconds = Math.max(0, lastSeenAt - first.at) / 1000;
    restarts.push({
      sampleNumber: after.sampleNumber,
      at: after.at,
      mono: after.mono,
      versions,
      lastSeenAt,
      ranSeconds,
    });
    first = after;
  }
  return restarts;
}

/** Returns the seconds of uninterrupted responses before a restart. Earlier ones may be from another process. */
export function measureUptimeBefore(moment: Moment, id: string, restart: MemberRestart): number {
  const { sampleNumber, lastSeenAt, ranSeconds } = restart;
  const changes = moment.memberChanges(id, 'access');
  const recovery = changes.findLast(
    (change, index) =>
      change.sampleNumber <= sampleNumber && change.at <= lastSeenAt && changes[index - 1]?.value === 'down',
  );
  return recovery === undefined ? ranSeconds : Math.min(ranSeconds, (lastSeenAt - recovery.at) / 1000);
}

export const findLastRestart = (moment: Moment, id: string): MemberRestart | undefined =>
  listRestarts(moment, id).at(-1);

/** Returns Infinity if no restart was observed. */
export function getSecondsSinceRestart(moment: Moment, id: string): number {
  const restart = findLastRestart(moment, id);
  return restart === undefined ? Number.POSITIVE_INFINITY : (moment.at - restart.at) / 1000;
}

/** A learner that is at most this many entries behind has caught up. */
export const caughtUpEntries = 100;

/** How long a learner has awaited promotion. `isLowerBound` means that the wait began at an unknown earlier time. */
export type LearnerWait = { readonly seconds: number; readonly isLowerBound: boolean };

/** Looks back about `maxSeconds`. A wait that began before the history counts from the learner's process start. */
export function measureLearnerWait(moment: Moment, id: string, maxSeconds: number): LearnerWait {
  if (!hasCaughtUp(moment, id)) return { seconds: 0, isLowerBound: false };
  const seconds = moment.secondsWhile((past) => hasCaughtUp(past, id), maxSeconds);
  if (seconds < moment.historySeconds(maxSeconds)) return { seconds, isLowerBound: false };
  const page = moment.member(id)?.metrics;
  const started = page && getStartTime(page.set);
  if (started === undefined) return { seconds, isLowerBound: true };
  return { seconds: Math.max(seconds, (moment.at - started) / 1000), isLowerBound: false };
}

/** Whether the member is a learner that is ready for promotion. */
export function hasCaughtUp(moment: Moment, id: string): boolean {
  const { learner, status } = moment.member(id) ?? {};
  const highest = findHighestStatus(moment.sample, 'raftIndex');
  if (learner !== true || !status || !highest) return false;
  return highest.raftIndex - status.raftIndex <= caughtUpEntries;
}
