import { getOrCreate } from '../basics/get-or-create.ts';
import { timings } from '../basics/timings.ts';
import { answered, seesLeader, unstarted } from '../sample/access.ts';
import { furthestStatus } from '../sample/reported-leader.ts';
import type { MemberSample } from '../sample/sample.ts';
import type { ProcessRun } from './cluster-changes.ts';
import type { ColumnDefinition, Moment } from './moment.ts';
import { startedAt } from './process-start.ts';
import type { Change, When } from './value-changes.ts';
import { committedIndex } from './writes-pause.ts';

/** Returns for how many seconds (up to about `maxSeconds`) a member has matched, or undefined if it does not now. */
export function trueForSeconds(
  moment: Moment,
  id: string,
  isTrue: (member: MemberSample) => boolean,
  maxSeconds = 900,
): number | undefined {
  const wasTrue = (past: Moment) => {
    const member = past.member(id);
    return member !== undefined && isTrue(member);
  };
  return wasTrue(moment) ? moment.secondsWhile(wasTrue, maxSeconds) : undefined;
}

/** The seconds for which a member has not seen the cluster's leader. Undefined during an election or a start. */
export function secondsWithoutLeader(moment: Moment, id: string): number | undefined {
  const unseen = trueForSeconds(moment, id, (member) => seesLeader(member) === false);
  const leader = moment.changes('leader').at(-1);
  if (unseen === undefined || leader?.value.state !== 'leader') return undefined;
  // Members are not polled at the same instant, so one that responded during the election lacks the new leader.
  const seconds = Math.min(unseen, moment.secondsSince(leader));
  return seconds < timings.electionSeconds || secondsSinceRestart(moment, id) < timings.startSeconds
    ? undefined
    : seconds;
}

/** Whether an unresponsive member was just added or first started, and is therefore joining rather than hung. */
export function isJoining(moment: Moment, id: string): boolean {
  for (
    let past: Moment | undefined = moment;
    past && moment.secondsSince(past) <= timings.joinSeconds;
    past = past.before
  ) {
    const member = past.member(id);
    if (!member || unstarted(member)) return past !== moment;
    if (answered(member)) return false;
  }
  return false;
}

/**
 * Returns the seconds for which a member has stored no entry although others had more, or undefined if it does not
 * respond. A member with a hung disk, or one that only small packets reach, stalls without lagging far behind.
 */
export function standstillSeconds(moment: Moment, id: string): number | undefined {
  const indexes = moment.column(indexColumn, id);
  const furthest = moment.column(furthestIndexColumn);
  const index = indexes.at(moment.sampleNumber);
  if (index === undefined) return undefined;
  return moment.secondsWhile(({ sampleNumber }) => {
    const pastIndex = indexes.at(sampleNumber);
    return pastIndex === undefined ? undefined : pastIndex === index && (furthest.at(sampleNumber) ?? 0) > pastIndex;
  });
}

/**
 * Whether a member was recently seen to store raft entries. An idle cluster gives no evidence. A member can report an
 * entry as committed while it is still writing it, so only a second entry proves that the first one reached the disk.
 */
export function hasStoredEntry(moment: Moment, id: string): boolean {
  const indexes = moment.column(indexColumn, id);
  let rises = 0;
  let last: number | undefined;
  for (const past of moment.past(Math.max(timings.writeEvidenceSeconds, 3 * moment.sample.intervalSeconds))) {
    const index = indexes.at(past.sampleNumber);
    if (index === undefined) continue;
    if (last !== undefined && index > last) rises += 1;
    last = index;
  }
  return rises > 1 && standstillSeconds(moment, id) === 0;
}

const indexColumn: ColumnDefinition = (moment, id) => {
  const member = moment.member(id);
  return member && committedIndex(member);
};

const furthestIndexColumn: ColumnDefinition = ({ sample: { members } }) =>
  members.reduce((furthest, member) => Math.max(furthest, committedIndex(member) ?? 0), 0);

/** A restart of a member that responded both before and after it. */
export type Restart = When & {
  /** The old and the new version, if they differ. */
  readonly versions?: readonly [string, string] | undefined;
  /** The last response before the restart, in wall ms. */
  readonly lastAt: number;
  /** From the first to the last response of the previous process, including any unresponsive periods. */
  readonly ranSeconds: number;
};

/** Returns a member's restarts, oldest first. */
export function restartsOf(moment: Moment, id: string): readonly Restart[] {
  const runs = moment.memberChanges(id, 'run');
  const last = runs[runs.length - 1];
  return last === undefined ? [] : getOrCreate(restartCache, last, () => extractRestarts(runs));
}

const restartCache = new WeakMap<Change<ProcessRun>, readonly Restart[]>();

function extractRestarts(runs: readonly Change<ProcessRun>[]): readonly Restart[] {
  const restarts: Restart[] = [];
  let first = runs[0];
  for (let index = 1; index < runs.length; index++) {
    const [before, now] = [runs[index - 1], runs[index]];
    if (!first || !before || !now || now.value.run === before.value.run) continue;
    const lastAt = now.previousAt ?? now.at;
    const [from, to] = [before.value.version, now.value.version];
    restarts.push({
      sampleNumber: now.sampleNumber,
      at: now.at,
      mono: now.mono,
      versions: from && to && from !== to ? [from, to] : undefined,
      lastAt,
      ranSeconds: Math.max(0, lastAt - first.at) / 1000,
    });
    first = now;
  }
  return restarts;
}

/** Returns the seconds of uninterrupted responses before a restart. Earlier ones may be from another process. */
export function answeredSecondsBefore(
  moment: Moment,
  id: string,
  { sampleNumber, lastAt, ranSeconds }: Restart,
): number {
  const changes = moment.memberChanges(id, 'access');
  const recovery = changes.findLast(
    (change, index) =>
      change.sampleNumber <= sampleNumber && change.at <= lastAt && changes[index - 1]?.value === 'down',
  );
  return recovery === undefined ? ranSeconds : Math.min(ranSeconds, (lastAt - recovery.at) / 1000);
}

export const lastRestart = (moment: Moment, id: string): Restart | undefined => restartsOf(moment, id).at(-1);

/** Returns Infinity if no restart was observed. */
export function secondsSinceRestart(moment: Moment, id: string): number {
  const restart = lastRestart(moment, id);
  return restart === undefined ? Number.POSITIVE_INFINITY : (moment.at - restart.at) / 1000;
}

/** A learner that is at most this many entries behind has caught up. */
export const caughtUpEntries = 100;

/** How long a learner has awaited promotion. `isLowerBound` means that the wait began at an unknown earlier time. */
export type LearnerWait = { readonly seconds: number; readonly mayBeLonger: boolean };

/** Looks back about `maxSeconds`. A wait that began before the history counts from the learner's process start. */
export function learnerWait(moment: Moment, id: string, maxSeconds: number): LearnerWait {
  if (!hasCaughtUp(moment, id)) return { seconds: 0, mayBeLonger: false };
  const seconds = moment.secondsWhile((past) => hasCaughtUp(past, id), maxSeconds);
  if (seconds < moment.historySeconds(maxSeconds)) return { seconds, mayBeLonger: false };
  const page = moment.member(id)?.metrics;
  const started = page && startedAt(page.set);
  if (started === undefined) return { seconds, mayBeLonger: true };
  return { seconds: Math.max(seconds, (moment.at - started) / 1000), mayBeLonger: false };
}

function hasCaughtUp(moment: Moment, id: string): boolean {
  const { learner, status } = moment.member(id) ?? {};
  const furthest = furthestStatus(moment.sample, 'raftIndex');
  if (learner !== true || !status || !furthest) return false;
  return furthest.raftIndex - status.raftIndex <= caughtUpEntries;
}
