import { getOrCreate } from '../../util/collections.ts';
import { startupMs } from './lifecycle.ts';
import { addLineStats, type KindResolver, type LineStats, toLineStats } from './line-stats.ts';
import { clientConnected, isKnownClient, unknownClient } from './parse/client-lines.ts';
import type { LogLine } from './parse/log-entry.ts';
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
      const tally = getOrCreate(tallies, key, (): ClientTally => ({ kinds: new Map(), connections: [], pending: [] }));
      if (clientConnected.test(line.message) && tally.connections.push(line.at ?? 0) > maxPending)
        tally.connections.shift();
      if (isKnownClient(line.program)) tally.program = line.program;
      const pattern = matchLogPattern(line);
      if (pattern === undefined) return;
      const exits = line.level === 'fatal' ? { count: 1, line } : undefined;
      if (tally.pending.push([resolveKind(pattern, line), { ...toLineStats(line), exits }]) >= maxPending)
        countPending(tally, maxPending / 2);
    },
    finish({ lines, unparsed, members }: LogReadResult): readonly (readonly [LogKind, LineStats])[] {
      for (const tally of tallies.values()) countPending(tally, maxPending);
      const etcdOrigins = members.flatMap(({ writers }) => writers.map(({ origin }) => origin));
      return [...tallies].flatMap(([origin, { kinds, program: author }]) =>
        [...kinds].flatMap(([kind, stats]) => {
          const { example } = stats;
          const isUnnamed = example.program === unknownClient.name;
          const program = isUnnamed ? (author ?? example.program) : example.program;
          // An unnamed program in etcd's own log embeds it. Lesser errors can come from etcd's gateway at shutdown.
          const isEmbedding = isUnnamed && etcdOrigins.includes(origin) && kind.severity === 'critical';
          const isRelevant = isKnownClient(program) || isEmbedding || lines + unparsed.length === 0;
          return isRelevant ? [[kind, { ...stats, example: { ...example, program } }] as const] : [];
        }),
      );
    },
  };
}

/** A client usually starts before etcd is ready. A timeout that etcd itself returned is not part of that. */
function countPending({ kinds, pending, connections }: ClientTally, count: number): void {
  for (const [kind, stats] of pending.splice(0, count)) {
    const { at = 0, message } = stats.example;
    const isStarting = kind.isTransient && connections.some((time) => time >= at && time <= at + startupMs);
    if (!isStarting || message.includes('etcdserver: request timed out')) addLineStats(kinds, kind, stats);
  }
}
