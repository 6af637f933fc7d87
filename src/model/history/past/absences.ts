import { timings } from '../../core/timings.ts';
import type { AbsenceKind } from '../../sample/absence.ts';
import type { LogEvent } from '../../sample/past-sample.ts';
import type { MemberSample } from '../../sample/sample.ts';
import { getLocalStartTime } from '../episodes/process-start.ts';
import type { LeaderlessSpan, PastEvidence, PastSource } from './evidence.ts';
import type { PastStart } from './restarts.ts';
import { measureOverlapMs, type WallSpan } from './wal-clock.ts';

/** `from` equals `to` for a restart whose downtime is unknown. */
export type PastAbsence = Absence & {
  readonly starts: readonly number[];
  readonly source: PastSource;
};

type Absence = WallSpan & {
  readonly kind: AbsenceKind;
  /** It began at an unknown earlier time. */
  readonly isPartial?: boolean | undefined;
};

/** etcd logs a failing probe this often. */
const probeIntervalMs = 5000;
/** etcd gives up on a peer's stream after this long without a message. */
const peerTimeoutMs = 5000;
/** A connection that is lost again within this time never worked. */
const reconnectMs = 2000;
/** A connection that recovers sooner was only stale, which is normal after a peer's reboot. */
const minAbsenceMs = 1000;

/** The periods in which the local member had no connection to each peer. `to` is Infinity if it still has none. */
export function listLostConnections(logged: readonly LogEvent[], ids: readonly string[]) {
  const all = new Map(ids.map((id) => [id, listLosses(logged, id)]));
  // A member that was paused finds that all its connections have timed out, and has them back at once.
  const isSingle = (loss: Loss) =>
    loss.kind === 'silent' &&
    ids.length > 2 &&
    [...all.values()].flat().every((other) => other === loss || measureOverlapMs(other, loss) < 0);
  const isAbsence = (loss: Loss) =>
    loss.isPartial ||
    (loss.longestMs ?? Infinity) >= minAbsenceMs ||
    loss.to - loss.noticedAt > timings.startSeconds * 1000 ||
    isSingle(loss);
  return new Map([...all].map(([id, losses]): [string, readonly Absence[]] => [id, losses.filter(isAbsence)]));
}

type Loss = Omit<Absence, 'to'> & { to: number; noticedAt: number; retriedAt?: number; longestMs?: number };

function listLosses(logged: readonly LogEvent[], peerId: string): readonly Loss[] {
  const losses: Loss[] = [];
  for (const event of omitShutdowns(logged)) {
    const { kind, at, memberId } = event;
    const last = losses.at(-1);
    const isOpen = last?.to === Infinity;
    // The local member stopped, so its log does not show when this peer reconnected.
    if (isOpen && (kind === 'stop' || kind === 'start')) losses.pop();
    if (memberId !== peerId) continue;
    if (kind === 'peer-back' && isOpen) endLoss(last, at);
    if (kind !== 'peer-closed' && kind !== 'peer-timeout') continue;
    if (last !== undefined && at - last.to < reconnectMs) Object.assign(last, { retriedAt: at, to: Infinity });
    else losses.push({ ...findOnset(logged, event, last?.to ?? 0), noticedAt: at, to: Infinity });
  }
  return losses;
}

/** A host that loses power closes no connection, so until it is back, only the failed probes can show its absence. */
function findOnset(logged: readonly LogEvent[], loss: LogEvent, connectedAt: number): Omit<Absence, 'to'> {
  const probes = logged.filter(({ kind, memberId }) => kind === 'probe-failed' && memberId === loss.memberId);
  let from = loss.at;
  // The first line after a reconnection still reports an older probe.
  for (const { at } of probes.reverse())
    if (at < from && from - at <= 2 * probeIntervalMs && at - connectedAt > probeIntervalMs) from = at;
  if (from < loss.at - peerTimeoutMs) return { kind: 'silent', from, isPartial: true };
  return loss.kind === 'peer-closed'
    ? { kind: 'port-closed', from: loss.at }
    : { kind: 'silent', from: loss.at - peerTimeoutMs };
}

function endLoss(loss: Loss, at: number): void {
  loss.to = at;
  loss.longestMs = Math.max(loss.longestMs ?? 0, at - (loss.retriedAt ?? loss.noticedAt));
}

/** A member that is stopping closes its connections itself. */
function omitShutdowns(logged: readonly LogEvent[]): readonly LogEvent[] {
  let isStopping = false;
  return logged.filter(({ kind }) => {
    if (kind === 'stop' || kind === 'start') isStopping = kind === 'stop';
    return kind === 'stop' || !isStopping;
  });
}

/** The periods in which the local member was stopped, was late with its heartbeats, or was cut off. */
export function listOwnAbsences(logged: readonly LogEvent[], cutOff: readonly Absence[]): readonly Absence[] {
  const absences = logged.flatMap(({ kind, at, seconds = 0 }, index): Absence | [] => {
    if (kind === 'late-heartbeat' || kind === 'slow-fsync')
      return seconds > timings.pauseSeconds ? { kind: 'hung', from: at - seconds * 1000, to: at } : [];
    const start = kind === 'stop' ? logged.slice(index).find((event) => event.kind === 'start') : undefined;
    return kind === 'stop' ? { kind: 'port-closed', from: at, to: start?.at ?? Infinity } : [];
  });
  const merged: Absence[] = [];
  for (const absence of [...absences, ...cutOff].sort((a, b) => a.from - b.from)) {
    const last = merged.at(-1);
    if (last === undefined || absence.from > last.to) merged.push(absence);
    else merged[merged.length - 1] = { ...last, to: Math.max(last.to, absence.to) };
  }
  return merged;
}

/** A member is cut off from the moment that it loses its peers, which is before it gives up on its leader. */
export function toOwnAbsence(span: LeaderlessSpan, kind: AbsenceKind, losses: readonly WallSpan[]): Absence {
  const earliest = span.from - timings.failoverSeconds * 1000;
  const onsets = losses.filter((loss) => loss.from >= earliest && measureOverlapMs(loss, span) > 0);
  return {
    kind,
    from: Math.min(span.from, ...onsets.map(({ from }) => from)),
    to: span.to,
    isPartial: onsets.length === 0,
  };
}

/**
 * The log is exact, and start times are accurate to a second. The WAL is later, because a member announces its start
 * only once it has a leader.
 */
const startMarginsMs: Readonly<Record<PastSource, { readonly before: number; readonly after: number }>> = {
  log: { before: 0, after: 2000 },
  'start-time': { before: 2000, after: 2000 },
  wal: { before: 2000, after: 20_000 },
};

/** Adds each restart to the absence that it ended. Returns the finished absences, oldest first. */
export function addRestarts(
  member: MemberSample,
  absences: readonly Absence[],
  starts: readonly PastStart[],
  { span }: PastEvidence,
): readonly PastAbsence[] {
  const findAbsence = ({ at, source }: PastStart) =>
    absences.findLast(
      ({ from, to }) => at > from - startMarginsMs[source].before && at < to + startMarginsMs[source].after,
    );
  const isOlder = ({ from }: WallSpan) =>
    (getLocalStartTime(member.metrics) ?? Infinity) < from - startMarginsMs['start-time'].before;
  const seen = absences.map((absence): PastAbsence => {
    const own = starts.filter((start) => findAbsence(start) === absence).map(({ at }) => at);
    let { kind } = absence;
    // A host that stays up closes the connections of a process that exits.
    if (own.length > 0 && kind === 'silent') kind = 'host-unreachable';
    if (own.length === 0 && kind === 'port-closed' && isOlder(absence)) kind = 'silent';
    return { from: absence.from, to: absence.to, isPartial: absence.isPartial, kind, starts: own, source: 'log' };
  });
  const unseen = starts
    .filter((start) => start.isRestart && findAbsence(start) === undefined)
    .map(({ at, source }): PastAbsence => ({ from: at, to: at, kind: 'unobserved', starts: [at], source }));
  return [...seen, ...unseen].filter(({ to }) => to >= span.from).sort((a, b) => a.from - b.from);
}
