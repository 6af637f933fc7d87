import { getOrCreate } from '../../util/collections.ts';
import { addLineStats, type KindResolver, type LineStats, toLineStats } from './line-stats.ts';
import { clientConnected, isKnownClient, unknownClient } from './parse/client-lines.ts';
import type { LogLine } from './parse/log-entry.ts';
import type { LogKind } from './patterns/log-pattern.ts';
import { matchLogPattern } from './patterns/match-pattern.ts';
import type { LogReadResult } from './read.ts';

type ClientTally = {
  readonly kinds: Map<LogKind, LineStats>;
  connectedAt?: number | undefined;
  /** A later line can reveal who logged the earlier ones. */
  program?: string | undefined;
};

/** Names are untrusted input, so the number of clients is capped. */
const maxClients = 200;

/** Counts what etcd's hosts and clients log about it. */
export function createClientLog(resolveKind: KindResolver) {
  const tallies = new Map<string, ClientTally>();
  return {
    addLine(line: LogLine, origin: string): void {
      const key = tallies.size < maxClients || tallies.has(origin) ? origin : '';
      const tally = getOrCreate(tallies, key, (): ClientTally => ({ kinds: new Map() }));
      if (clientConnected.test(line.message)) tally.connectedAt = Math.max(tally.connectedAt ?? 0, line.at ?? 0);
      if (isKnownClient(line.program)) tally.program = line.program;
      const pattern = matchLogPattern(line);
      if (pattern === undefined) return;
      const exits = line.level === 'fatal' ? { count: 1, line } : undefined;
      addLineStats(tally.kinds, resolveKind(pattern, line), { ...toLineStats(line), exits });
    },
    finish({ lines, unparsed, members }: LogReadResult): readonly (readonly [LogKind, LineStats])[] {
      const etcdOrigins = members.flatMap(({ writers }) => writers.map(({ origin }) => origin));
      return [...tallies].flatMap(([origin, { kinds, connectedAt = -1, program: author }]) =>
        [...kinds].flatMap(([kind, stats]) => {
          const { last = 0, example } = stats;
          if (kind.isTransient && last <= connectedAt) return [];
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
