import { getQuorumSize } from '../model/sample/access.ts';
import { formatDuration, joinLabels } from '../util/format.ts';
import type { ServerEvent } from './events.ts';
import { exitKinds } from './exits.ts';
import { getPeerId } from './format-line.ts';
import { isConnectionError, type RoutineTest, settleMs, startupMs } from './lifecycle.ts';
import { type LineStats, toLineStats, toLogLine } from './line-stats.ts';
import { listTallyEvents, type MemberTally } from './member-tally.ts';
import { type LogKind, peerLoss } from './patterns/log-pattern.ts';

export type MemberLog = {
  readonly label: string;
  readonly id: string | undefined;
  readonly parts: readonly MemberTally[];
};

/** A stop on request, and the successful start after it. Times are in epoch ms. */
export type CleanRestart = {
  readonly label: string;
  readonly id: string;
  readonly stoppedAt: number;
  readonly startedAt: number;
  readonly servingAt: number;
  /** When it asked another member to take over as the leader. */
  readonly transferredAt: number | undefined;
};

export type RestartReview = {
  /** The restarts that kept quorum and that the log of every peer confirms, oldest first. */
  readonly planned: readonly CleanRestart[];
  /** Set if so many members were stopped at once that quorum was lost. */
  readonly overlap: LineStats | undefined;
  /** Set if there are too many members for a review. */
  readonly limitNote?: string;
};

export const overlappingStopsKind: LogKind = {
  id: 'overlapping-stops',
  title: 'quorum lost during restarts',
  severity: 'warning',
  explains: peerLoss,
  advice: 'overlapping-stops',
};

/** The clocks of healthy members differ by less than this, and some formats have only whole seconds. */
const skewMs = 2000;

/** Bounds the work, which is quadratic. A cluster has far fewer members. */
const maxMembers = 20;

/** One member cannot tell the clean stop of a peer from a crash. The peer's own log can. */
export function reviewRestarts(logs: readonly MemberLog[]): RestartReview {
  if (logs.length < 2) return { planned: [], overlap: undefined };
  if (logs.length > maxMembers) {
    const limitNote = `Restarts are not compared among more than ${maxMembers} members, so a planned one can look like a failure. Pass the logs of one cluster.`;
    return { planned: [], overlap: undefined, limitNote };
  }
  const events = new Map(logs.map(({ id, parts }) => [id, listTallyEvents(parts)]));
  const restarts = logs.flatMap(listCleanRestarts).toSorted((a, b) => a.stoppedAt - b.stoppedAt);
  const listContacts = (id: string, { startedAt, servingAt }: CleanRestart, withinMs = startupMs) => {
    const isContact = ({ kind, at }: ServerEvent) =>
      kind === 'peer-back' && at >= startedAt - skewMs && at <= servingAt + withinMs;
    return new Set((events.get(id) ?? []).filter(isContact).flatMap(({ memberId }) => memberId ?? []));
  };
  const outages = restarts.flatMap((restart) => {
    const peers = listContacts(restart.id, restart).add(restart.id);
    const { stoppedAt } = restart;
    const stopped = restarts.filter(
      (other) => peers.has(other.id) && other.stoppedAt <= stoppedAt && stoppedAt < other.servingAt,
    );
    const down = new Set(stopped.map(({ id }) => id));
    // A peer that connects much later can be a new member.
    const { size } = new Set([...down, ...listContacts(restart.id, restart, settleMs)]);
    return size > 1 && size - down.size < getQuorumSize(size) ? [stopped] : [];
  });
  const isConfirmed = (restart: CleanRestart) => {
    const peers = [...listContacts(restart.id, restart)];
    return peers.length > 0 && peers.every((id) => listContacts(id, restart).has(restart.id));
  };
  const inOutage = new Set(outages.flat());
  const planned = restarts.filter((restart) => !inOutage.has(restart) && isConfirmed(restart));
  const last = outages.at(-1);
  return { planned, overlap: last && describeOverlap(last) };
}

/** Tests whether a transient message is about the planned restart of a peer. */
export function createPlannedTest(planned: readonly CleanRestart[]): RoutineTest {
  return (kind, line) => {
    const { at } = line;
    if (at === undefined || planned.length === 0) return false;
    if (kind.id === 'lost-leader' || kind.id === 'slow-read-index')
      return planned.some(({ transferredAt }) => transferredAt !== undefined && Math.abs(at - transferredAt) <= skewMs);
    if (kind.isFallback ? !isConnectionError(line) : !aboutPeer.includes(kind.id)) return false;
    const peer = getPeerId(line);
    return planned.some(
      ({ id, stoppedAt, servingAt }) => id === peer && at >= stoppedAt - skewMs && at <= servingAt + settleMs,
    );
  };
}

const aboutPeer = ['peer-lost', 'network-full', 'name-not-resolved'];

export function describeRestarts(planned: readonly CleanRestart[]): string {
  const members = [...new Set(planned.map(({ label }) => label))].map((label) => ({ label }));
  const longest = formatDuration(Math.max(...planned.map(({ stoppedAt, servingAt }) => servingAt - stoppedAt)) / 1000);
  if (members.length === 1) return `clean restart of ${joinLabels(members)}, down for ${longest}`;
  return `clean rolling restart of ${joinLabels(members)}, each down for at most ${longest}`;
}

function listCleanRestarts({ label, id, parts }: MemberLog): readonly CleanRestart[] {
  if (id === undefined) return [];
  const events = listTallyEvents(parts).filter(({ at }) => at > 0);
  const failures = parts.flatMap(({ reports }) => reports).filter(({ kind }) => kind !== exitKinds.stopped);
  const findNext = (kind: ServerEvent['kind'], after: number) =>
    events.find((next) => next.kind === kind && next.at > after)?.at ?? Number.POSITIVE_INFINITY;
  return events.flatMap(({ kind, at: stoppedAt }) => {
    if (kind !== 'stop') return [];
    const startedAt = findNext('start', stoppedAt);
    const servingAt = findNext('serving', startedAt - 1);
    const isFirstAttempt = servingAt < findNext('start', startedAt);
    if (!isFirstAttempt || failures.some(({ at = 0 }) => at >= stoppedAt - skewMs && at <= servingAt)) return [];
    const transferredAt = events.find(
      (other) => other.kind === 'transfer' && other.at > stoppedAt - skewMs && other.at < startedAt,
    )?.at;
    return [{ label, id, stoppedAt, startedAt, servingAt, transferredAt }];
  });
}

function describeOverlap(stopped: readonly CleanRestart[]): LineStats {
  const from = Math.max(...stopped.map(({ stoppedAt }) => stoppedAt));
  const to = Math.min(...stopped.map(({ servingAt }) => servingAt));
  const members = [...new Set(stopped.map(({ label }) => label))].map((label) => ({ label }));
  const cause =
    members.length === 1 ? 'was stopped while only one other member was running' : 'were stopped at the same time';
  const message = `no quorum for ${formatDuration((to - from) / 1000)}: ${joinLabels(members)} ${cause}`;
  const first = Math.min(...stopped.map(({ stoppedAt }) => stoppedAt));
  return { ...toLineStats(toLogLine(message, from)), first, last: to };
}
