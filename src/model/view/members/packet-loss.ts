import { sumBy } from '../../../util/math.ts';
import { isUnheardSince } from '../../history/link-evidence.ts';
import type { ColumnDefinition, Moment } from '../../history/moment.ts';
import { isOnThisHost } from '../../sample/access.ts';
import { findLeaderSample } from '../../sample/raft-status.ts';
import type { MemberSample } from '../../sample/sample.ts';
import { isLossy, type TcpSample } from '../../sample/tcp-sample.ts';
import { delayWindowSeconds, listRetransmittedPolls, retransmitSeconds } from './response-delays.ts';

/** The evidence that the network to a member loses packets. */
export type PacketLoss =
  | (TcpSample & { readonly isMeasured: true })
  | {
      readonly isMeasured: false;
      /** The polls in which a response was late by a TCP retransmission timeout. */
      readonly latePolls: number;
      readonly polls: number;
      readonly delaysRaft: boolean;
    };

/** The loss is over after this long without a sign. */
const quietSeconds = 10;
/** A disk stall can happen to last as long as a retransmission, so two late polls need more signs than three. */
const minSigns = { twoLate: 6, moreLate: 4 };

/** Measured loss counts from these numbers on, because a short interruption also causes a few retransmissions. */
const minMeasured = { polls: 3, retransmissions: 6 };

export const findPacketLoss = (moment: Moment, id: string): PacketLoss | undefined =>
  measurePacketLoss(moment, id) ?? guessPacketLoss(moment, id);

function measurePacketLoss(moment: Moment, id: string): PacketLoss | undefined {
  const { intervalSeconds } = moment.sample;
  const isPollLossy = moment.column(retransmissionColumn, id);
  const wasLossy = ({ sampleNumber }: Moment) => isPollLossy.at(sampleNumber) === 1;
  if (moment.findLast(wasLossy, Math.max(quietSeconds, intervalSeconds)) === undefined) return undefined;
  const polls = moment.past(Math.max(delayWindowSeconds, (minMeasured.polls + 1) * intervalSeconds));
  const measured = polls.slice(polls.findIndex(wasLossy)).flatMap((past) => past.member(id)?.tcp ?? []);
  const total = {
    sent: sumBy(measured, (tcp) => tcp.sent),
    retransmitted: sumBy(measured, (tcp) => tcp.retransmitted),
  };
  if (measured.filter(isLossy).length < minMeasured.polls || total.retransmitted < minMeasured.retransmissions)
    return undefined;
  return isLossy(total) ? { ...total, isMeasured: true } : undefined;
}

/** Whether one of the last two polls had packet loss that is not confirmed yet. */
export const hasUnconfirmedLoss = (moment: Moment, id: string): boolean =>
  [moment, moment.previous].some((past) => isLossy(past?.member(id)?.tcp)) &&
  measurePacketLoss(moment, id) === undefined;

const retransmissionColumn: ColumnDefinition = (moment, id) => Number(isLossy(moment.member(id)?.tcp));

/** Unless etcdoc runs on a member's host, raft must be delayed too, because the loss could be on etcdoc's side. */
function guessPacketLoss(moment: Moment, id: string): PacketLoss | undefined {
  const late = listRetransmittedPolls(moment, id);
  if (!late.some((past) => moment.secondsSince(past) <= 2 * quietSeconds)) return undefined;
  const polls = moment.past(delayWindowSeconds);
  const raftDelays = moment.column(raftDelayColumn, id);
  const delayed = polls.filter(({ sampleNumber }) => raftDelays.at(sampleNumber) === 1);
  if (delayed.length === 0 && !moment.sample.members.some(isOnThisHost)) return undefined;
  const signs = [...late, ...delayed];
  const isOngoing = signs.some((past) => moment.secondsSince(past) <= quietSeconds);
  if (signs.length < Math.max(late.length > 2 ? minSigns.moreLate : minSigns.twoLate, polls.length / 4) || !isOngoing)
    return undefined;
  return { isMeasured: false, latePolls: late.length, polls: polls.length, delaysRaft: delayed.length > 0 };
}

/** The last moment within `seconds` at which the member seemed to lose packets. */
export function findLastPacketLoss(moment: Moment, id: string, seconds: number): Moment | undefined {
  const hasLoss = moment.column(lossColumn, id);
  return moment.findLast(({ sampleNumber }) => hasLoss.at(sampleNumber) === 1, seconds);
}

const lossColumn: ColumnDefinition = (moment, id) => Number(findPacketLoss(moment, id) !== undefined);

/** 1 if a link from the leader to this member or to this host was slow. All links count for the leader itself. */
const raftDelayColumn: ColumnDefinition = (moment, id) => {
  const { previous, sample } = moment;
  const leader = findLeaderSample(sample);
  if (previous === undefined || leader?.status === undefined) return 0;
  const isOnPath = (member: MemberSample) => member.id === id || (member !== leader && isOnThisHost(member));
  const followers = sample.members.filter((one) => one !== leader && one.status && [one, leader].some(isOnPath));
  return Number(followers.some((follower) => isLinkSlow(previous, moment, leader, follower)));
};

function isLinkSlow(previous: Moment, moment: Moment, leader: MemberSample, follower: MemberSample): boolean {
  const { id, linearizable: read, isReadOverdue } = follower;
  const isNewRead = read !== undefined && read.at !== previous.member(id)?.linearizable?.at;
  if (isReadOverdue || (isNewRead && (read.seconds ?? 0) >= retransmitSeconds)) return true;
  const getIndex = (member: MemberSample | undefined) => Number(member?.status?.raftIndex ?? Number.NaN);
  const perSecond = (getIndex(leader) - getIndex(previous.member(leader.id))) / moment.secondsSince(previous);
  // The leader has gone on while its own response was late.
  const allowedLag = 1 + perSecond * (retransmitSeconds + (leader.status?.rttSeconds ?? 0));
  return getIndex(leader) - getIndex(follower) > allowedLag || isUnheardSince(previous, moment, leader.id, id) === true;
}
