import { timings } from '../../core/timings.ts';
import { getQuorumSize, isLearner, seesLeader } from '../../sample/access.ts';
import type { LogEvent } from '../../sample/past-sample.ts';
import { findHighestStatus, findReportedLeader } from '../../sample/raft-status.ts';
import type { ClusterSample, MemberSample } from '../../sample/sample.ts';
import { sumSeries } from '../../sample/series-index.ts';
import { getMemberVersion } from '../../sample/versions.ts';
import { getLocalStartTime } from '../episodes/process-start.ts';
import type { PastEvidence, PastSource } from './evidence.ts';
import { walClockErrorMs } from './wal-clock.ts';

/** The leader handed over, or an election timeout passed. */
export type ElectionKind = 'transfer' | 'failover';

/** The WAL has no member IDs for an election, so only the winner of the current term is known from it. */
export type PastElection = {
  readonly at: number;
  /** The time on the WAL's clock. */
  readonly walAt?: number | undefined;
  readonly term: number;
  readonly fromId: string | undefined;
  readonly toId: string | undefined;
  readonly kind?: ElectionKind | undefined;
  readonly source: PastSource;
};

export const leaderChangeFamily = 'etcd_server_leader_changes_seen_total';

/** Returns the elections, oldest first, and the time from which none is missing. */
export function listPastElections(evidence: PastEvidence): { elections: readonly PastElection[]; from: number } {
  const { facts, clock, span, sample } = evidence;
  const logged = readLoggedElections(evidence.logged, sample.members.every(hasPreVote));
  const current = findReportedLeader(sample);
  if (current.state === 'leader' && current.term !== undefined) logged.winners.set(Number(current.term), current.id);
  const byTerm = new Map(logged.elections.map((election) => [election.term, election]));
  for (const event of facts.wal?.events ?? []) {
    const { kind, term = 0 } = event;
    const walAt = kind === 'election' ? clock?.dateEvent(event) : undefined;
    if (walAt === undefined) continue;
    const known = byTerm.get(term);
    // A member that was away logs an election only when it learns of it.
    const isLogExact = known?.kind !== undefined && known.at <= walAt + walClockErrorMs;
    const dated = isLogExact ? known : ({ at: Math.min(walAt, span.to), source: 'wal' } as const);
    byTerm.set(term, { fromId: undefined, ...known, ...dated, walAt, term, toId: logged.winners.get(term) });
  }
  const elections = [...byTerm.values()].sort((a, b) => a.term - b.term);
  // A log can drop lines. If it lacks the current term, any election after its last one can be missing.
  const lastTerm = evidence.logged.findLast(({ kind }) => kind === 'leader')?.term;
  const isLogBehind = evidence.isLogQuiet || (lastTerm ?? Infinity) < evidence.term;
  const logFrom = isLogBehind ? Infinity : Math.max(facts.log?.from ?? Infinity, logged.from);
  const filesFrom = isLocalMemberCurrent(evidence) ? Math.min(findWalReach(evidence), logFrom) : Infinity;
  return {
    elections: elections.map((one, index) => ({ ...one, fromId: one.fromId ?? elections[index - 1]?.toId })),
    from: Math.max(span.from, Math.min(span.to, filesFrom, findStableSince(sample))),
  };
}

/** The first tick after which the WAL has every entry, and a time for each election. */
function findWalReach({ facts: { wal }, clock }: PastEvidence): number {
  const unknown = wal?.events.findLast(
    (event) => event.kind === 'hole' || (event.kind === 'election' && clock?.dateEvent(event) === undefined),
  );
  return wal?.ticks.find(([at]) => at > (unknown?.at ?? -Infinity))?.[0] ?? Infinity;
}

/** The files of a member that is down or cut off lack the latest elections. */
function isLocalMemberCurrent({ facts, sample }: PastEvidence): boolean {
  const member = sample.members.find(({ id }) => id === facts.memberId);
  if (member === undefined || !seesLeader(member)) return false;
  return member.status === undefined || member.status.term === findHighestStatus(sample, 'raftIndex')?.term;
}

/** `from` is set if the member found a leader after its start, and the log does not show whether that one was new. */
function readLoggedElections(events: readonly LogEvent[], usesPreVote: boolean) {
  const elections: PastElection[] = [];
  const winners = new Map<number, string | undefined>();
  let last: { readonly id: string | undefined; readonly term?: number } | undefined;
  let recent: LogEvent[] = [];
  let from = 0;
  for (const event of events) {
    recent.push(event);
    const { kind, at, memberId: toId, term = 0 } = event;
    if (kind === 'leader-lost') last ??= { id: toId };
    if (kind !== 'leader') continue;
    const has = (other: LogEvent['kind']) => recent.some((one) => one.kind === other);
    const hasVoted = recent.some((one) => one.kind === 'vote' && one.term === term);
    // The first leader of a cluster has term 2, unless a vote was split.
    const isNewCluster = term <= 2 || (has('start') && !has('restart'));
    const hasChanged = last === undefined ? hasVoted : last.id !== toId || (last.term ?? (hasVoted ? 0 : term)) < term;
    if (hasChanged && !isNewCluster)
      elections.push({
        at,
        term,
        fromId: last?.id,
        toId,
        source: 'log',
        kind: classifyElection(recent, event, { usesPreVote }),
      });
    if (last === undefined && !hasVoted) from = at;
    winners.set(term, toId);
    last = { id: toId, term };
    recent = [];
  }
  return { elections, winners, from };
}

/** Pre-vote is the default since etcd 3.5. */
const hasPreVote = (member: MemberSample): boolean => getMemberVersion(member)?.startsWith('3.4.') !== true;

/** Classifies the election that ended with `leader`, from a member's events, oldest first. Undefined means unknown. */
export function classifyElection(
  events: readonly LogEvent[],
  { at: end, term = 0 }: Pick<LogEvent, 'at' | 'term'>,
  { usesPreVote }: { readonly usesPreVote: boolean },
): ElectionKind | undefined {
  const before = events.filter(({ at }) => at <= end);
  const last = before.filter(({ at }) => at >= end - timings.failoverSeconds * 1000);
  const has = (kind: LogEvent['kind'], inTerm: number) =>
    last.some((event) => event.kind === kind && (event.term ?? inTerm) === inTerm);
  if (has('transfer', term - 1)) return 'transfer';
  const onset = before.findLast(({ kind }) => kind === 'leader-lost' || kind === 'start');
  if (has('pre-vote', term - 1) || (onset?.kind === 'leader-lost' && end - onset.at > 1000)) return 'failover';
  // Only the two members of a transfer log it. The others see a vote without a pre-vote, as after a failure without one.
  const isLost = ({ kind, memberId, at }: LogEvent) =>
    (kind === 'peer-closed' || kind === 'peer-timeout') &&
    !last.some((other) => other.kind === 'peer-back' && other.memberId === memberId && other.at > at);
  return usesPreVote && has('vote', term) && onset?.kind !== 'start' && !last.some(isLost) ? 'transfer' : undefined;
}

/**
 * Returns the time since which a majority of the voters has counted at most `maxLeaders` leaders, or Infinity. A voter
 * counts the leader that it finds at its start too, so one leader means that there was no election.
 */
export function findStableSince(sample: Pick<ClusterSample, 'members' | 'unasked'>, maxLeaders = 1): number {
  const { members, unasked = [] } = sample;
  const voters = members.filter((member) => !isLearner(member));
  const starts = voters.flatMap(({ metrics }) => {
    const leaders = (metrics && sumSeries(metrics.set, leaderChangeFamily)) ?? 0;
    return leaders >= 1 && leaders <= maxLeaders ? (getLocalStartTime(metrics) ?? []) : [];
  });
  const leader = findReportedLeader(sample);
  const leaderStart = getLocalStartTime(
    members.find(({ id }) => leader.state === 'leader' && id === leader.id)?.metrics,
  );
  const majorityStart = starts.sort((a, b) => a - b)[getQuorumSize(voters.length + unasked.length) - 1] ?? Infinity;
  return Math.max(majorityStart, leaderStart ?? 0) + timings.startSeconds * 1000;
}
