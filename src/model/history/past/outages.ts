import { clamp } from '../../../util/math.ts';
import { timings } from '../../core/timings.ts';
import { getQuorumSize, isLearner } from '../../sample/access.ts';
import type { PastAbsence } from './absences.ts';
import type { PastElection } from './elections.ts';
import { type LeaderlessSpan, type PastEvidence, type PastSource, wasCordonedAt } from './evidence.ts';
import { listPastStarts } from './restarts.ts';
import { measureOverlapMs, type WallSpan, walClockErrorMs } from './wal-clock.ts';

/** A period in which the whole cluster accepted no writes. */
export type PastOutage = WallSpan & {
  readonly reason: 'quorum-lost' | 'election' | 'nospace';
  /** It began at an unknown earlier time. */
  readonly isPartial?: boolean | undefined;
  readonly source: PastSource;
};

/** `unclear`: only the local member is known to have had no leader. */
export type LeaderlessScope = 'cluster' | 'member' | 'unclear';

/** Split votes cost a few terms. */
const maxElectionTerms = 3;
/** The WAL's clock cannot confirm writes in a shorter period. */
const minJudgedMs = 10_000;

/** Decides whether the others had no leader either. The local WAL gets their entries when the member catches up. */
export function findLeaderlessScope(span: LeaderlessSpan, evidence: PastEvidence): LeaderlessScope {
  const { clock, facts, sample } = evidence;
  const length = span.to - span.from;
  if (span.to === Infinity) return 'unclear';
  if (length >= minJudgedMs && clock?.hasWritesThrough(span)) return 'member';
  if (clock?.gaps.some((gap) => measureOverlapMs(gap, span) > length / 2)) return 'cluster';
  if (!span.hasVoted) return 'member';
  const voters = sample.members.filter((member) => !isLearner(member));
  const starts = voters.map((member) => [{ starts: listPastStarts(member, evidence).map(({ at }) => at) }]);
  // A member cannot win if it lacks the entries of another leader.
  if (span.winnerId === facts.memberId || haveMostRestarted(span, starts)) return 'cluster';
  // A request for its vote can also arrive long after the election, when a link works again.
  return length <= failoverMs && span.terms <= maxElectionTerms ? 'cluster' : 'unclear';
}

type OutageEvidence = PastEvidence & {
  /** The periods in which no member had a leader. */
  readonly leaderless: readonly LeaderlessSpan[];
  readonly elections: readonly PastElection[];
  /** For each voter. */
  readonly absences: readonly (readonly PastAbsence[])[];
};

const failoverMs = timings.failoverSeconds * 1000;
/** A shorter pause is a normal election. */
const minOutageMs = 2000;

/**
 * A gap in the WAL counts only together with a failure, because its writers could have stopped on their own. It is a
 * lower bound, because a leader without quorum still appends entries until it steps down.
 */
export function listPastOutages(evidence: OutageEvidence): readonly PastOutage[] {
  const { clock, leaderless } = evidence;
  const gaps = (clock?.gaps ?? []).filter(({ to }) => to < evidence.span.to);
  const isTransfer = ({ to }: WallSpan) => evidence.elections.some((one) => one.kind === 'transfer' && one.at === to);
  const logged = leaderless
    .filter((span) => !isTransfer(span))
    .flatMap((span) => toLoggedOutage(span, gaps, evidence) ?? []);
  const others = gaps
    .filter((gap) => !logged.some((outage) => measureOverlapMs(gap, outage) >= 0))
    .flatMap((gap) => explainGap(gap, evidence) ?? []);
  return [...logged, ...others, ...listAlarms(evidence)].sort((a, b) => a.from - b.from);
}

function toLoggedOutage(
  span: LeaderlessSpan,
  gaps: readonly WallSpan[],
  { absences, logged }: OutageEvidence,
): PastOutage | undefined {
  const gap = gaps.findLast(({ from, to }) => from <= span.to && to >= span.from - walClockErrorMs);
  const hasRestarts = haveMostRestarted({ from: gap?.from ?? span.from, to: span.to }, absences);
  // Members that are started one after another wait for each other, which interrupts nothing in a new cluster.
  if (span.followsStart && !hasRestarts) return undefined;
  const isLoss = findQuorumLoss(span, absences) !== undefined || hasRestarts || span.to - span.from > failoverMs;
  let start = dateQuorumLoss(span, absences);
  // The WAL has the clocks of other hosts, so it dates only what the log cannot: a failover, or a time before a start.
  if (gap !== undefined && (span.followsStart || !isLoss)) {
    const ledAt = logged.findLast(({ kind, at }) => kind === 'leader' && at < span.from)?.at ?? -Infinity;
    const earliest = span.followsStart ? ledAt : span.from - failoverMs;
    start = { from: Math.max(earliest, Math.min(start.from, gap.from)), isPartial: true };
  }
  if (span.to - start.from < minOutageMs) return undefined;
  return { ...start, to: span.to, reason: isLoss ? 'quorum-lost' : 'election', source: 'log' };
}

type VoterAbsences = readonly (readonly (WallSpan & Pick<PastAbsence, 'isPartial'>)[])[];

/**
 * Returns the start of the outage that left a member without a leader. The member gives up on its leader only after an
 * election timeout, so the start is a bound unless the lost connections show it.
 */
export function dateQuorumLoss(span: LeaderlessSpan, absences: VoterAbsences): { from: number; isPartial: boolean } {
  const loss = findQuorumLoss(span, absences);
  const from = clamp(loss?.from ?? span.from, span.from - failoverMs, span.from);
  return { from, isPartial: span.followsStart || loss?.from !== from || loss.isPartial === true };
}

/** Returns the first absence in the period with which too many voters were absent for a quorum. */
function findQuorumLoss(span: WallSpan, absences: VoterAbsences): VoterAbsences[number][number] | undefined {
  const all = absences.flat();
  const countAbsent = (at: number) => all.filter(({ from, to }) => from <= at && to > at + minOutageMs).length;
  const during = all.filter((absence) => measureOverlapMs(absence, span) > 0).sort((a, b) => a.from - b.from);
  return during.find(({ from }) => countAbsent(from) > countTolerated(absences));
}

const countTolerated = (voters: readonly unknown[]): number => voters.length - getQuorumSize(voters.length);

function haveMostRestarted(
  { from, to }: WallSpan,
  absences: readonly (readonly Pick<PastAbsence, 'starts'>[])[],
): boolean {
  const isWithin = (at: number) => at >= from - minOutageMs && at <= to + minOutageMs;
  const restarted = absences.filter((own) => own.some(({ starts }) => starts.some(isWithin)));
  return absences.length > 1 && restarted.length > countTolerated(absences);
}

/** Without other evidence, a longer gap around an election is not a failover: its writers could have stopped. */
const maxFailoverGapMs = 2 * failoverMs;

function explainGap(gap: WallSpan, { elections, absences, sample, facts }: OutageEvidence): PastOutage | undefined {
  const election = elections.find(({ walAt }) => walAt === gap.to);
  if (election === undefined || election.kind === 'transfer') return undefined;
  if (haveMostRestarted({ ...gap, to: gap.to + walClockErrorMs }, absences))
    return { ...gap, reason: 'quorum-lost', isPartial: true, source: 'wal' };
  const isSoleVoter = absences.length === 1;
  // During a maintenance, the election can be a transfer, and the writers stop with their node.
  if (!isSoleVoter && sample.members.some((member) => wasCordonedAt(gap.from, member, facts))) return undefined;
  return isSoleVoter || gap.to - gap.from <= maxFailoverGapMs
    ? { ...gap, reason: 'election', isPartial: true, source: 'wal' }
    : undefined;
}

/** The log has the exact times, but only before etcd 3.6. */
function listAlarms(evidence: PastEvidence): readonly PastOutage[] {
  const outages: PastOutage[] = [];
  let from: number | undefined;
  for (const { kind, at } of evidence.logged) {
    if (kind === 'nospace-raised') from ??= at;
    // Each member raises an alarm of its own, and all are disarmed together.
    if (kind !== 'nospace-disarmed' || from === undefined) continue;
    outages.push({ from, to: at, reason: 'nospace', source: 'log' });
    from = undefined;
  }
  return outages.length > 0 ? outages : listWrittenAlarms(evidence);
}

/** Rejected writes do not reach the WAL, so an alarm begins with the last tick before it and ends with the next one. */
function listWrittenAlarms({ facts: { wal }, clock }: PastEvidence): readonly PastOutage[] {
  const alarms = wal?.events.filter(({ kind }) => kind.startsWith('nospace-')) ?? [];
  return alarms.flatMap((event, index): PastOutage | [] => {
    const to = event.kind === 'nospace-disarmed' ? clock?.dateEvent(event) : undefined;
    const raised = alarms[index - 1];
    const from = raised?.at ?? wal?.ticks[0]?.[0];
    if (from === undefined || to === undefined) return [];
    return { from, to, reason: 'nospace', isPartial: raised === undefined, source: 'wal' };
  });
}
