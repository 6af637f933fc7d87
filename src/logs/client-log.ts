import { etcdErrors } from '../model/core/etcd-errors.ts';
import { startupMs } from './lifecycle.ts';
import { addLineStats, type KindResolver, type LineStats, toLineStats } from './line-stats.ts';
import {
  clientConnected,
  clientReady,
  findClientProgram,
  isKnownClient,
  rancherStart,
  unknownClient,
} from './parse/client-programs.ts';
import type { LogLine } from './parse/log-entry.ts';
import { decisiveMessage, etcdMessage } from './patterns/about-etcd.ts';
import { clientExitPattern, managerFailedKind } from './patterns/clients.ts';
import type { LogKind } from './patterns/log-pattern.ts';
import { extractLoggedSeconds, matchLogPattern } from './patterns/match-pattern.ts';
import type { LogReadResult } from './read.ts';

type ClientTally = {
  readonly kinds: Map<LogKind, LineStats>;
  readonly connections: number[];
  /** Lines are counted late, because a connection after them can excuse them. */
  readonly pending: (readonly [LogKind, LineStats])[];
  /** A later line can reveal who logged the earlier ones. */
  program?: string | undefined;
  /** Whether the host runs only an agent of K3s or RKE2, whose exits say nothing about etcd. */
  isAgent?: boolean | undefined;
  /** By program name. */
  readonly services: Map<string | undefined, ServiceState>;
};

/** What is known about the runs of a program that manages etcd. Times are in epoch ms, or 0 without timestamps. */
type ServiceState = {
  /** When systemd was asked to stop it, and when systemd started it. */
  readonly stops: number[];
  readonly starts: number[];
  readyAt?: number | undefined;
  /** The failure of its unit that was counted last. */
  failedAt?: number | undefined;
  /** In a log without timestamps, whether an exit was read after the last successful start. */
  isExitLast?: boolean | undefined;
  restartCounter?: number | undefined;
};

/** Names are untrusted input, so the number of clients is capped. */
const maxClients = 200;
const maxPending = 1000;

/** Counts what etcd's hosts and clients log about it. */
export function createClientLog(resolveKind: KindResolver) {
  const tallies = new Map<string, ClientTally>();
  const logs = new Set<string>();
  return {
    addLine(line: LogLine, origin: string, log?: string): void {
      // The rows of an unknown program count less, so they must not merge with those of its host's known ones.
      const name = isKnownClient(line.program) || line.program === unknownClient.name ? origin : `${origin} other`;
      const key = tallies.size < maxClients || tallies.has(name) ? name : '';
      const tally = tallies.getOrInsertComputed(
        key,
        (): ClientTally => ({ kinds: new Map(), connections: [], pending: [], services: new Map() }),
      );
      trackClient(tally, line);
      if (line.fields.systemd === 'agent') return;
      const pattern = line.fields.systemd === 'failure' ? managerFailedKind : matchLogPattern(line);
      if (pattern === undefined) return;
      if (log !== undefined) logs.add(log);
      const exits = isExit(line) ? { count: 1, line } : undefined;
      const stats = { ...toLineStats(line, extractLoggedSeconds(pattern, line)), exits };
      const kind = resolveKind(line.quotedIn === undefined ? pattern : toQuotedKind(pattern, line), line);
      if (tally.pending.push([kind, stats]) >= maxPending) countPending(tally, maxPending / 2);
    },
    /** `findServingAt` returns when the etcd of a pod, host or file last began to serve clients. */
    finish({ lines, unparsed, etcdLogs }: LogReadResult, findServingAt: (origin: string) => number) {
      for (const tally of tallies.values()) countPending(tally, maxPending);
      const rows = [...tallies].flatMap(([origin, tally]) =>
        listWithOutcomes(tally, findServingAt(origin)).map(
          ([kind, stats]) => [kind, withAuthor(stats, tally)] as const,
        ),
      );
      const kinds = rows.filter((row) => lines + unparsed.length === 0 || outweighsOwnLog(...row, etcdLogs));
      const ignored = rows.filter((row) => !kinds.includes(row)).map(([, { example }]) => example);
      return { kinds, logs, ignored };
    },
  };
}

const quotedKinds = new Map<string, LogKind>();

/** Quotes have their own rows. A single one counts, and without a timestamp it cannot be attributed to a start. */
function toQuotedKind({ minCount, isTransient, ...kind }: LogKind, { message }: LogLine): LogKind {
  const isCritical = decisiveMessage.test(message) || (kind.severity === 'critical' && !isTransient);
  return quotedKinds.getOrInsertComputed(`${kind.id} ${isCritical}`, () => ({
    ...kind,
    severity: isCritical ? 'critical' : 'warning',
  }));
}

function trackClient(tally: ClientTally, line: LogLine): void {
  const role = line.fields.systemd ?? rancherStart.exec(line.message)?.groups?.role;
  if (role !== undefined && tally.isAgent !== false) tally.isAgent = role === 'agent';
  if (clientConnected.test(line.message) && tally.connections.push(line.at ?? 0) > maxPending)
    tally.connections.shift();
  if (isKnownClient(line.program)) tally.program = line.program;
  if (findClientProgram(line.program)?.managesEtcd) trackService(getService(tally, line.program), line);
}

function withAuthor(stats: LineStats, { program }: ClientTally): LineStats {
  const isUnnamed = stats.example.program === unknownClient.name && program !== undefined;
  return isUnnamed ? { ...stats, example: { ...stats.example, program } } : stats;
}

/** An unknown program could use another etcd, and many harmless files in a support bundle have "etcd" and "error". */
function outweighsOwnLog(kind: LogKind, { example }: LineStats, etcdLogs: readonly string[]): boolean {
  const { program, message, quotedIn } = example;
  if (quotedIn === undefined) return isKnownClient(program) || decisiveMessage.test(message) || /alarm:/.test(message);
  return !kind.isFallback || etcdMessage.test(message) || etcdLogs.some((log) => log.includes(quotedIn));
}

const isExit = ({ level, fields }: LogLine): boolean => level === 'fatal' || fields.systemd === 'failure';

const getService = ({ services }: ClientTally, program: string | undefined): ServiceState =>
  services.getOrInsertComputed(program, () => ({ stops: [], starts: [] }));

function trackService(service: ServiceState, line: LogLine): void {
  const { at = 0, fields, message } = line;
  const times = { Stopping: service.stops, Starting: service.starts }[fields.systemd ?? ''];
  if (times !== undefined && times.push(at) > maxPending) times.shift();
  if (fields.counter) service.restartCounter = Math.max(service.restartCounter ?? 0, Number(fields.counter));
  if (isExit(line)) service.isExitLast = true;
  else if (clientReady.test(message)) {
    service.readyAt = Math.max(service.readyAt ?? 0, at);
    service.isExitLast = false;
  }
}

/** systemd reports an exit within this time, and its restart counter after `RestartSec`. */
const sameExitMs = 15_000;

/** Adds to the exits of a program that manages etcd whether it has started successfully since. */
function listWithOutcomes(
  { kinds, services, isAgent }: ClientTally,
  servingAt: number,
): (readonly [LogKind, LineStats])[] {
  const exits = [...kinds].flatMap(([kind, stats]) => (kind === managerFailedKind ? [] : (stats.exits?.line ?? [])));
  return [...kinds].flatMap(([kind, stats]): (readonly [LogKind, LineStats])[] => {
    const service = services.get(stats.exits?.line.program);
    if (stats.exits === undefined || service === undefined) return [[kind, stats]];
    if (isAgent && kind === clientExitPattern) return [];
    const { program, at } = stats.exits.line;
    const isSameExit = (line: LogLine) => line.program === program && (line.at ?? at ?? 0) + sameExitMs >= (at ?? 0);
    if (kind === managerFailedKind && exits.some(isSameExit)) return [];
    const readyAt = Math.max(service.readyAt ?? 0, findClientProgram(program)?.isParent ? servingAt : 0);
    const hasRecovered = at === undefined ? service.isExitLast === false : readyAt > at;
    return [[kind, { ...stats, exits: { ...stats.exits, hasRecovered, restartCounter: service.restartCounter } }]];
  });
}

/** systemd's default `TimeoutStopSec`. */
const maxStopMs = 90_000;

/** Some releases of RKE2 exit with an error whenever they are stopped. */
function isRequestedRestart({ stops, starts, readyAt = 0 }: ServiceState, at: number): boolean {
  const isStopping = (stop: number) =>
    stop <= at && at <= stop + maxStopMs && !starts.some((start) => start >= stop && start < at);
  return readyAt > at && stops.some(isStopping);
}

const isDetail = ({ example }: LineStats): boolean => !example.message.startsWith('Main process');

/** systemd reports one failure in up to three lines, and the one with the exit code is the most informative. */
function isRepeatedFailure(service: ServiceState, stats: LineStats): boolean {
  const { at = 0 } = stats.example;
  if (isDetail(stats) && service.failedAt !== undefined && Math.abs(at - service.failedAt) <= sameExitMs) return true;
  service.failedAt = at;
  return false;
}

function countPending({ kinds, pending, connections, services }: ClientTally, count: number): void {
  const batch = pending
    .splice(0, count)
    .sort(([, a], [, b]) => (a.last ?? 0) - (b.last ?? 0) || Number(isDetail(a)) - Number(isDetail(b)));
  for (const [kind, stats] of batch) {
    const service = stats.exits && services.get(stats.example.program);
    if (service === undefined) {
      if (!isPartOfStart(kind, stats.example, connections)) addLineStats(kinds, kind, stats);
    } else if (!isRequestedRestart(service, stats.last ?? 0)) {
      if (kind !== managerFailedKind || !isRepeatedFailure(service, stats)) addLineStats(kinds, kind, stats);
    }
  }
}

/** A client usually starts before etcd is ready. A timeout that etcd itself returned is not part of that. */
function isPartOfStart(kind: LogKind, { at = 0, message }: LogLine, connections: readonly number[]): boolean {
  if (!kind.isTransient || etcdErrors.timedOut.test(message)) return false;
  return connections.some((time) => time >= at && time <= at + startupMs);
}
