import { timings } from '../core/timings.ts';
import { hasResponded, isUnstarted, seesLeader } from '../sample/access.ts';
import { findHighestStatus, getCommitIndex } from '../sample/raft-status.ts';
import type { MemberSample } from '../sample/sample.ts';
import { getSecondsSinceRestart } from './episodes/episodes.ts';
import { getStartTime } from './episodes/process-start.ts';
import type { ColumnDefinition, Moment } from './moment.ts';
import { isLeaderWorking } from './write-availability.ts';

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
  // The first follower to give up on a failed leader is not the one that is cut off.
  if (seconds < timings.failoverSeconds && isLeaderWorking(moment.sample, moment.previous?.sample) === false)
    return undefined;
  return getSecondsSinceRestart(moment, id) < timings.startSeconds ? undefined : seconds;
}

/** Returns the member's last sample with a metrics page, if it still has its API but has lost its metrics. */
export function findLastScrape(moment: Moment, id: string): Moment | undefined {
  const [before, loss] = moment.memberChanges(id, 'access').slice(-2);
  return before?.value === 'full' && loss ? moment.earlier(loss.sampleNumber - 1) : undefined;
}

/** Like `findLastScrape`, but only if that page is from the process that responds now. */
export function findLastScrapeOfProcess(moment: Moment, { id, status }: MemberSample): Moment | undefined {
  const last = status && findLastScrape(moment, id);
  const { metrics, status: earlier } = last?.member(id) ?? {};
  if (status?.connectedMono === undefined || status.connectedMono !== earlier?.connectedMono) return undefined;
  // A relayed page can be older than its sample.
  return metrics?.relay && metrics.mono - metrics.seconds * 1000 < status.connectedMono ? undefined : last;
}

/** Whether an unresponsive member was just added or first started, and is therefore joining rather than hung. */
export function isJoining(moment: Moment, id: string): boolean {
  let past: Moment | undefined = moment;
  for (; past && moment.secondsSince(past) <= timings.joinSeconds; past = past.previous) {
    const member = past.member(id);
    // Only a member list shows that it was not a member yet. With a kubeconfig, new members are marked as learners.
    if (past.sample.clusterId === undefined && !(past.sample.kubernetes && moment.member(id)?.learner)) return false;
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
  const { previous } = moment;
  if (previous && hasReusedPage(moment, id)) return measureStall(previous, id);
  const seconds = measureUnchangedIndex(moment, id);
  if (seconds !== 0 || previous === undefined) return seconds;
  // A stall ends once the member has what the others had a sample ago. Its Status can arrive after its metrics.
  const { metrics, status } = moment.member(id) ?? {};
  const index = getCommitIndex({ metrics }) ?? getCommitIndex({ status }) ?? 0;
  const isBehind = index < (moment.column(highestIndexColumn).at(previous.sampleNumber) ?? 0);
  return isBehind ? (measureUnchangedIndex(previous, id) ?? 0) : 0;
}

function measureUnchangedIndex(moment: Moment, id: string): number | undefined {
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
  return member && !hasReusedPage(moment, id) ? getCommitIndex(member) : undefined;
};

/** Whether the member's indexes come from the same page as in the previous sample, which is no new measurement. */
function hasReusedPage(moment: Moment, id: string): boolean {
  const { status, metrics } = moment.member(id) ?? {};
  return status === undefined && metrics !== undefined && metrics.mono === moment.previous?.member(id)?.metrics?.mono;
}

const highestIndexColumn: ColumnDefinition = ({ sample: { members } }) =>
  members.reduce((highest, member) => Math.max(highest, getCommitIndex(member) ?? 0), 0);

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
function hasCaughtUp(moment: Moment, id: string): boolean {
  const { learner, status } = moment.member(id) ?? {};
  const highest = findHighestStatus(moment.sample, 'raftIndex');
  if (learner !== true || !status || !highest) return false;
  return highest.raftIndex - status.raftIndex <= caughtUpEntries;
}
