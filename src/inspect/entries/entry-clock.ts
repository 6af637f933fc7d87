import type { LogReach, SingleEntry } from '../../model/files/entry.ts';

/** Objects tell whole seconds. */
export const secondMs = 1000;
/** Leases of Kubernetes are renewed more often. */
const steadyMs = 60_000;
/** The clocks of two hosts may differ by so much. */
const driftMs = 300_000;

/**
 * Entries have no time; the objects of Kubernetes in them tell when they were changed. An entry was written after the newest time up to it, and
 * before the next newer one. Times long after the log was `lastWritten` are those of a wrong clock, and would hide all that follow.
 */
export function createEntryClock(lastWritten: number) {
  let now: number | undefined;
  let first: number | undefined;
  /** The first objects may have been changed long before they were written again. */
  let firstSteady: number | undefined;

  return {
    /** Takes in an entry. When it has a newer time, gives the latest at which the entries before it were written. */
    add: ({ writes }: SingleEntry): number | undefined => {
      const before = now;
      for (const { changedAt = 0, renewedAt = 0 } of writes) {
        const at = Math.max(changedAt, renewedAt) * secondMs;
        if (at > (now ?? 0) && at <= lastWritten + driftMs) now = at;
      }
      if (now === undefined || now === before) return undefined;
      first ??= now;
      if (before !== undefined && now - before <= steadyMs) firstSteady ??= before;
      return now + secondMs;
    },
    /** The earliest at which the last entry was written. */
    now: (): number | undefined => now,
    reach: (): Pick<LogReach, 'from' | 'to'> => ({ from: firstSteady ?? first, to: now }),
  };
}
