import { joinRegexes } from '../model/core/etcd-errors.ts';
import { maxShutdownMs } from './exits.ts';
import { getMessageWithError, getPeerId } from './format-line.ts';
import type { LogLine } from './parse/log-entry.ts';
import type { LogKind } from './patterns/log-pattern.ts';

/**
 * A point in a member's life that gives other lines their meaning. A journal is read newest first, and rotated files
 * come in any order, so everything here compares times instead of relying on the order of lines.
 */
export type Milestone = {
  readonly type: 'start' | 'stop' | keyof typeof milestoneMessages;
  /** Epoch ms, or 0 in a log without timestamps. */
  readonly at: number;
  readonly peer?: string | undefined;
};

const milestoneMessages = {
  serving: /ready to serve client|serving (?:insecure )?client (?:traffic|requests)|published (?:local member|\{Name)/,
  peerAdded: /added (?:remote )?peer/,
  peerRemoved: /removed (?:remote )?peer/,
  peerActive: /peer (?:\w+ )?became active/,
  peerInactive: /peer (?:\w+ )?became inactive/,
  elected: /elected leader|changed leader|became leader/,
  transfer: /starts to transfer leadership|received MsgTimeoutNow/,
  vote: /received a MsgVote message with higher term/,
  preVote: /cast MsgPreVote|became (?:pre-)?candidate/,
} as const;

const milestoneEntries = Object.entries(milestoneMessages) as [Milestone['type'], RegExp][];
const anyMilestone = new RegExp(joinRegexes(...Object.values(milestoneMessages)).source);

export function toMilestone(line: LogLine): Milestone | undefined {
  const { level, message, at = 0 } = line;
  if ((level === 'warning' && !message.includes('peer ')) || !anyMilestone.test(message)) return undefined;
  const [type] = milestoneEntries.find(([, regex]) => regex.test(message)) ?? [];
  return type && { type, at, peer: type.startsWith('peer') ? getPeerId(line) : undefined };
}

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
/** A rolling restart moves the leader at most this often within `startupMs`. */
const maxTransfers = 3;

export const isConnectionError = (line: LogLine): boolean => connectionError.test(getMessageWithError(line));

export type RoutineTest = (kind: LogKind, line: LogLine) => boolean;

/** Tests whether a transient message belongs to a shutdown, a leadership transfer, a removal or a start. */
export function createRoutineTest(milestones: readonly Milestone[]): RoutineTest {
  const byType = Map.groupBy(milestones, ({ type }) => type);
  const list = (type: Milestone['type'], from: number, to: number): readonly Milestone[] =>
    byType.get(type)?.filter(({ at }) => at >= from && at <= to) ?? [];
  const has = (type: Milestone['type'], from: number, to: number) =>
    byType.get(type)?.some(({ at }) => at >= from && at <= to) ?? false;

  const isRemoved = (id: string | undefined, at: number) =>
    list('peerRemoved', at - settleMs, at + precisionMs).some(({ peer }) => peer === id);

  function isTransfer(at: number): boolean {
    const from = at - precisionMs;
    // A member that has a leader votes without a pre-vote only if that leader has handed over.
    const hasPreVote = list('preVote', from, at).some((preVote) => !has('elected', preVote.at, at - 1));
    // 3.4 has no pre-vote by default.
    const hasLostPeer = list('peerInactive', at - startupMs, at).some(
      (lost) =>
        !isRemoved(lost.peer, lost.at) && !list('peerActive', lost.at + 1, at).some(({ peer }) => peer === lost.peer),
    );
    const isRequested = has('transfer', from, at) || (has('vote', from, at) && !hasPreVote && !hasLostPeer);
    return isRequested && list('vote', at - startupMs, at).length <= maxTransfers && has('elected', at, at + startupMs);
  }

  /** Whether the line was logged between `begin` and the first `end` after it. */
  function isWaiting(line: LogLine, at: number, begin: Milestone['type'], end: Milestone['type']): boolean {
    return list(begin, at - startupMs, at + precisionMs).some(({ at: from, peer }) => {
      if (peer !== undefined && (getPeerId(line) ?? peer) !== peer) return false;
      const ends = list(end, from, from + startupMs).filter((other) => other.peer === peer);
      const delayMs = peer !== undefined && settling.test(getMessageWithError(line)) ? settleMs : 0;
      return ends.length > 0 && ends.every((other) => at <= other.at + delayMs);
    });
  }

  return ({ id }, line) => {
    const { at } = line;
    if (at === undefined) return id === 'no-leader' && byType.has('elected');
    if (id === 'other-error' && !isConnectionError(line)) return false;
    if (list('stop', at - maxShutdownMs, at).some((stop) => !has('start', stop.at, at))) return true;
    if (id === 'no-leader' && (has('elected', at, at + electionMs) || has('stop', at, at + electionMs))) return true;
    if (id === 'lost-leader') return isTransfer(at);
    if (byType.has('peerRemoved') && isRemoved(getPeerId(line), at)) return true;
    return isWaiting(line, at, 'start', 'serving') || isWaiting(line, at, 'peerAdded', 'peerActive');
  };
}
