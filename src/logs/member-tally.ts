import { crashLoopExits, maxBackoffSeconds, maxLoopRunSeconds } from '../model/history/episodes/crash-loop.ts';
import type { LoggedRuns, ProbeEvidence } from '../model/sample/log-sample.ts';
import { type ServerEvent, toServerEvents } from './events.ts';
import {
  describeServerExit,
  type ExitReport,
  exitKinds,
  findProbableReason,
  groupExitReports,
  maxShutdownMs,
  type ServerExit,
  type ServiceEvent,
  toExitReport,
} from './exits.ts';
import { createRoutineTest, type RoutineTest } from './lifecycle.ts';
import { addLineStats, type KindResolver, type LineStats, toLineStats, toLogLine } from './line-stats.ts';
import type { LogLine } from './parse/log-entry.ts';
import { clientFailures, type LogKind, type LogPattern } from './patterns/log-pattern.ts';
import { extractLoggedSeconds, matchLogPattern } from './patterns/match-pattern.ts';
import { startPattern } from './patterns/server.ts';
import { createRaftState, mergeRaftStates, type RaftState, trackLostPeer, trackRaftEvent } from './raft-state.ts';
import { findProbeEvidence, isFailedCheck, listRuns } from './runs.ts';
import { readLargeResponse } from './slow-requests.ts';

/** Accumulates one member's lines while the log is read. */
export type MemberTally = {
  readonly kinds: Map<LogKind, LineStats>;
  readonly raft: RaftState;
  reports: ExitReport[];
  starts: number[];
  /** A member repeats some events throughout an outage. They have their own limit, so that its start is kept. */
  readonly events: Readonly<Record<'single' | 'repeated', ServerEvent[]>>;
  /** When it last failed a request to /health, /livez or /readyz. */
  failedChecks: number[];
  /** Transient messages, which are counted once the events around them are known. */
  pending: { readonly kind: LogKind; readonly line: LogLine }[];
  lastStart?: Position | undefined;
  /** The time of its oldest line. */
  firstAt?: number | undefined;
  /** The member's newest line, and the one that was read last. Hints that follow an error are skipped for that. */
  newest?: LogLine | undefined;
  previous?: LogLine | undefined;
  /** When it last logged that it was serving, and last handled a request or a compaction. */
  servingAt?: number | undefined;
  activeAt?: number | undefined;
  compactedAt?: number | undefined;
  /** The times of the oldest and newest line that has its member ID. */
  idTimes?: { readonly first: number; readonly last: number } | undefined;
  /** Whether its log level includes the lines of a start. */
  hasInfo?: boolean | undefined;
  /** The highest value that systemd logged. */
  restartCounter?: number | undefined;
};

export type MemberLogSummary = Pick<MemberTally, 'restartCounter' | 'lastStart'> & {
  readonly kinds: ReadonlyMap<LogKind, LineStats>;
  /** The time of its last line. */
  readonly lastAt: number;
  /** When it last began to serve clients, and last applied a compaction; 0 if unknown. */
  readonly servingAt: number;
  readonly compactedAt: number;
  readonly raft: RaftState;
  /** The most recent events, oldest first. */
  readonly events: readonly ServerEvent[];
  /** The most recent exits, oldest first. */
  readonly exits: readonly ServerExit[];
  readonly history: LoggedRuns;
  /** Set if the kubelet's liveness probe could have caused the last exit. */
  readonly probe: ProbeEvidence | undefined;
  readonly lastBurst: StartBurst | undefined;
  /** The last exit, unless the log shows the same etcd serving after it. */
  readonly finalExit: ServerExit | undefined;
  /** Whether etcd has at least started since its last exit. */
  readonly hasRestarted: boolean;
  /** The last start with its last line, if it neither served clients nor logged a fatal error. */
  readonly unfinishedStart: LineStats | undefined;
};

/** Many starts in quick succession. Times are in epoch ms. */
type StartBurst = { readonly count: number; readonly from: number; readonly to: number };

/** `order` breaks ties between equal timestamps. */
type Position = Pick<ExitReport, 'at' | 'order' | 'log'>;
type Place = Pick<ExitReport, 'log' | 'order'>;

/** These limits bound the memory for a long crash loop or outage. */
const maxReports = 2000;
const maxStarts = 100_000;
const maxExits = 20;
const maxEvents = 1000;
const maxPending = 1000;

export const unfinishedStartKind: LogKind = {
  id: 'unfinished-start',
  title: 'start not finished',
  severity: 'warning',
  explains: ['service-timeout', ...clientFailures],
  advice: 'unfinished-start',
};

export const restartedKind: LogKind = {
  id: 'restarted',
  title: 'restarted by systemd',
  severity: 'info',
  advice: 'restarted',
};

const suppressedKind: LogKind = {
  id: 'suppressed',
  title: 'log lines dropped',
  severity: 'info',
  advice: 'suppressed',
};

export const createMemberTally = (): MemberTally => ({
  kinds: new Map(),
  raft: createRaftState(),
  reports: [],
  starts: [],
  events: { single: [], repeated: [] },
  failedChecks: [],
  pending: [],
});

export function tallyLine(tally: MemberTally, line: LogLine, place: Place, resolveKind: KindResolver): void {
  const { at } = line;
  trackIdentity(tally, line);
  const pattern = matchLogPattern(line);
  for (const event of toServerEvents(line, pattern)) addEvent(tally, event, line);
  const report = toExitReport(line, pattern);
  if (report !== undefined) {
    addExitReport(tally, { ...report, ...place });
    return;
  }
  trackLastLine(tally, line);
  // Slow requests are most of a long log, and say nothing else.
  if (pattern?.id === 'slow-apply' || pattern?.id === 'slow-request') {
    addLineStats(tally.kinds, pattern, measureRequest(pattern, line));
    return;
  }
  if (pattern === undefined) return;
  if (pattern.id === 'peer-lost') trackLostPeer(tally.raft, line);
  if (at !== undefined && isFailedCheck(line)) addFailedCheck(tally, at);
  if (pattern === startPattern) addStart(tally, { at, ...place });
  if (!pattern.isTransient) addLineStats(tally.kinds, pattern, toLineStats(line, extractLoggedSeconds(pattern, line)));
  else if (tally.pending.push({ kind: resolveKind(pattern, line), line }) >= maxPending) {
    const oldest = tally.pending.sort((a, b) => (a.line.at ?? 0) - (b.line.at ?? 0)).splice(0, maxPending / 2);
    countPending(tally.kinds, oldest, listTallyEvents([tally]));
  }
}

function trackIdentity(tally: MemberTally, { at, level, fields }: LogLine): void {
  if (level === 'info') tally.hasInfo = true;
  if (at === undefined || fields['local-member-id'] === undefined) return;
  const { first = at, last = at } = tally.idTimes ?? {};
  tally.idTimes = { first: Math.min(first, at), last: Math.max(last, at) };
}

function measureRequest(pattern: LogPattern, line: LogLine): LineStats {
  const bytes = readLargeResponse(line);
  const large = bytes === undefined ? undefined : { count: 1, bytes, line };
  return toLineStats(line, extractLoggedSeconds(pattern, line), large);
}

export function tallyEvent(tally: MemberTally, event: ServiceEvent, at: number | undefined, place: Place): void {
  const count = (kind: LogKind, message: string) =>
    addLineStats(tally.kinds, kind, toLineStats(toLogLine(message, at)));
  if (event.type === 'exit') addExitReport(tally, { ...event.report, ...place });
  else if (event.type === 'start') tally.lastStart = pickLater(tally.lastStart, { at, order: place.order });
  else if (event.type === 'dropped') count(suppressedKind, `Suppressed ${event.count} messages`);
  else {
    count(restartedKind, `restart counter is at ${event.count}`);
    tally.restartCounter = Math.max(tally.restartCounter ?? 0, event.count);
  }
}

export function addExitReport(tally: MemberTally, report: ExitReport): void {
  if (tally.reports.push(withLastLine(report, tally.previous)) < maxReports) return;
  // Exits that were read last stay open for more reports, even if the log is in reverse order.
  const open = new Set(tally.reports.slice(-maxExits));
  const exits = groupExitReports(tally.reports);
  tally.reports = [];
  for (const [index, exit] of exits.entries())
    if (index < exits.length - maxExits && !exit.reports.some((other) => open.has(other))) countExit(tally.kinds, exit);
    else tally.reports.push(...exit.reports);
}

/**
 * Merges the tallies of one member's files. `servingAt` is when it last finished a start. `canBeMixed` means that no
 * host or pod is named, so that a line can be another member's.
 */
export function summarizeTallies(
  parts: readonly MemberTally[],
  servingAt: number,
  isPlanned: RoutineTest,
  canBeMixed: boolean,
): MemberLogSummary {
  const kinds = new Map<LogKind, LineStats>();
  const events = listTallyEvents(parts);
  for (const part of parts) {
    for (const [kind, stats] of part.kinds) addLineStats(kinds, kind, stats);
    countPending(
      kinds,
      part.pending.filter(({ kind, line }) => !isPlanned(kind, line)),
      events,
    );
  }
  const exits = groupExitReports(parts.flatMap(({ reports }) => reports));
  for (const exit of exits) countExit(kinds, exit);
  const last = exits.at(-1);
  const startedAt = kinds.get(startPattern)?.last ?? 0;
  const outcome = last && findExitOutcome(parts, last, { startedAt, servingAt, canBeMixed });
  const counters = parts.flatMap(({ restartCounter }) => restartCounter ?? []);
  const starts = parts.flatMap((part) => part.starts);
  const lastStarts = parts.flatMap(({ lastStart }) => lastStart ?? []);
  const lastEvents = [...lastStarts, ...exits.slice(-2).flatMap(({ reports }) => reports)];
  const lastLogged = lastEvents.filter(({ log }) => log !== undefined);
  const history = listRuns(starts, exits, lastLogged.reduce<Position | undefined>(pickLater, undefined)?.log);
  return {
    kinds,
    events,
    history,
    probe:
      last &&
      findProbeEvidence(
        last,
        history,
        parts.flatMap(({ failedChecks }) => failedChecks),
      ),
    lastAt: Math.max(0, ...parts.map(({ newest }) => newest?.at ?? 0)),
    lastStart: lastStarts.reduce<Position | undefined>(pickLater, undefined),
    servingAt,
    compactedAt: Math.max(0, ...parts.map(({ compactedAt = 0 }) => compactedAt)),
    raft: mergeRaftStates(parts.map(({ raft }) => raft)),
    exits: exits.slice(-maxExits),
    lastBurst: findLastBurst(starts),
    finalExit: outcome === 'over' ? undefined : last,
    hasRestarted: outcome !== 'down',
    unfinishedStart: startedAt > servingAt ? findUnfinishedStart(parts, startedAt, last) : undefined,
    restartCounter: counters.length === 0 ? undefined : Math.max(...counters),
  };
}

/** A member replays requests and resumes a compaction while it starts. Later ones show that the log has a gap. */
const maxReplayMs = 60_000;
const activity = /^(?:request stats|apply request took|compact tree index|mvcc: store\.index: compact)/;

type ExitContext = { readonly startedAt: number; readonly servingAt: number; readonly canBeMixed: boolean };

/** An exit is over once the same etcd serves again. After a clean stop, a start is enough. */
function findExitOutcome(
  parts: readonly MemberTally[],
  exit: ServerExit,
  { startedAt, servingAt, canBeMixed }: ExitContext,
): 'down' | 'starting' | 'over' {
  const position = exit.reports.reduce<Position | undefined>(pickLater, undefined);
  if (position === undefined) return 'over';
  const exitAt = position.at ?? 0;
  const activeAt = Math.max(...parts.map((part) => part.activeAt ?? 0));
  if (parts.some(({ lastStart }) => lastStart !== undefined && comparePositions(lastStart, position) > 0)) {
    // If etcd logs no start of its own, only its supervisor can show that it is up.
    const isServing = startedAt < exitAt || servingAt >= startedAt || activeAt > startedAt + maxReplayMs;
    return isServing || exit.kind === exitKinds.stopped ? 'over' : 'starting';
  }
  const isAfterExit = (at = 0) => at > exitAt + maxShutdownMs;
  const hasServed =
    isAfterExit(activeAt) || isAfterExit(servingAt) || parts.some(({ raft }) => isAfterExit(raft.leader?.at));
  // Without a start, the member's ID must link the later lines to the exit, unless the log level hides both.
  const isSameEtcd =
    !canBeMixed ||
    parts.every(({ hasInfo }) => !hasInfo) ||
    (parts.some(({ idTimes }) => idTimes && idTimes.first <= exitAt) &&
      parts.some(({ idTimes }) => isAfterExit(idTimes?.last)));
  return hasServed && isSameEtcd ? 'over' : 'down';
}

function findUnfinishedStart(parts: readonly MemberTally[], startedAt: number, lastExit: ServerExit | undefined) {
  const exit = (lastExit?.at ?? 0) >= startedAt ? lastExit : undefined;
  if (exit?.line !== undefined || exit?.kind === exitKinds.failed) return undefined;
  if (parts.some(({ activeAt = 0 }) => activeAt > startedAt + maxReplayMs)) return undefined;
  const [newest] = parts.flatMap((part) => part.newest ?? []).toSorted((a, b) => (b.at ?? 0) - (a.at ?? 0));
  const line = exit?.lastLine ?? newest;
  return line && { ...toLineStats(line), first: startedAt };
}

/** etcd follows some errors with advice, which is not the reason for its exit. */
const hint =
  /^(?:etcdmain: )?(?:forgot to |if you want |[Pp]lease |But etcd |or use |do not reuse |check data dir |When listening on |the data-dir used by )/;

function trackLastLine(tally: MemberTally, line: LogLine): void {
  const { at = 0, message } = line;
  if (at >= (tally.newest?.at ?? 0)) tally.newest = line;
  if (at > 0 && at < (tally.firstAt ?? Number.POSITIVE_INFINITY)) tally.firstAt = at;
  if (at > (tally.activeAt ?? 0) && activity.test(message)) {
    tally.activeAt = at;
    if (line.level === 'info') tally.compactedAt = at;
  } else if (hint.test(message)) return;
  const report = tally.reports.at(-1);
  // In a reversed log, the last line before an exit is read after it.
  if (report !== undefined && report.lastLine === undefined && at <= (report.at ?? 0))
    tally.reports[tally.reports.length - 1] = withLastLine(report, line);
  tally.previous = line;
}

function withLastLine(report: ExitReport, line: LogLine | undefined): ExitReport {
  const { at = 0 } = report;
  // syslog rounds its times down to the second.
  return line && (line.at ?? 0) <= (at % 1000 === 0 ? at + 999 : at) ? { ...report, lastLine: line } : report;
}

const repeatedKinds: ReadonlySet<ServerEvent['kind']> = new Set(['pre-vote', 'vote', 'probe-failed'] as const);
const untalliedKinds: ReadonlySet<ServerEvent['kind']> = new Set([
  'vote-request',
  'vote-answer',
  'slow-fsync',
  'late-heartbeat',
] as const);

export const listTallyEvents = (parts: readonly MemberTally[]): readonly ServerEvent[] =>
  parts.flatMap(({ events }) => [...events.repeated, ...events.single]).sort((a, b) => a.at - b.at);

function addEvent(tally: MemberTally, event: ServerEvent, line: LogLine): void {
  trackRaftEvent(tally.raft, event, line);
  if (event.kind === 'serving') tally.servingAt = Math.max(tally.servingAt ?? 0, event.at);
  const events = tally.events[repeatedKinds.has(event.kind) ? 'repeated' : 'single'];
  if (untalliedKinds.has(event.kind) || events.push(event) < maxEvents) return;
  // Lines are judged before their events are dropped.
  const cutoff = events.sort((a, b) => a.at - b.at)[maxEvents / 2]?.at ?? 0;
  const { old = [], recent = [] } = Object.groupBy(tally.pending, ({ line }) =>
    (line.at ?? 0) <= cutoff ? 'old' : 'recent',
  );
  countPending(tally.kinds, old, listTallyEvents([tally]));
  tally.pending = recent;
  events.splice(0, maxEvents / 4);
}

function countPending(kinds: MemberTally['kinds'], pending: MemberTally['pending'], events: readonly ServerEvent[]) {
  const isRoutine = createRoutineTest(events);
  for (const { kind, line } of pending) if (!isRoutine(kind, line)) addLineStats(kinds, kind, toLineStats(line));
}

function countExit(kinds: MemberTally['kinds'], exit: ServerExit): void {
  const line = exit.line ?? findProbableReason(exit);
  const example = exit.line ?? toLogLine(describeServerExit(exit), exit.at);
  addLineStats(kinds, exit.kind, { ...toLineStats(example), exits: line && { count: 1, line } });
}

function addFailedCheck(tally: MemberTally, at: number): void {
  if (tally.failedChecks.push(at) > maxReports)
    tally.failedChecks = tally.failedChecks.toSorted((a, b) => a - b).slice(-maxReports / 2);
}

function addStart(tally: MemberTally, position: Position): void {
  const { at } = position;
  tally.lastStart = pickLater(tally.lastStart, position);
  if (at === undefined) return;
  if (tally.starts.push(at) > maxStarts) tally.starts = tally.starts.toSorted((a, b) => a - b).slice(-maxStarts / 2);
}

const comparePositions = (a: Position, b: Position): number =>
  (a.at ?? 0) - (b.at ?? 0) || (a.order ?? 0) - (b.order ?? 0);
const pickLater = (a: Position | undefined, b: Position): Position =>
  a !== undefined && comparePositions(a, b) > 0 ? a : b;

/** More starts than maintenance explains. The window allows for kubelet's restart backoff of up to five minutes. */
export const minBurstStarts = crashLoopExits + 1;
const burstWindowMs = crashLoopExits * (maxLoopRunSeconds + maxBackoffSeconds) * 1000;

function findLastBurst(times: readonly number[]): StartBurst | undefined {
  // An identical millisecond timestamp is the same line from another file.
  const starts = times.toSorted((a, b) => a - b).filter((at, i, sorted) => at !== sorted[i - 1] || at % 1000 === 0);
  const isBurstEnd = (index: number) =>
    (starts[index] ?? 0) - (starts[index - minBurstStarts + 1] ?? Number.NEGATIVE_INFINITY) <= burstWindowMs;
  const last = starts.findLastIndex((_, index) => isBurstEnd(index));
  if (last < 0) return undefined;
  let firstEnd = last;
  while (isBurstEnd(firstEnd - 1)) firstEnd -= 1;
  const first = firstEnd - minBurstStarts + 1;
  return { count: last - first + 1, from: starts[first] ?? 0, to: starts[last] ?? 0 };
}
