import { listLostConnections } from '../model/history/past/absences.ts';
import { listLeaderlessSpans } from '../model/history/past/evidence.ts';
import { dateQuorumLoss } from '../model/history/past/outages.ts';
import { formatSpanSeconds } from '../model/history/streak.ts';
import { formatInteger, joinLabels, plural } from '../util/format.ts';
import { formatDayTime } from '../util/time.ts';
import { isStoredEvent } from './events.ts';
import type { MemberEvidence } from './evidence.ts';
import { type LineStats, toLineStats } from './line-stats.ts';
import type { LogKind } from './patterns/log-pattern.ts';
import { lostLeaderPattern, lostQuorumPattern, noLeaderPattern, startPattern } from './patterns/server.ts';
import type { PeerState, RaftState } from './raft-state.ts';

/** The last period in which a member could not elect a leader. */
export type QuorumLoss = {
  readonly member: MemberEvidence;
  readonly campaigns: LineStats;
  /** Epoch ms. */
  readonly since: number | undefined;
  /** Undefined if it lasts until the end of the log. */
  readonly until: number | undefined;
  /** False if the log does not show when the outage began. */
  readonly isStartKnown: boolean;
  /** The terms that have passed since its last entry, if there are too many for a normal election. */
  readonly failedTerms: number | undefined;
  readonly missingPeers: readonly (PeerState & { readonly id: string })[];
};

/** Split votes cost a few terms. */
const minFailedTerms = 10;
/** A member campaigns within this time of losing its leader or starting. */
const maxDelayMs = 60_000;

/** The members whose outage goes on, or else those that had one. The latest comes first. */
export function listQuorumLosses(members: readonly MemberEvidence[]): readonly QuorumLoss[] {
  const losses = members.flatMap((member) => findLastLoss(member) ?? []);
  const ongoing = losses.filter(({ until }) => until === undefined);
  return (ongoing.length > 0 ? ongoing : losses).toSorted((a, b) => (b.campaigns.last ?? 0) - (a.campaigns.last ?? 0));
}

/** `scope` names the members without quorum, and `members` gives the peers their names. */
export function describeQuorumLoss(loss: QuorumLoss, scope: string, members: readonly MemberEvidence[]) {
  const { failedTerms, missingPeers, member } = loss;
  const name = `no quorum${scope}${formatPeriod(loss)}`;
  if (loss.until !== undefined) return { name, description: name };
  const peers = missingPeers.map(({ id, host }) => ({
    label: members.find((other) => other.id === id)?.label ?? (host === undefined ? id : `${id} (${host})`),
  }));
  const facts = [
    peers.length > 0 && `no response from ${peers.length === 1 ? 'peer' : 'peers'} ${joinLabels(peers)}`,
    failedTerms !== undefined &&
      `about ${formatInteger(failedTerms)} elections without a winner (term ${formatInteger(member.raft.campaign?.term ?? 0)})`,
  ].filter((fact) => fact !== false);
  return {
    name,
    description: `${name}: ${facts.join(', and ') || plural(loss.campaigns.count, '# election without a winner', '# elections without a winner')}`,
  };
}

function findLastLoss(member: MemberEvidence): QuorumLoss | undefined {
  const { kinds, raft } = member;
  const failedTerms = countFailedTerms(raft);
  const lastRequest = failedTerms === undefined ? undefined : raft.campaign;
  const campaigns = kinds.get(noLeaderPattern) ?? (lastRequest && toLineStats(lastRequest.line));
  if (campaigns === undefined) return undefined;
  const { count, last = 0, since: firstCampaign = 0 } = campaigns;
  const electedAt = raft.leader?.at ?? Number.NEGATIVE_INFINITY;
  const hasRepeated = count >= (noLeaderPattern.minCount ?? 1);
  // A filter can hide the election, but a compaction needs a leader too.
  if (electedAt >= last || member.compactedAt > last) {
    const loss = toPastLoss(member, campaigns);
    // With a long election timeout, an outage has few campaigns, but the lost connections prove it.
    return hasRepeated || loss.isStartKnown ? loss : undefined;
  }
  const findOnset = (kind: LogKind) => {
    const at = kinds.get(kind)?.last ?? 0;
    return at > Math.max(0, electedAt) && Math.abs(firstCampaign - at) <= maxDelayMs ? at : undefined;
  };
  const steppedDownAt = findOnset(lostQuorumPattern);
  if (!hasRepeated && (failedTerms ?? steppedDownAt) === undefined) return undefined;
  const onset = steppedDownAt ?? findOnset(lostLeaderPattern);
  const peers = [...raft.peers].map(([id, peer]) => ({ id, ...peer }));
  return {
    member,
    campaigns,
    failedTerms,
    since: (onset ?? Math.max(firstCampaign, electedAt)) || undefined,
    until: undefined,
    isStartKnown: (onset ?? findOnset(startPattern)) !== undefined || firstCampaign - electedAt <= maxDelayMs,
    missingPeers: peers.filter((peer) => isMissing(peer, last)).toSorted((a, b) => a.id.localeCompare(b.id)),
  };
}

function toPastLoss(member: MemberEvidence, campaigns: LineStats): QuorumLoss {
  const { since, last = 0 } = campaigns;
  const loss = { member, campaigns, failedTerms: undefined, missingPeers: [] };
  const logged = member.events.filter(isStoredEvent);
  const span = listLeaderlessSpans(logged).findLast(({ from, to }) => from <= last && to >= last);
  // The campaigns are all that is left if a filter hides the election, or if the member stopped before it.
  if (span === undefined || last === 0 || span.to - last > maxDelayMs)
    return { ...loss, since, until: last, isStartKnown: false };
  const asked = [...member.raft.peers].filter(([, { askedAt = 0 }]) => askedAt >= span.from);
  const losses = listLostConnections(logged, [member.id ?? '', ...asked.map(([id]) => id)]);
  const { from, isPartial } = dateQuorumLoss(span, [...losses.values()]);
  return { ...loss, since: from, until: span.to, isStartKnown: !isPartial };
}

function formatPeriod({ since, until, isStartKnown, failedTerms }: QuorumLoss): string {
  if (since === undefined) return '';
  if (until !== undefined)
    return ` for ${formatSpanSeconds((until - since) / 1000, !isStartKnown)} from ${formatDayTime(since)}`;
  return ` since ${isStartKnown && failedTerms === undefined ? '' : 'at least '}${formatDayTime(since)}`;
}

/** Every leader appends an entry, so each term after the last entry is an election that failed for this member. */
function countFailedTerms({ campaign, leader }: RaftState): number | undefined {
  if (campaign === undefined || campaign.logTerm === 0 || (leader?.at ?? -1) >= campaign.at) return undefined;
  const terms = campaign.term - Math.max(campaign.logTerm, leader?.term ?? 0);
  return terms >= minFailedTerms ? terms : undefined;
}

/** A peer that is reachable answers every request for votes within this time. */
const maxAnswerMs = 10_000;

function isMissing({ connectedAt = -1, lostAt = -1, askedAt = -1, answeredAt = -1 }: PeerState, end: number): boolean {
  const heardAt = Math.max(connectedAt, answeredAt);
  // A removed member stays lost forever, but is no longer asked for its vote.
  const isAsked = askedAt >= end - maxAnswerMs;
  if (askedAt >= 0 && !isAsked) return false;
  return lostAt > heardAt || (isAsked && heardAt < 0);
}
