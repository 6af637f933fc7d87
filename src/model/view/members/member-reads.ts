import { measureApplyLag } from '../../history/apply-lag.ts';
import type { Moment } from '../../history/moment.ts';
import { confirmReadDelay, listRecentSlowReads, measureReadDelay } from '../../history/read-delay.ts';
import { metricRegistry } from '../../metrics/registry.ts';
import { findBreachedLevel } from '../../metrics/thresholds.ts';
import { countVoters, isLearner, isStatusDenied, seesLeader } from '../../sample/access.ts';
import { findLeaderSample } from '../../sample/raft-status.ts';
import type { MemberSample } from '../../sample/sample.ts';

/**
 * What the linearizable reads through a member show, by the default thresholds.
 *
 * `served`: the last one completed in time, under the current leader.
 * `late`: it did not, but that can be chance, an election, or a fault that all members share.
 * `slow`, `blocked`: reads through this member keep exceeding the warning or the critical threshold, or failing.
 * `heard`: there is no such read, but the member is the leader, or the leader has just heard from it.
 * `untested`: no read was possible.
 */
export type ReadState = 'served' | 'late' | 'slow' | 'blocked' | 'heard' | 'untested';

export function deriveReadState(moment: Moment, member: MemberSample): ReadState {
  if (isLearner(member) || !hasApi(member)) return 'untested';
  const level = findLevel(confirmReadDelay(moment, member.id));
  if (level !== undefined && listSharedWaits(moment).length === 0) return level === 'critical' ? 'blocked' : 'slow';
  if (level !== undefined || isLate(moment, member.id)) return 'late';
  // A user who is denied reads less often, and gets no yes from a gate.
  const staleAt = moment.sample.lockProblem === 'denied' ? 0 : moment.at - validSeconds(moment) * 1000;
  const fromAt = Math.max(staleAt, moment.changes('leader').at(-1)?.at ?? Number.POSITIVE_INFINITY);
  if (hasCompletedRead(member, fromAt)) return 'served';
  return member.isHeard ? 'heard' : 'untested';
}

/** Whether a read has succeeded since `fromAt`, however slowly. An overdue read after a fast one looks like a stall. */
export function hasCompletedRead(
  { linearizable: read, isReadOverdue }: MemberSample,
  fromAt = Number.POSITIVE_INFINITY,
): boolean {
  return read?.seconds !== undefined && read.at >= fromAt && (!isReadOverdue || findLevel(read.seconds) !== undefined);
}

export const hadLateRead = (moment: Moment, id: string): boolean =>
  listRecentSlowReads(moment, id).some((past) => isLate(past, id));

/** The voters through which a poll reads. */
const listReaders = ({ sample }: Moment): readonly MemberSample[] =>
  sample.members.filter((member) => !isLearner(member) && hasApi(member) && seesLeader(member) !== false);

/**
 * The members whose reads wait for something that they share, so that none of them is to blame. Every read needs the
 * leader and a quorum. The leader's own reads take a shorter path, and can be fast while those of all followers wait.
 */
export function listSharedWaits(moment: Moment): readonly MemberSample[] {
  const readers = listReaders(moment);
  const leader = findLeaderSample(moment.sample);
  const isLeaderSilent = leader === undefined || !hasApi(leader);
  const waiting = readers.filter(
    ({ id }) => findLevel(confirmReadDelay(moment, id)) !== undefined || (isLeaderSilent && isLate(moment, id)),
  );
  const least = Math.min(...waiting.map(({ id }) => confirmReadDelay(moment, id) || Number.POSITIVE_INFINITY));
  // Reads that hover around the threshold cross it in turn.
  const slow = readers.filter(
    (member) => waiting.includes(member) || measureRecentDelay(moment, member.id) > least / 2,
  );
  const waitsForLeader = (member: MemberSample) =>
    member === leader || (slow.includes(member) && !measureApplyLag(moment, member.id));
  const isShared = slow.length === readers.length || (slow.length > 1 && readers.every(waitsForLeader));
  return isShared && countVoters(moment.sample).needed > 1 ? waiting : [];
}

/** The longest of a member's last three reads, as far as the earlier ones were slow. */
const measureRecentDelay = (moment: Moment, id: string): number =>
  Math.max(...[moment, ...listRecentSlowReads(moment, id)].map((past) => measureReadDelay(past, id) ?? 0));

/** How long the result of a read counts. */
const validSeconds = ({ sample }: Moment): number => Math.max(10, 2.5 * sample.intervalSeconds);

const isLate = (moment: Moment, id: string): boolean => findLevel(measureReadDelay(moment, id) ?? 0) !== undefined;

const hasApi = (member: MemberSample): boolean => member.status !== undefined || isStatusDenied(member);

const findLevel = (seconds: number) =>
  findBreachedLevel(seconds, metricRegistry.linearizableReadSeconds.levels ?? {})?.severity;
