import type { WritesSample } from './writes-sample.ts';

export const lookBackSeconds = 900;

/**
 * Facts from a local member's log and WAL about the time before the first sample. One early sample of each run has it.
 * It is empty on other hosts, where only that sample's start times and totals reach back. Times are wall ms.
 */
export type PastSample = {
  readonly memberId?: string | undefined;
  readonly wal?: WalPast | undefined;
  readonly log?: LogPast | undefined;
  /** A WAL without timestamps has a NOSPACE alarm that was disarmed at some time after this one. */
  readonly fullAfter?: number | undefined;
  /** Why the WAL or the log of that member is missing here. */
  readonly walProblem?: string | undefined;
  readonly logProblem?: string | undefined;
};

/** The WAL has no times of its own. Its clock is the newest timestamp in the Kubernetes objects so far. */
export type WalPast = {
  /** One tick per distinct timestamp, in whole seconds, oldest first. The list is never empty. */
  readonly ticks: readonly WalTick[];
  readonly events: readonly WalEvent[];
  /** Consecutive periods, oldest first. `at` is the end of each. */
  readonly writers: readonly (WritesSample & { readonly at: number })[];
};

/** The writes from the entry with this timestamp until the next newer one. */
export type WalTick = readonly [at: number, writes: number, bytes: number];

export const walEventKinds = [
  'election',
  // A member announces each start. `join` is its first one.
  'join',
  'restart',
  // `reboot` is a new boot ID in the Node object.
  'cordon',
  'uncordon',
  'reboot',
  'nospace-raised',
  'nospace-disarmed',
  // Until the next tick, a snapshot has replaced some entries, or the timestamps contradict each other.
  'hole',
  'undated',
] as const;

export type WalEvent = {
  readonly kind: (typeof walEventKinds)[number];
  /** The last tick before the entry. For a cordon, the time in the Node object, if it has one. */
  readonly at: number;
  readonly term?: number | undefined;
  readonly memberId?: string | undefined;
  readonly node?: string | undefined;
};

export type LogPast = {
  /** Every line from this time on was searched. */
  readonly from: number;
  /** The time of the last line at the level `info`, or 0 if the search found none. Most events have that level. */
  readonly infoAt?: number | undefined;
  /** Oldest first. */
  readonly events: readonly LogEvent[];
};

export const logEventKinds = [
  // The member follows `memberId` in `term`, or has lost that leader.
  'leader',
  'leader-lost',
  // In `term`, some member began to campaign. The member was part of a leadership transfer.
  'pre-vote',
  'transfer',
  // The member took part in the election of `term`.
  'vote',
  // The connection to `memberId` was closed, timed out, or was established.
  'peer-closed',
  'peer-timeout',
  'peer-back',
  // A periodic probe could not connect to `memberId`.
  'probe-failed',
  // A start is followed by `restart` if the member already had data.
  'start',
  'restart',
  'stop',
  // These took `seconds`, and ended at the time of the event.
  'late-heartbeat',
  'slow-fsync',
  'nospace-raised',
  'nospace-disarmed',
] as const;

export type LogEvent = {
  readonly kind: (typeof logEventKinds)[number];
  readonly at: number;
  readonly memberId?: string | undefined;
  readonly term?: number | undefined;
  readonly seconds?: number | undefined;
};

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
