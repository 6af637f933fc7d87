import { timings } from '../../core/timings.ts';
import { getQuorumSize, isLearner } from '../../sample/access.ts';
import type { PastAbsence } from './absences.ts';
import type { PastElection } from './elections.ts';
import type { LeaderlessSpan, PastEvidence, PastSource } from './evidence.ts';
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

/** A gap in the WAL counts only together with a failure, because its writers could have stopped on their own. */
export function listPastOutages(evidence: OutageEvidence): readonly PastOutage[] {
  const { clock, leaderless, absences } = evidence;
  const gaps = (clock?.gaps ?? []).filter(({ to }) => to < evidence.span.to);
  const isTransfer = ({ to }: WallSpan) => evidence.elections.some((one) => one.isTransfer && one.at === to);
  const logged = leaderless
    .filter((span) => !isTransfer(span))
    .flatMap((span) => toLoggedOutage(span, gaps, absences) ?? []);
  const others = gaps
    .filter((gap) => !logged.some((outage) => measureOverlapMs(gap, outage) >= 0))
    .flatMap((gap) => explainGap(gap, evidence) ?? []);
  return [...logged, ...others, ...listAlarms(evidence)].sort((a, b) => a.from - b.from);
}

function toLoggedOutage(
  span: LeaderlessSpan,
  gaps: readonly WallSpan[],
  absences: OutageEvidence['absences'],
): PastOutage | undefined {
  const gap = gaps.findLast(({ from, to }) => from <= span.to && to >= span.from - walClockErrorMs);
  const lostAt = findQuorumLoss(span, absences);
  const hasRestarts = haveMostRestarted({ from: gap?.from ?? span.from, to: span.to }, absences);
  // A member notices the loss of its leader only after an election timeout, or when it starts.
  const earliest = span.followsStart && hasRestarts ? -Infinity : span.from - failoverMs;
  const from = Math.max(earliest, Math.min(span.from, gap?.from ?? Infinity, lostAt ?? Infinity));
  // Members that are started one after another wait for each other, which interrupts nothing in a new cluster.
  if (span.to - from < minOutageMs || (span.followsStart && !hasRestarts)) return undefined;
  const isLoss = lostAt !== undefined || hasRestarts || span.to - span.from > failoverMs;
  const isPartial = span.followsStart && gap === undefined;
  return { from, to: span.to, reason: isLoss ? 'quorum-lost' : 'election', isPartial, source: 'log' };
}

/** Returns the first time in the period at which too many voters were absent for a quorum. */
function findQuorumLoss(span: WallSpan, absences: OutageEvidence['absences']): number | undefined {
  const all = absences.flat();
  const countAbsent = (at: number) => all.filter(({ from, to }) => from <= at && to > at + minOutageMs).length;
  const onsets = all.filter((absence) => measureOverlapMs(absence, span) > 0).map(({ from }) => from);
  return onsets.sort((a, b) => a - b).find((at) => countAbsent(at) > countTolerated(absences));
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

function explainGap(gap: WallSpan, { elections, absences }: OutageEvidence): PastOutage | undefined {
  const election = elections.find(({ walAt }) => walAt === gap.to);
  if (election === undefined || election.isTransfer) return undefined;
  if (haveMostRestarted({ ...gap, to: gap.to + walClockErrorMs }, absences))
    return { ...gap, reason: 'quorum-lost', source: 'wal' };
  const isSoleVoter = absences.length === 1;
  return isSoleVoter || gap.to - gap.from <= maxFailoverGapMs
    ? { ...gap, reason: 'election', source: 'wal' }
    : undefined;
}

/** Each member raises an alarm of its own, and all are disarmed together. */
function listAlarms({ logged }: PastEvidence): readonly PastOutage[] {
  const outages: PastOutage[] = [];
  let from: number | undefined;
  for (const { kind, at } of logged) {
    if (kind === 'nospace-raised') from ??= at;
    if (kind !== 'nospace-disarmed' || from === undefined) continue;
    outages.push({ from, to: at, reason: 'nospace', source: 'log' });
    from = undefined;
  }
  return outages;
}
