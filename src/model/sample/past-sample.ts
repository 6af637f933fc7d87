import type { Inferred } from './schema/inferred.ts';
import type {
  logEventSchema,
  logPastSchema,
  pastSampleSchema,
  walEventSchema,
  walPastSchema,
  walTickSchema,
} from './schema/past-sample.ts';

export const lookBackSeconds = 900;

/**
 * Facts from a local member's log and WAL about the time before the first sample. One early sample of each run has it.
 * It is empty on other hosts, where only that sample's start times and totals reach back. Times are wall ms.
 */
export type PastSample = Inferred<typeof pastSampleSchema>;

/** The WAL has no times of its own. Its clock is the newest timestamp in the Kubernetes objects so far. */
export type WalPast = Inferred<typeof walPastSchema>;

/** A timestamp, and the number and bytes of the writes from its entry until the next newer timestamp. */
export type WalTick = Inferred<typeof walTickSchema>;

export type WalEvent = Inferred<typeof walEventSchema>;

export type LogPast = Inferred<typeof logPastSchema>;

export type LogEvent = Inferred<typeof logEventSchema>;

/** Returns the same facts on a wall clock that is `ms` ahead. */
export function shiftPast({ wal, log, fullAfter, ...rest }: PastSample, ms: number): PastSample {
  const shift = <T extends { readonly at: number }>(item: T): T => ({ ...item, at: item.at + ms });
  return {
    ...rest,
    fullAfter: fullAfter && fullAfter + ms,
    wal: wal && {
      ticks: wal.ticks.map(([at, writes, bytes]) => [at + ms, writes, bytes]),
      events: wal.events.map(shift),
      writers: wal.writers.map(shift),
    },
    log: log && { from: log.from + ms, infoAt: log.infoAt && log.infoAt + ms, events: log.events.map(shift) },
  };
}

export const findLastFactTime = ({ wal, log }: PastSample): number =>
  Math.max(wal?.ticks.at(-1)?.[0] ?? 0, log?.events.at(-1)?.at ?? 0);
