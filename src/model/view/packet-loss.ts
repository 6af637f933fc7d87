import { isUnheardSince } from '../history/link-evidence.ts';
import type { ColumnDefinition, Moment } from '../history/moment.ts';
import { isOnThisHost } from '../sample/access.ts';
import { findLeaderSample } from '../sample/raft-status.ts';
import type { MemberSample } from '../sample/sample.ts';
import { delayWindowSeconds, listRetransmittedPolls, retransmitSeconds } from './response-delays.ts';
/** The signs that a member's network loses packets. etcd has no metric for that, so it remains a guess. */
export type PacketLoss = {
  /** The polls in which a response was late by a TCP retransmission timeout. */
  readonly latePolls: number;
  readonly polls: number;
  readonly delaysRaft: boolean;
};

/** The guess is withdrawn after this long without a sign. */
const quietSeconds = 10;
/** A disk stall can happen to last as long as a retransmission, so two late polls need more signs than three. */
const minSigns = { twoLate: 6, moreLate: 4 };

/** Unless etcdoc runs on a member's host, raft must be delayed too, because the loss could be on etcdoc's side. */
export function findPacketLoss(moment: Moment, id: string): PacketLoss | undefined {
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
  return { latePolls: late.length, polls: polls.length, delaysRaft: delayed.length > 0 };
}

/** The last moment within `seconds` at which the member seemed to lose packets. */
export function findLastPacketLoss(moment: Moment, id: string, seconds: number): Moment | undefined {
  const isLossy = moment.column(lossColumn, id);
  return moment.findLast(({ sampleNumber }) => isLossy.at(sampleNumber) === 1, seconds);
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
