import type { LogEvent, PastSample } from '../../sample/past-sample.ts';
import type { ClusterSample, MemberSample } from '../../sample/sample.ts';
import type { WalClock, WallSpan } from './wal-clock.ts';

/** The source of an event from before the first sample. */
export type PastSource = 'log' | 'wal' | 'start-time';

export type PastEvidence = {
  /** The window, which ends with the first sample. */
  readonly span: WallSpan;
  readonly facts: PastSample;
  /** The sample that has the facts. */
  readonly sample: ClusterSample;
  readonly clock: WalClock | undefined;
  /** The events of the log within the window. */
  readonly logged: readonly LogEvent[];
  /** The running process logs only warnings, so its log has no election, start or reconnection. */
  readonly isLogQuiet: boolean;
  /** The highest raft term in the first sample, or 0. */
  readonly term: number;
};

/** A period in which the local member had no leader. `to` is Infinity if it lasts until the first sample. */
export type LeaderlessSpan = WallSpan & {
  /** The member was starting, so the period can have begun earlier. */
  readonly followsStart: boolean;
  /** It took part in the election that ended the period, rather than finding a leader that the others had. */
  readonly hasVoted: boolean;
  readonly winnerId?: string | undefined;
  /** By how much the term rose. Without pre-vote, a member raises it with each election that it cannot win. */
  readonly terms: number;
};

export function listLeaderlessSpans(logged: readonly LogEvent[]): readonly LeaderlessSpan[] {
  const spans: LeaderlessSpan[] = [];
  let open: { readonly from: number; readonly followsStart: boolean; readonly term: number | undefined } | undefined;
  let lastTerm: number | undefined;
  let votedTerm: number | undefined;
  for (const { kind, at, term, memberId: winnerId } of omitBriefLeaders(logged)) {
    if (kind === 'vote') votedTerm = term;
    else if (kind === 'stop') open = undefined;
    else if (kind === 'start') open = { from: at, followsStart: true, term: lastTerm };
    else if (kind === 'leader-lost') open ??= { from: at, followsStart: false, term };
    else if (kind === 'leader') {
      if (open)
        spans.push({
          ...open,
          to: at,
          winnerId,
          hasVoted: votedTerm === term,
          terms: (term ?? 0) - (open.term ?? term ?? 0),
        });
      open = undefined;
      lastTerm = term;
      votedTerm = undefined;
    }
  }
  return open ? [...spans, { ...open, to: Infinity, hasVoted: false, terms: 0 }] : spans;
}

const minLeadershipMs = 1000;

/** Drops a leader that a starting member loses again at once, so that the outage counts as one period. */
function omitBriefLeaders(logged: readonly LogEvent[]): readonly LogEvent[] {
  let isStarting = false;
  return logged.filter(({ kind, at }, index) => {
    if (kind === 'start') isStarting = true;
    if (kind !== 'leader' || !isStarting) return true;
    const lostAt = logged.slice(index).find((event) => event.kind === 'leader-lost')?.at ?? Infinity;
    isStarting = lostAt - at <= minLeadershipMs;
    return !isStarting;
  });
}

export function wasCordonedAt(at: number, { node, name }: MemberSample, facts: PastSample): boolean {
  if (node?.cordoned && (node.cordonedAt ?? Infinity) <= at) return true;
  const own = (facts.wal?.events ?? []).filter((event) => event.node === (node?.name ?? name));
  return own.findLast((event) => event.at <= at && event.kind !== 'reboot')?.kind === 'cordon';
}
