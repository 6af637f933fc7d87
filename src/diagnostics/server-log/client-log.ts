import { getOrCreate } from '../../util/collections.ts';
import { startupMs } from './lifecycle.ts';
import { addLineStats, type KindResolver, type LineStats, toLineStats } from './line-stats.ts';
import {
  clientConnected,
  clientReady,
  findClientProgram,
  isKnownClient,
  unknownClient,
} from './parse/client-programs.ts';
import type { LogLine } from './parse/log-entry.ts';
import { managerFailedKind } from './patterns/clients.ts';
import type { LogKind } from './patterns/log-pattern.ts';
import { matchLogPattern } from './patterns/match-pattern.ts';
import type { LogReadResult } from './read.ts';

type ClientTally = {
  readonly kinds: Map<LogKind, LineStats>;
  readonly connections: number[];
  /** Lines are counted late, because a connection after them can excuse them. */
  readonly pending: (readonly [LogKind, LineStats])[];
  /** A later line can reveal who logged the earlier ones. */
  program?: string | undefined;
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
  return {
    addLine(line: LogLine, origin: string): void {
      const key = tallies.size < maxClients || tallies.has(origin) ? origin : '';
      const tally = getOrCreate(
        tallies,
        key,
        (): ClientTally => ({ kinds: new Map(), connections: [], pending: [], services: new Map() }),
      );
      if (clientConnected.test(line.message) && tally.connections.push(line.at ?? 0) > maxPending)
        tally.connections.shift();
      if (isKnownClient(line.program)) tally.program = line.program;
      if (findClientProgram(line.program)?.managesEtcd) trackService(getService(tally, line.program), line);
      const pattern = line.fields.systemd === 'failure' ? managerFailedKind : matchLogPattern(line);
      if (pattern === undefined) return;
      const exits = isExit(line) ? { count: 1, line } : undefined;
      if (tally.pending.push([resolveKind(pattern, line), { ...toLineStats(line), exits }]) >= maxPending)
        countPending(tally, maxPending / 2);
    },
    /** `servingAt` is when any etcd last began to serve clients. */
    finish({ lines, unparsed, members }: LogReadResult, servingAt: number): readonly (readonly [LogKind, LineStats])[] {
      for (const tally of tallies.values()) countPending(tally, maxPending);
      const etcdOrigins = members.flatMap(({ writers }) => writers.map(({ origin }) => origin));
      return [...tallies].flatMap(([origin, tally]) =>
        listWithOutcomes(tally, servingAt).flatMap(([kind, stats]) => {
          const { example } = stats;
          const isUnnamed = example.program === unknownClient.name;
          const program = isUnnamed ? (tally.program ?? example.program) : example.program;
          // An unnamed program in etcd's own log embeds it. Lesser errors can come from etcd's gateway at shutdown.
          const isEmbedding = isUnnamed && etcdOrigins.includes(origin) && kind.severity === 'critical';
          const isRelevant = isKnownClient(program) || isEmbedding || lines + unparsed.length === 0;
          return isRelevant ? [[kind, { ...stats, example: { ...example, program } }] as const] : [];
        }),
      );
    },
  };
}

const isExit = ({ level, fields }: LogLine): boolean => level === 'fatal' || fields.systemd === 'failure';

const getService = ({ services }: ClientTally, program: string | undefined): ServiceState =>
  getOrCreate(services, program, () => ({ stops: [], starts: [] }));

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
function listWithOutcomes({ kinds, services }: ClientTally, servingAt: number): (readonly [LogKind, LineStats])[] {
  const exits = [...kinds].flatMap(([kind, stats]) => (kind === managerFailedKind ? [] : (stats.exits?.line ?? [])));
  return [...kinds].flatMap(([kind, stats]): (readonly [LogKind, LineStats])[] => {
    const service = services.get(stats.exits?.line.program);
    if (stats.exits === undefined || service === undefined) return [[kind, stats]];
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
  if (!kind.isTransient || message.includes('etcdserver: request timed out')) return false;
  return connections.some((time) => time >= at && time <= at + startupMs);
}
