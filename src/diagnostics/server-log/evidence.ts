import { getOrCreate } from '../../util/collections.ts';
import type { Progress } from '../diagnostic.ts';
import { type ApiServerSummary, createApiServerLog, formatApiRequest } from './api-server.ts';
import {
  describeServerExit,
  type ExitReport,
  groupExitReports,
  maxShutdownMs,
  type ServerExit,
  toExitReport,
} from './exits.ts';
import { readHostExits } from './host-exits.ts';
import { getMessageWithError, type LineStats, mergeLineStats, toLineStats } from './line-stats.ts';
import type { LogKind } from './log-pattern.ts';
import { extractLoggedSeconds, matchLogPattern, otherErrorPattern } from './match-pattern.ts';
import type { LogMember, LogWriter } from './members.ts';
import type { LogLine } from './parse/log-entry.ts';
import { startPattern } from './patterns.ts';
import { type LogReadOptions, type LogReadResult, readServerLog, type ServerLogListener } from './read.ts';

/** Combines etcd's log with what systemd, the container runtime, the kernel and the API server report. */
export type LogEvidence = {
  /** Totals over all members. */
  readonly kinds: ReadonlyMap<LogKind, LineStats>;
  readonly members: readonly MemberEvidence[];
  /** Errors that match no pattern, grouped by message, most frequent first. */
  readonly errors: readonly LineStats[];
  readonly apiServer: ApiServerSummary;
  readonly read: LogReadResult;
};

export type MemberEvidence = Pick<LogMember, 'label' | 'id'> & MemberLogSummary;

type MemberLogSummary = Pick<MemberTally, 'restartCounter'> & {
  readonly kinds: ReadonlyMap<LogKind, LineStats>;
  /** The most recent exits, oldest first. */
  readonly exits: readonly ServerExit[];
  readonly lastBurst: StartBurst | undefined;
  /** The last exit, unless the log shows etcd running after it. */
  readonly finalExit: ServerExit | undefined;
};

/** Many starts in quick succession. Times are in epoch ms. */
type StartBurst = { readonly count: number; readonly from: number; readonly to: number };

/** Accumulates one member's lines while the log is read. */
type MemberTally = {
  readonly kinds: Map<LogKind, LineStats>;
  reports: ExitReport[];
  starts: number[];
  lastStart?: Position | undefined;
  /** The time of the member's last line. */
  lastAt?: number | undefined;
  /** The highest value that systemd logged. */
  restartCounter?: number | undefined;
};

/** `order` breaks ties between equal timestamps. */
type Position = Pick<ExitReport, 'at' | 'order'>;

const maxErrorGroups = 200;
/** These limits bound the memory for a long crash loop. */
const maxReports = 2000;
const maxStarts = 100_000;
const maxExits = 20;

export const slowApiServerKind: LogKind = {
  id: 'api-server-slow',
  title: 'slow API server request',
  severity: 'warning',
  advice:
    'A Kubernetes API request took more than 500 ms. If etcd logged nothing slow at that time, the cause is a large response, a webhook or the API server itself.',
};

export const restartedKind: LogKind = {
  id: 'restarted',
  title: 'restarted by systemd',
  severity: 'info',
  advice: 'The restart counter shows how often etcd has exited since it was last started by hand or at boot.',
};

export const suppressedKind: LogKind = {
  id: 'suppressed',
  title: 'log lines dropped',
  severity: 'info',
  advice: 'journald rate-limits the lines of a service.',
};

/** Reads the specified files, or else all local logs. Returns undefined if canceled. */
export async function* readLogEvidence(options: LogReadOptions): AsyncGenerator<Progress, LogEvidence | undefined> {
  const tallies = new Map<LogWriter, MemberTally>();
  const errors = new Map<string, LineStats>();
  const apiServerLog = createApiServerLog(options);
  let order = 0;
  const listener: ServerLogListener = {
    onLine(line, writer, log) {
      const tally = getOrCreate(tallies, writer, createMemberTally);
      const { at } = line;
      order += 1;
      tally.lastAt = Math.max(tally.lastAt ?? 0, at ?? 0);
      const pattern = matchLogPattern(line);
      const report = toExitReport(line, pattern);
      if (report !== undefined) return addExitReport(tally, { ...report, log, order });
      if (pattern === undefined) return;
      addStats(tally, pattern, toLineStats(line, extractLoggedSeconds(pattern, line)));
      if (pattern === startPattern) tally.lastStart = pickLater(tally.lastStart, { at, order });
      if (pattern === startPattern && at !== undefined) addStart(tally, at);
      if (pattern !== otherErrorPattern) return;
      const key = normalizeError(line);
      if (errors.has(key) || errors.size < maxErrorGroups)
        errors.set(key, mergeLineStats(errors.get(key), toLineStats(line)));
    },
    onEvent(event, at, writer, log) {
      const tally = getOrCreate(tallies, writer, createMemberTally);
      order += 1;
      if (event.type === 'exit') addExitReport(tally, { ...event.report, log, order });
      else if (event.type === 'start') tally.lastStart = pickLater(tally.lastStart, { at, order });
      else if (event.type === 'dropped')
        addStats(tally, suppressedKind, toLineStats(toLogLine(`Suppressed ${event.count} messages`, at)));
      else {
        addStats(tally, restartedKind, toLineStats(toLogLine(`restart counter is at ${event.count}`, at)));
        tally.restartCounter = Math.max(tally.restartCounter ?? 0, event.count);
      }
    },
    onTrace: apiServerLog.addLine,
  };
  const serverLog = yield* readServerLog(options, listener);
  if (serverLog === undefined) return undefined;
  // The local log has only one member, so all exits on this host are attributed to it.
  const hostTally = createMemberTally();
  const isLocal = options.log.files === undefined;
  const problems = isLocal ? yield* readHostExits(options, (report) => addExitReport(hostTally, report)) : [];
  const apiServer = yield* apiServerLog.finish();
  if (options.signal.aborted) return undefined;
  const members = serverLog.members.map(({ label, id, writers }) => ({
    label,
    id,
    ...summarizeTallies([...writers.flatMap((writer) => tallies.get(writer) ?? []), hostTally]),
  }));
  const total = createMemberTally();
  for (const { kinds } of members) for (const [kind, stats] of kinds) addStats(total, kind, stats);
  for (const { longestSeconds, ...slow } of apiServer.slow)
    addStats(total, slowApiServerKind, {
      ...slow,
      longestSeconds,
      example: toLogLine(formatApiRequest(slow), slow.last),
    });
  const read = { ...serverLog, notes: [...serverLog.notes, ...problems] };
  const topErrors = [...errors.values()].toSorted((a, b) => b.count - a.count);
  return { kinds: total.kinds, members, errors: topErrors, apiServer, read };
}

/** Masks numbers, addresses and IDs, so that similar errors are grouped. */
const normalizeError = (line: LogLine): string => getMessageWithError(line).replace(/[0-9a-f]{8,}|\d+/g, '0');

const createMemberTally = (): MemberTally => ({ kinds: new Map(), reports: [], starts: [] });

const addStats = ({ kinds }: Pick<MemberTally, 'kinds'>, kind: LogKind, stats: LineStats): void =>
  void kinds.set(kind, mergeLineStats(kinds.get(kind), stats));

const toLogLine = (message: string, at?: number): LogLine => ({ at, level: 'unknown', message, fields: {} });

const comparePositions = (a: Position, b: Position): number =>
  (a.at ?? 0) - (b.at ?? 0) || (a.order ?? 0) - (b.order ?? 0);
const pickLater = (a: Position | undefined, b: Position): Position =>
  a !== undefined && comparePositions(a, b) > 0 ? a : b;

const countExit = (tally: Pick<MemberTally, 'kinds'>, exit: ServerExit) =>
  addStats(tally, exit.kind, toLineStats(exit.line ?? toLogLine(describeServerExit(exit), exit.at)));

function addExitReport(tally: MemberTally, report: ExitReport): void {
  if (tally.reports.push(report) < maxReports) return;
  // Exits that were read last stay open for more reports, even if the log is in reverse order.
  const open = new Set(tally.reports.slice(-maxExits));
  const exits = groupExitReports(tally.reports);
  tally.reports = [];
  for (const [index, exit] of exits.entries())
    if (index < exits.length - maxExits && !exit.reports.some((other) => open.has(other))) countExit(tally, exit);
    else tally.reports.push(...exit.reports);
}

function addStart(tally: MemberTally, at: number): void {
  if (tally.starts.push(at) > maxStarts) tally.starts = tally.starts.toSorted((a, b) => a - b).slice(-maxStarts / 2);
}

function summarizeTallies(parts: readonly MemberTally[]): MemberLogSummary {
  const total = { kinds: new Map<LogKind, LineStats>() };
  for (const { kinds } of parts) for (const [kind, stats] of kinds) addStats(total, kind, stats);
  const exits = groupExitReports(parts.flatMap(({ reports }) => reports));
  for (const exit of exits) countExit(total, exit);
  const last = exits.at(-1);
  const exitPosition = last?.reports.reduce<Position | undefined>(pickLater, undefined);
  const isActiveAfterExit = ({ lastStart, lastAt = 0 }: MemberTally) =>
    exitPosition === undefined ||
    (lastStart !== undefined && comparePositions(lastStart, exitPosition) > 0) ||
    lastAt > (exitPosition.at ?? 0) + maxShutdownMs;
  const counters = parts.flatMap(({ restartCounter }) => restartCounter ?? []);
  return {
    kinds: total.kinds,
    exits: exits.slice(-maxExits),
    lastBurst: findLastBurst(parts.flatMap(({ starts }) => starts)),
    finalExit: parts.some(isActiveAfterExit) ? undefined : last,
    restartCounter: counters.length === 0 ? undefined : Math.max(...counters),
  };
}

/** More starts than maintenance explains. The window allows for kubelet's restart backoff of up to five minutes. */
export const minBurstStarts = 4;
const burstWindowMs = 30 * 60_000;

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
