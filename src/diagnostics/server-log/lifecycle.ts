import { maxShutdownMs } from './exits.ts';
import { getMessageWithError, getPeerId } from './format-line.ts';
import type { LogLine } from './parse/log-entry.ts';
import { joinRegexes, type LogKind } from './patterns/log-pattern.ts';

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
  peerActive: /peer (?:\w+ )?became active/,
  elected: /elected leader|changed leader|became leader/,
  transfer: /starts to transfer leadership|received MsgTimeoutNow/,
  vote: /received a MsgVote message with higher term/,
  preVote: /cast MsgPreVote|became (?:pre-)?candidate/,
} as const;

const milestoneEntries = Object.entries(milestoneMessages) as [Milestone['type'], RegExp][];
const anyMilestone = new RegExp(joinRegexes(...Object.values(milestoneMessages)).source);

export function toMilestone(line: LogLine): Milestone | undefined {
  const { level, message, at = 0 } = line;
  if (level === 'warning' || !anyMilestone.test(message)) return undefined;
  const [type] = milestoneEntries.find(([, regex]) => regex.test(message)) ?? [];
  return type && { type, at, peer: getPeerId(line) };
}

/** The members of a healthy cluster start within this time of each other. */
const startupMs = 120_000;
/** Some log formats have only whole seconds. */
const precisionMs = 1000;
/** After connecting, the prober still reports its last result, and a new member has yet to learn the member list. */
const settleMs = 6000;
/** A rolling restart moves the leader at most this often within `startupMs`. */
const maxTransfers = 3;

/** Whether a transient message belongs to a shutdown, a leadership transfer, or a start that succeeded. */
export function isRoutine(kind: LogKind, line: LogLine, milestones: readonly Milestone[]): boolean {
  const { at } = line;
  if (at === undefined) return kind.id === 'no-leader' && milestones.some(({ type }) => type === 'elected');
  const nearby = milestones.filter((milestone) => Math.abs(milestone.at - at) <= startupMs);
  const list = (wanted: Milestone['type'], from: number, to = Number.POSITIVE_INFINITY) =>
    nearby.filter(({ type, at: time }) => type === wanted && time >= from && time <= to);
  const has = (...args: Parameters<typeof list>) => list(...args).length > 0;

  if (list('stop', at - maxShutdownMs, at).some((stop) => !has('start', stop.at, at))) return true;
  if (kind.id === 'no-leader') return has('elected', at) || has('stop', at, at + maxShutdownMs);
  if (kind.id === 'lost-leader') {
    const follows = (type: Milestone['type']) => has(type, at - precisionMs, at);
    const hasPreVote = list('preVote', at - precisionMs, at).some((preVote) => !has('elected', preVote.at, at - 1));
    // A member that has a leader votes without a pre-vote only if that leader has handed over.
    const isTransfer = follows('transfer') || (follows('vote') && !hasPreVote);
    return isTransfer && list('vote', 0).length <= maxTransfers && has('elected', at);
  }
  const peer = getPeerId(line);
  const isBeforeFirst = (begin: Milestone['type'], end: Milestone['type'], delayMs: number) => {
    const isSamePeer = (other: Milestone) => begin === 'start' || peer === undefined || other.peer === peer;
    return list(begin, 0, at)
      .filter(isSamePeer)
      .some((first) => {
        const ends = list(end, first.at).filter((other) => begin === 'start' || other.peer === first.peer);
        return ends.length > 0 && ends.every((other) => at <= other.at + delayMs);
      });
  };
  const delayMs = /prober|health check|failed to find (?:local node|remote peer|member)/.test(getMessageWithError(line))
    ? settleMs
    : 0;
  return isBeforeFirst('start', 'serving', 0) || isBeforeFirst('peerAdded', 'peerActive', delayMs);
}
