import { getOrCreate } from '../basics/get-or-create.ts';
import { timings } from '../basics/timings.ts';
import { answered, seesLeader, unstarted } from '../sample/access.ts';
import type { MemberSample } from '../sample/sample.ts';
import type { ProcessRun } from './cluster-changes.ts';
import { committedIndex } from './log-progress.ts';
import type { ColumnDefinition, Moment } from './moment.ts';
import type { Change, When } from './value-changes.ts';

/** For how many seconds something has been true of a member, looking little further back than `most`; undefined when it is not true now. */
export function trueForSeconds(
  moment: Moment,
  id: string,
  isTrue: (member: MemberSample) => boolean,
  most = 900,
): number | undefined {
  const wasTrue = (then: Moment) => {
    const member = then.member(id);
    return member !== undefined && isTrue(member);
  };
  return wasTrue(moment) ? moment.secondsWhile(wasTrue, most) : undefined;
}

/** For how many seconds a member that answers has seen no leader while others saw one; undefined while that may be an election or its start. */
export function secondsWithoutLeader(moment: Moment, id: string): number | undefined {
  const unseen = trueForSeconds(moment, id, (member) => seesLeader(member) === false);
  const leader = moment.changes('leader').at(-1);
  if (unseen === undefined || leader?.value.state !== 'leader') return undefined;
  // Members are polled one after the other: those that answered before the end of an election have not seen the new leader yet.
  const seconds = Math.min(unseen, moment.secondsSince(leader));
  return seconds < timings.electionSeconds || secondsSinceRestart(moment, id) < timings.startSeconds
    ? undefined
    : seconds;
}

/** Whether a member that does not answer was added or started for the first time a moment ago: then it is not hung, it joins. */
export function isJoining(moment: Moment, id: string): boolean {
  for (
    let then: Moment | undefined = moment;
    then && moment.secondsSince(then) <= timings.joinSeconds;
    then = then.before
  ) {
    const member = then.member(id);
    if (!member || unstarted(member)) return then !== moment;
    if (answered(member)) return false;
  }
  return false;
}

/**
 * For how many seconds a member has taken no entry although others had more, however few these are; undefined when it does not answer. A member
 * whose disk hangs, or that only small messages reach, is seldom far behind, but it stands still.
 */
export function standstillSeconds(moment: Moment, id: string): number | undefined {
  const indexes = moment.column(indexColumn, id);
  const furthest = moment.column(furthestIndexColumn);
  const index = indexes.at(moment.sampleNumber);
  if (index === undefined) return undefined;
  return moment.secondsWhile(({ sampleNumber }) => {
    const own = indexes.at(sampleNumber);
    return own === undefined ? undefined : own === index && (furthest.at(sampleNumber) ?? 0) > own;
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
  for (const then of moment.past(Math.max(timings.writeEvidenceSeconds, 3 * moment.sample.intervalSeconds))) {
    const index = indexes.at(then.sampleNumber);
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

/** A restart of a member that answered before it and after it. */
export type Restart = When & {
  /** The version before it and the one since, where they differ. */
  readonly versions?: readonly [string, string] | undefined;
  /** When it last answered before, wall ms. */
  readonly lastAt: number;
  /** From the first to the last answer of the process before it, times without an answer included. */
  readonly ranSeconds: number;
};

/** The restarts of a member, oldest first. */
export function restartsOf(moment: Moment, id: string): readonly Restart[] {
  const runs = moment.memberChanges(id, 'run');
  const last = runs[runs.length - 1];
  return last === undefined ? [] : getOrCreate(restartsUpTo, last, () => listRestarts(runs));
}

const restartsUpTo = new WeakMap<Change<ProcessRun>, readonly Restart[]>();

function listRestarts(runs: readonly Change<ProcessRun>[]): readonly Restart[] {
  const restarts: Restart[] = [];
  let first = runs[0];
  for (let at = 1; at < runs.length; at++) {
    const [before, now] = [runs[at - 1], runs[at]];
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

/** For how many seconds a member had answered without a pause before a restart; what answered before a pause may have been another process. */
export function answeredSecondsBefore(
  moment: Moment,
  id: string,
  { sampleNumber, lastAt, ranSeconds }: Restart,
): number {
  const changes = moment.memberChanges(id, 'access');
  const back = changes.findLast(
    (change, index) =>
      change.sampleNumber <= sampleNumber && change.at <= lastAt && changes[index - 1]?.value === 'down',
  );
  return back === undefined ? ranSeconds : Math.min(ranSeconds, (lastAt - back.at) / 1000);
}

/** The last restart of a member. */
export const lastRestart = (moment: Moment, id: string): Restart | undefined => restartsOf(moment, id).at(-1);

/** How long ago a member was restarted last; infinite when it was not while it was watched. */
export function secondsSinceRestart(moment: Moment, id: string): number {
  const restart = lastRestart(moment, id);
  return restart === undefined ? Number.POSITIVE_INFINITY : (moment.at - restart.at) / 1000;
}
