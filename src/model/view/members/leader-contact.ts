import { isBreached } from '../../core/severity.ts';
import { timings } from '../../core/timings.ts';
import {
  countLeaderLossesSinceStart,
  countRecentLeaderLosses,
  hasRunAsLong,
  type LeaderLosses,
} from '../../history/leader-losses.ts';
import { getElectionTime, getReturnTime, isUnheardSince } from '../../history/link-evidence.ts';
import { measureLeaderless } from '../../history/member-history.ts';
import type { Moment } from '../../history/moment.ts';
import { findOlderPage, getPageSpan, getPageSpanBetween, rankIncreases, sumIncrease } from '../../history/page-span.ts';
import { hasResponded } from '../../sample/access.ts';
import type { MemberSample } from '../../sample/sample.ts';
import type { ClusterView, MemberView } from '../view.ts';
import { isUnavailable, setIssue } from './member-state.ts';
import { findLeader } from './members.ts';
import { findLastPacketLoss } from './packet-loss.ts';

/** A follower's traffic is measured over this time, in which it responds to several heartbeats. */
const trafficSeconds = 2;

/** A follower counts as unheard after this long, which exceeds any usual heartbeat interval. */
const unheardSeconds = 5;

/** A follower whose disk hangs is silent too, so it must be seen to store entries or to respond. */
export function isUnheardByLeader(
  moment: Moment,
  { id, status }: MemberSample,
  leader: ClusterView['leader'],
): boolean {
  if (leader.id === undefined || leader.id === id || status?.leaderId !== leader.id) return false;
  const start = findOlderPage(moment.since(unheardSeconds).previous ?? moment.since(unheardSeconds), moment, leader.id);
  if (!isUnheardSince(start, moment, leader.id, id)) return false;
  const [from = 0, to = 0] = [start, moment].map((past) => past.member(leader.id ?? '')?.metrics?.mono);
  if (to - from < unheardSeconds * 1000 || from < Math.max(getReturnTime(moment, id), getElectionTime(moment)))
    return false;
  const before = moment.since(unheardSeconds).member(id)?.status ?? status;
  return status.raftIndex > before.raftIndex || isRespondingToLeader(moment, id, leader.id);
}

/** Counts only what arrived after the member had stopped responding to etcdoc. */
export function isHeardByPeers(moment: Moment, member: MemberSample): boolean {
  const { previous, sample } = moment;
  const before = hasResponded(member) ? undefined : previous?.member(member.id);
  if (previous === undefined || before === undefined || hasResponded(before)) return false;
  return sample.members.some(({ id, metrics }) => {
    // A relayed page can be from before that.
    const span = metrics?.relay === undefined ? getPageSpanBetween(previous, moment, id) : undefined;
    return sumIncrease(span, 'etcd_network_peer_received_bytes_total', { From: member.id }) > 0;
  });
}

/** A blocked raft loop sends the leader only the link heartbeats that every peer gets. */
export function isRespondingToLeader(moment: Moment, id: string, leaderId: string): boolean {
  const span = getPageSpan(moment, id, trafficSeconds);
  const [most, next] = rankIncreases(span, 'etcd_network_peer_sent_bytes_total', 'To');
  return most?.name === leaderId && next !== undefined && most.count > 2 * next.count;
}

/** Marks the followers that keep losing a leader that the other members keep. */
export function addLeaderLosses(moment: Moment, members: readonly MemberView[]): readonly MemberView[] {
  const leader = findLeader(members);
  if (leader === undefined || isUnavailable(leader)) return members;
  return members.map((member) => {
    const leaderLosses = member.role === 'follower' ? findFrequentLosses(moment, member, leader) : undefined;
    if (leaderLosses === undefined || hasOtherReason(moment, member, leader)) return member;
    return { ...member, leaderLosses, state: setIssue(member.state, 'leader-losses', true) };
  });
}

/** Losses of the leader count from this number on, because one is normal at startup. */
export const minLeaderLosses = 2;
const lossWindowSeconds = 300;
/** Losses at unknown times count as resolved once none has been observed for this long. */
const lossExpirySeconds = 150;

/** Returns the losses observed or inferred from counters, or undefined if they are few or possibly long past. */
function findFrequentLosses(moment: Moment, member: MemberView, leader: MemberView): LeaderLosses | undefined {
  const observed = countRecentLeaderLosses(moment, member.id, lossWindowSeconds);
  const sinceStart = {
    count: countLeaderLossesSinceStart(moment, member.sample),
    seconds: member.readings.uptimeSeconds.value ?? 0,
  };
  const isFrequent = sinceStart.count >= minLeaderLosses * Math.max(1, sinceStart.seconds / lossWindowSeconds);
  // A leader that has restarted since then could have different flags now.
  const canBeOngoing =
    hasRunAsLong(leader.sample, member.sample) &&
    (sinceStart.seconds <= lossWindowSeconds || observed.seconds < lossExpirySeconds);
  if (isFrequent && sinceStart.count > observed.count && (observed.count > 0 || canBeOngoing)) return sinceStart;
  return observed.count >= minLeaderLosses ? observed : undefined;
}

/** Whether heartbeats were lost or sent late, or the gap is too long for any heartbeat interval to explain. */
const hasOtherReason = (moment: Moment, { id }: MemberView, leader: MemberView): boolean =>
  findLastPacketLoss(moment, id, lossWindowSeconds) !== undefined ||
  isBreached(leader.readings.heartbeatFailuresPerSecond.level) ||
  (measureLeaderless(moment, id) ?? 0) > timings.failoverSeconds;
