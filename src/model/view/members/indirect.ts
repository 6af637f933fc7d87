import { timings } from '../../core/timings.ts';
import { findLastStart, listEpisodes } from '../../history/episodes/episodes.ts';
import { getElectionTime, getReturnTime } from '../../history/link-evidence.ts';
import type { Moment } from '../../history/moment.ts';
import { getPageSpan, getPageSpanBetween, type PageSpan, sumIncrease } from '../../history/page-span.ts';
import { getPast } from '../../history/past/past.ts';
import { walClockErrorMs } from '../../history/past/wal-clock.ts';
import { hasPrivatePort, hasUnverifiedPage, seesLeader } from '../../sample/access.ts';
import { peerBytesFamilies } from '../../sample/peer-link-state.ts';
import { claimsLeadership, findLeaderSample } from '../../sample/raft-status.ts';
import type { MemberSample } from '../../sample/sample.ts';
import { getRenewals } from '../nodes/node-return.ts';

/** What replaces a read and a raft index for a member that runs, but cannot be queried. */
export type IndirectEvidence = {
  /** It is the leader, or the leader has just heard from it. */
  readonly isInRaft: boolean;
  readonly hasStoredEntry: boolean;
  /** The evidence is a lease that the API server on its host has renewed through it. */
  readonly isFromApiServer: boolean;
  /** It asks for votes although there is a leader. */
  readonly isCampaigning: boolean;
};

export function findIndirectEvidence(moment: Moment, member: MemberSample): IndirectEvidence {
  const leader = findLeaderSample(moment.sample);
  const isCampaigning = leader !== undefined && leader !== member && asksForVotes(moment, member.id, leader.id);
  // Only the leader hears a follower, and every follower hears the leader.
  const traffic = readTraffic(moment, member.id, (one) =>
    leader === member ? one.status?.leaderId === member.id : claimsLeadership(one),
  );
  // Evidence from before an election counts once a member that missed it would have asked for votes.
  const electedMono = getElectionTime(moment);
  const isSettled = moment.secondsSince({ mono: electedMono }) >= timings.electionSeconds;
  const counts = (mono = -Infinity) =>
    leader !== undefined &&
    !isCampaigning &&
    moment.secondsSince({ mono }) <= getValidSeconds(moment) &&
    (isSettled || mono >= electedMono);
  // The API server on such a host can reach no other member, so each renewal is a write that this one has applied.
  const renewedMono = hasPrivatePort(member) ? getRenewals(moment, member).apiServer : undefined;
  return {
    isInRaft: counts(traffic.heardMono) || counts(renewedMono),
    hasStoredEntry: counts(renewedMono ?? traffic.storedMono),
    isFromApiServer: renewedMono !== undefined,
    isCampaigning,
  };
}

function getValidSeconds({ sample: { intervalSeconds, members } }: Moment): number {
  const relayed = members.map(({ metrics }) => metrics?.relay?.everySeconds ?? 0);
  return timings.writeEvidenceSeconds + Math.max(intervalSeconds, 2 * Math.max(...relayed));
}

/** A follower sends another follower only link heartbeats, and the leader a steady flow, unless it asks for votes. */
function asksForVotes(moment: Moment, id: string, leaderId: string): boolean {
  const start = moment.since(timings.electionSeconds + moment.sample.intervalSeconds / 2);
  if (start.mono < Math.max(getElectionTime(moment), getReturnTime(moment, id)) + 1000) return false;
  return moment.sample.members.some((peer) => {
    const span = peer.id === id || peer.metrics?.relay ? undefined : getPageSpanBetween(start, moment, peer.id);
    if (!span || span.seconds < spanSeconds || countReceived(span, id) === 0 || !seesLeader(peer)) return false;
    if (sumIncrease(span, 'etcd_server_leader_changes_seen_total') > 0) return false;
    return peer.id !== leaderId || trickles(moment, start, peer.id, id);
  });
}

/** The traffic of a member that has just stopped is low too, but only in the span in which it stops. */
function trickles(moment: Moment, start: Moment, observerId: string, id: string): boolean {
  const middle = moment.findLast((past) => moment.secondsSince(past) >= spanSeconds) ?? start;
  const halves = [getPageSpanBetween(start, middle, observerId), getPageSpanBetween(middle, moment, observerId)];
  return halves.every((span) => span && !isResponding(span, id)) && countReceived(halves[1], id) > 0;
}

const countReceived = (span: PageSpan | undefined, id: string): number =>
  sumIncrease(span, peerBytesFamilies.received, { From: id });

/** Traffic is measured over this time, which covers several heartbeats, and one or two vote requests. */
const spanSeconds = 1.9;
/** Vote requests alone stay below this rate with the default election timeout, and a longer one lowers it. */
const maxVoteBytesPerSecond = 60;

/** A response is about as large as its heartbeat, and heartbeats are at least five times as frequent as elections. */
function isResponding(span: PageSpan | undefined, id: string): boolean {
  const sent = sumIncrease(span, peerBytesFamilies.sent, { To: id });
  return (
    span !== undefined &&
    sent > 0 &&
    countReceived(span, id) > Math.min(0.3 * sent, maxVoteBytesPerSecond * span.seconds)
  );
}

/** When the member was last seen to respond, and the last commit before that. Both are monotonic ms. */
type Traffic = { readonly heardMono?: number | undefined; readonly storedMono?: number | undefined };

/**
 * A member sends its next message only after it has written the entries before it. So it stores entries if it still
 * responds after a commit, and if no message to it was lost. A stalled connection shows only when it fails.
 */
function readTraffic(moment: Moment, id: string, isObserver: (member: MemberSample) => boolean): Traffic {
  let traffic: Traffic = {};
  let committedMono: number | undefined;
  const isWitness = (member: MemberSample) => member.id !== id && !hasUnverifiedPage(member) && isObserver(member);
  for (const { span, fromMono } of listSpans(moment, isWitness)) {
    const isIntact = !hasLostMessages(span, id);
    traffic = isIntact && isResponding(span, id) ? { heardMono: fromMono, storedMono: committedMono } : {};
    if (!isIntact) committedMono = undefined;
    else if (sumIncrease(span, 'etcd_server_proposals_committed_total') > 0) committedMono = fromMono;
  }
  return traffic;
}

/** Splits the observer's recent pages into consecutive spans, oldest first. The observer can change in between. */
function listSpans(moment: Moment, isObserver: (member: MemberSample) => boolean) {
  const spans: { readonly span: PageSpan; readonly fromMono: number }[] = [];
  let end: { readonly moment: Moment; readonly id: string; readonly mono: number } | undefined;
  for (const past of moment.past(getValidSeconds(moment)).toReversed()) {
    const { id = '', metrics } = past.sample.members.find((member) => member.metrics && isObserver(member)) ?? {};
    if (metrics === undefined || (end?.id === id && end.mono - metrics.mono < spanSeconds * 1000)) continue;
    const span = end?.id === id ? getPageSpanBetween(past, end.moment, id) : undefined;
    if (span) spans.unshift({ span, fromMono: metrics.mono });
    end = { moment: past, id, mono: metrics.mono };
  }
  return spans;
}

const hasLostMessages = (span: PageSpan, id: string): boolean =>
  sumIncrease(span, 'etcd_network_peer_sent_failures_total', { To: id }) > 0 || hasDisconnected(span, id);

const hasDisconnected = (span: PageSpan | undefined, id: string): boolean =>
  sumIncrease(span, 'etcd_network_disconnected_peers_total', { Remote: id }) > 0;

/** A lower bound for the uptime of a member that has been seen to run since `seenMono`. */
export function measureIndirectUptime(moment: Moment, id: string, seenMono: number): number {
  const restartMono = findLastStart(listEpisodes(moment, id))?.mono ?? -Infinity;
  const fromMono = seenMono > moment.oldest.mono ? seenMono : Math.min(seenMono, findQuietWalStart(moment, id));
  return Math.max(0, moment.secondsSince({ mono: Math.max(fromMono, restartMono, findDisconnect(moment, id)) }));
}

/** A member announces each start, so it has not started in the part of the WAL that has no announcement. */
function findQuietWalStart(moment: Moment, id: string): number {
  const { ticks, events = [] } = (moment.oldest.sampleNumber === 0 && getPast(moment)?.facts.wal) || {};
  const times = events.flatMap(({ kind, memberId, at }) =>
    kind === 'hole' || kind === 'undated' || memberId === id ? at : [],
  );
  const ended = listEpisodes(moment, id).map(({ end = moment }) => end.at);
  return moment.mono - (moment.at - Math.max(ticks?.[0]?.[0] ?? Infinity, ...times, ...ended) - walClockErrorMs);
}

/** A restart between two polls shows only as a lost connection. */
function findDisconnect(moment: Moment, id: string): number {
  const seconds = timings.minVoterUptimeSeconds;
  const peer = moment.sample.members.find((one) => hasDisconnected(getPageSpan(moment, one.id, seconds), id));
  const before = peer && moment.findLast((past) => hasDisconnected(getPageSpanBetween(past, moment, peer.id), id));
  return before ? before.mono + moment.sample.intervalSeconds * 1000 : -Infinity;
}
