import { timings } from '../../core/timings.ts';
import { isLearner } from '../../sample/access.ts';
import { lookBackSeconds, type PastSample } from '../../sample/past-sample.ts';
import { findMemberLabel, type ReportedLeader } from '../../sample/raft-status.ts';
import type { ClusterSample, MemberSample } from '../../sample/sample.ts';
import { type Episode, maxEpisodes } from '../episodes/episodes.ts';
import { getLocalStartTime } from '../episodes/process-start.ts';
import type { SampleTime, ValueChange } from '../store/value-changes.ts';
import type { WritesState } from '../write-availability.ts';
import { addRestarts, listLostConnections, listOwnAbsences, type PastAbsence, toOwnAbsence } from './absences.ts';
import { listPastElections, type PastElection } from './elections.ts';
import {
  type LeaderlessSpan,
  listLeaderlessSpans,
  type PastEvidence,
  type PastSource,
  wasCordonedAt,
} from './evidence.ts';
import { findLeaderlessScope, type LeaderlessScope, listPastOutages, type PastOutage } from './outages.ts';
import { listPastStarts } from './restarts.ts';
import { createWalClock, measureOverlapMs, type WalClock } from './wal-clock.ts';

/**
 * The time before the first sample, in the terms of the history. Its episodes, leaders and write states come before the
 * watched ones in the same lists, and have negative sample numbers.
 */
export type Past = {
  readonly facts: PastSample;
  /** The time of the first sample. */
  readonly until: number;
  readonly clock: WalClock | undefined;
  readonly isLogQuiet: boolean;
  /** By member ID. All have ended. */
  readonly episodes: ReadonlyMap<string, readonly Episode[]>;
  readonly leaders: readonly ValueChange<ReportedLeader>[];
  readonly writes: readonly ValueChange<WritesState>[];
  readonly elections: readonly PastElection[];
  /** No election is missing from this time on. */
  readonly electionsFrom: number;
  readonly outages: readonly PastOutage[];
  /** First starts, and the beginnings of the absences that the first sample still shows. */
  readonly notes: readonly PastNote[];
};

export type PastNote = {
  readonly kind: 'started' | 'went-away' | 'lost-leader';
  readonly memberId: string;
  readonly at: number;
  readonly source: PastSource;
};

type WithPast = { changes(name: 'past'): readonly ValueChange<Past>[] };

export const getPast = (moment: WithPast): Past | undefined => moment.changes('past').at(-1)?.value;

/** The time of the first sample, and its highest raft term. */
export type PastEnd = SampleTime & { readonly term?: bigint | undefined };

/** `sample` has the facts. */
export function derivePast(facts: PastSample, sample: ClusterSample, first: PastEnd): Past {
  const span = { from: first.at - lookBackSeconds * 1000, to: first.at };
  const clock = facts.wal && createWalClock(facts.wal, first.at);
  const { events = [], infoAt = Infinity } = facts.log ?? {};
  const startedAt = getLocalStartTime(sample.members.find(({ id }) => id === facts.memberId)?.metrics) ?? 0;
  const isLogQuiet = infoAt === 0 || infoAt < startedAt - timings.startSeconds * 1000;
  // A quiet log has the loss of a peer but not its return. A delay is complete in itself.
  const logged = events.filter(
    ({ at, seconds }) => at >= span.from && at <= span.to && (!isLogQuiet || seconds !== undefined),
  );
  const evidence = { span, facts, sample, clock, logged, isLogQuiet, term: Number(first.term ?? 0) };
  const toTime = (at: number): SampleTime => ({
    sampleNumber: Math.min(-1, Math.floor((at - first.at) / 2000)),
    at,
    mono: first.mono + at - first.at,
  });
  const leaderless = listLeaderlessSpans(logged).map((one) => ({ ...one, scope: findLeaderlessScope(one, evidence) }));
  const { absences, notes } = listAbsences(evidence, leaderless);
  const { elections, from: electionsFrom } = listPastElections(evidence);
  const outages = listPastOutages({
    ...evidence,
    elections,
    leaderless: leaderless.filter(({ scope }) => scope === 'cluster'),
    absences: sample.members.filter((member) => !isLearner(member)).map(({ id }) => absences.get(id) ?? []),
  });
  const toEpisodes = (member: MemberSample) =>
    (absences.get(member.id) ?? [])
      .filter(({ to }) => to <= span.to)
      .map((absence, index, all) => toEpisode(absence, all[index - 1], { member, facts, elections, toTime }))
      .slice(-maxEpisodes);
  return {
    facts,
    until: first.at,
    clock,
    isLogQuiet,
    episodes: new Map(sample.members.map((member) => [member.id, toEpisodes(member)])),
    leaders: listLeaders(elections, outages, electionsFrom, sample).map(({ at, value }) => ({ ...toTime(at), value })),
    writes: outages.flatMap(({ from, to }): ValueChange<WritesState>[] => [
      { ...toTime(from), value: 'fail' },
      { ...toTime(to), value: 'ok' },
    ]),
    elections,
    electionsFrom,
    outages,
    notes,
  };
}

/** If the local member was away itself, its lost connections say nothing about its peers. */
function listAbsences(evidence: PastEvidence, leaderless: readonly (LeaderlessSpan & { scope: LeaderlessScope })[]) {
  const { logged, sample, facts, span } = evidence;
  const losses = listLostConnections(
    logged,
    sample.members.map(({ id }) => id),
  );
  const cutOff = leaderless.flatMap((one) => {
    if (one.scope === 'cluster' || one.followsStart || one.to === Infinity) return [];
    const absence = toOwnAbsence(one, one.scope === 'member' ? 'cut-off' : 'isolated', [...losses.values()].flat());
    return one.to - one.from > timings.electionSeconds * 1000 ? absence : [];
  });
  const own = listOwnAbsences(logged, cutOff);
  const absences = new Map<string, readonly PastAbsence[]>();
  const notes: PastNote[] = [];
  for (const member of sample.members) {
    const { id: memberId } = member;
    const isLocal = memberId === facts.memberId;
    const starts = listPastStarts(member, evidence);
    const isOwnFault = (absence: PastAbsence) =>
      !isLocal && absence.starts.length === 0 && own.some((one) => measureOverlapMs(one, absence) > 0);
    const all = addRestarts(member, isLocal ? own : (losses.get(memberId) ?? []), starts, evidence);
    const kept = all.filter((absence) => !isOwnFault(absence));
    absences.set(memberId, kept);
    for (const { from, to } of kept)
      if (to > span.to) notes.push({ kind: 'went-away', memberId, at: from, source: 'log' });
    for (const { at, source } of starts)
      if (!kept.some((absence) => absence.starts.includes(at))) notes.push({ kind: 'started', memberId, at, source });
    const ongoing = isLocal ? leaderless.find(({ to, followsStart }) => to === Infinity && !followsStart) : undefined;
    if (ongoing) notes.push({ kind: 'lost-leader', memberId, at: ongoing.from, source: 'log' });
  }
  return { absences, notes };
}

type EpisodeContext = {
  readonly member: MemberSample;
  readonly facts: PastSample;
  readonly elections: readonly PastElection[];
  readonly toTime: (at: number) => SampleTime;
};

function toEpisode(absence: PastAbsence, previous: PastAbsence | undefined, context: EpisodeContext): Episode {
  const { kind, from, to, isPartial, starts, source } = absence;
  const { member, elections, toTime } = context;
  const start = toTime(from);
  const end = from === to ? start : toTime(to);
  const marginMs = timings.failoverSeconds * 1000;
  const earlierStarts = [previous?.starts.at(-1), ...starts];
  return {
    kind,
    start,
    end,
    lastSeenAt: isPartial ? undefined : from,
    wasLeader: elections.some(({ at, fromId }) => fromId === member.id && at > from - marginMs && at < to + marginMs),
    wasPlanned: wasCordonedAt(from, member, context.facts),
    outcome: decideOutcome(starts.length, kind === 'port-closed'),
    exits: starts.map((at, index) => {
      const [endedAt, startedAt] = [index === 0 ? Math.min(from, at) : at, earlierStarts[index]];
      return { endedAt, seconds: startedAt && (endedAt - startedAt) / 1000, evidence: 'files' };
    }),
    restarts: starts.map((at) => ({ ...toTime(Math.min(at, to)), after: from, isFirstSighting: false })),
    source,
  };
}

/** The ID and the name of a leader are empty if no source has them. */
function listLeaders(
  elections: readonly PastElection[],
  outages: readonly PastOutage[],
  from: number,
  sample: ClusterSample,
): readonly { readonly at: number; readonly value: ReportedLeader }[] {
  const toLeader = (id: string | undefined, term: number): ReportedLeader => {
    const name = id === undefined ? '' : findMemberLabel(sample, id);
    return { state: 'leader', id: id ?? '', name, term: BigInt(term) };
  };
  let lastAt = -Infinity;
  return elections.flatMap(({ at, term, fromId, toId }, index) => {
    const outage = outages.find(
      (one) => one.reason !== 'nospace' && one.from > lastAt && one.from < at && one.to >= at,
    );
    lastAt = at;
    return [
      ...(index === 0 ? [{ at: Math.min(from, outage?.from ?? at), value: toLeader(fromId, term - 1) }] : []),
      ...(outage ? [{ at: outage.from, value: { state: 'none' } as const }] : []),
      { at, value: toLeader(toId, term) },
    ];
  });
}

function decideOutcome(starts: number, wasPortClosed: boolean): 'restarted' | 'unconfirmed' | 'same-process' {
  if (starts > 0) return 'restarted';
  return wasPortClosed ? 'unconfirmed' : 'same-process';
}
