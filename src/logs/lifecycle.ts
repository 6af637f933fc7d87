import { classifyElection } from '../model/history/past/elections.ts';
import { isStoredEvent, type ServerEvent } from './events.ts';
import { maxShutdownMs } from './exits.ts';
import { getMessageWithError, getPeerId } from './format-line.ts';
import type { LogLine } from './parse/log-entry.ts';
import type { LogKind } from './patterns/log-pattern.ts';

/** The members of a healthy cluster start within this time of each other. */
export const startupMs = 120_000;
/** Some log formats have only whole seconds. */
export const precisionMs = 1000;
/** After connecting, the prober still reports its last result, and a new member has yet to learn the member list. */
export const settleMs = 6000;
const settling = /prober|health check|failed to find (?:local node|remote peer|member)/;
/** An election can take a few rounds. */
const electionMs = 10_000;
const connectionError = /rafthttp|dial|conn|stream|EOF|timeout|timed out|deadline|closed|stopp|cancel|leader/i;

export const isConnectionError = (line: LogLine): boolean => connectionError.test(getMessageWithError(line));

export type RoutineTest = (kind: LogKind, line: LogLine) => boolean;

/**
 * Tests whether a transient message belongs to a shutdown, a leadership transfer, a removal or a start. `events` is
 * sorted by time, because a journal is read newest first, and rotated files come in any order.
 */
export function createRoutineTest(events: readonly ServerEvent[]): RoutineTest {
  const byKind = Map.groupBy(events, ({ kind }) => kind);
  const list = (kind: ServerEvent['kind'], from: number, to: number): readonly ServerEvent[] =>
    byKind.get(kind)?.filter(({ at }) => at >= from && at <= to) ?? [];
  const has = (kind: ServerEvent['kind'], from: number, to: number) =>
    byKind.get(kind)?.some(({ at }) => at >= from && at <= to) ?? false;

  const isRemoved = (id: string | undefined, at: number) =>
    list('peer-removed', at - settleMs, at + precisionMs).some(({ memberId }) => memberId === id);

  function isTransfer(at: number): boolean {
    const [leader] = list('leader', at, at + startupMs);
    const near = events.filter((event) => Math.abs(event.at - at) <= startupMs && !isRemoved(event.memberId, event.at));
    // A log does not show whether pre-vote is on, and a warning needs evidence.
    return (
      leader !== undefined && classifyElection(near.filter(isStoredEvent), leader, { usesPreVote: true }) === 'transfer'
    );
  }

  /** Whether the line was logged between `begin` and the first `end` after it. */
  function isWaiting(line: LogLine, at: number, begin: ServerEvent['kind'], end: ServerEvent['kind']): boolean {
    return list(begin, at - startupMs, at + precisionMs).some(({ at: from, memberId: peer }) => {
      if (peer !== undefined && (getPeerId(line) ?? peer) !== peer) return false;
      const ends = list(end, from, from + startupMs).filter((other) => other.memberId === peer);
      const delayMs = peer !== undefined && settling.test(getMessageWithError(line)) ? settleMs : 0;
      return ends.length > 0 && ends.every((other) => at <= other.at + delayMs);
    });
  }

  return ({ id }, line) => {
    const { at } = line;
    if (at === undefined) return id === 'no-leader' && (byKind.has('leader') || byKind.has('victory'));
    if (id === 'other-error' && !isConnectionError(line)) return false;
    if (list('stop', at - maxShutdownMs, at).some((stop) => !has('start', stop.at, at))) return true;
    if (id === 'no-leader' && electionEnds.some((kind) => has(kind, at, at + electionMs))) return true;
    if (id === 'lost-leader') return isTransfer(at);
    if (byKind.has('peer-removed') && isRemoved(getPeerId(line), at)) return true;
    return isWaiting(line, at, 'start', 'serving') || isWaiting(line, at, 'peer-added', 'peer-back');
  };
}

const electionEnds = ['leader', 'victory', 'stop'] as const;
