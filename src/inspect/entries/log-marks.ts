import { statSync } from 'node:fs';
import { join } from 'node:path';
import { readEntry, readSnapshotIndex } from '../../collector/etcd-files/log-file.ts';
import type { LogRecord } from '../../collector/etcd-files/record-parser.ts';
import type { LogReach, SingleEntry } from '../../model/files/log.ts';
import { runInSlices } from '../../system/slices.ts';
import { readLogFiles } from '../log/read-log.ts';
import { singleEntry } from './single-entry.ts';

/** `files` is sorted oldest first. */
export type LogFiles = { readonly directory: string; readonly files: readonly string[] };

export function lastSnapshotIn(wal: LogFiles): Promise<number | undefined> {
  return findLastValue(wal, ({ type, data }) =>
    type === 'snapshot' ? readSnapshotIndex(data) || undefined : undefined,
  );
}

/** Returns the newest object timestamp in the WAL in epoch ms, if there is one. */
export function lastTimeIn(wal: LogFiles): Promise<number | undefined> {
  const clock = createEntryClock(lastWrittenTo(wal));
  return findLastValue(wal, ({ type, data }) => {
    if (type === 'entry') clock.add(singleEntry(readEntry(data)));
    return clock.now();
  });
}

/** An mtime from before etcd 3 was released means that a copy lost the real one. */
const minMtimeMs = Date.UTC(2016, 0);

/** Returns an upper bound for the time of all entries, in epoch ms. For a copy, it can be the time of copying. */
export function lastWrittenTo({ directory, files }: LogFiles): number {
  const { mtimeMs } = statSync(join(directory, files.at(-1) ?? ''));
  return mtimeMs < minMtimeMs ? Date.now() : Math.ceil(mtimeMs);
}

/** Returns the last value that `read` extracts. Reads the newest file first, and stops at the first match. */
async function findLastValue({ directory, files }: LogFiles, read: (record: LogRecord) => number | undefined) {
  let found: number | undefined;
  const add = (record: LogRecord): boolean => {
    try {
      found = read(record) ?? found;
      return true;
    } catch {
      return false;
    }
  };
  for (const file of files.toReversed()) {
    await runInSlices(readLogFiles(directory, [file], false, { add, broken: () => undefined }));
    if (found !== undefined) break;
  }
  return found;
}

/** Object timestamps have whole seconds. */
export const secondMs = 1000;
/** Kubernetes renews its leases more often than this. */
const maxSteadyGapMs = 60_000;
/** The tolerated clock skew between hosts. */
const maxSkewMs = 300_000;

/**
 * Estimates entry times from the Kubernetes objects in them, because the WAL has no timestamps. An entry was written
 * between the newest time seen so far and the next newer one. Times well after `lastWritten` come from a wrong clock
 * and are ignored, because they would mask all later ones.
 */
export function createEntryClock(lastWritten: number) {
  let now: number | undefined;
  let first: number | undefined;
  /** The first time that another follows closely. Earlier objects can be much older than their entries. */
  let firstSteady: number | undefined;

  return {
    /** If the entry advances the clock, returns an upper bound for the time of the preceding entries. */
    add: ({ writes }: SingleEntry): number | undefined => {
      const previous = now;
      for (const { changedAt = 0, renewedAt = 0 } of writes) {
        const at = Math.max(changedAt, renewedAt) * secondMs;
        if (at > (now ?? 0) && at <= lastWritten + maxSkewMs) now = at;
      }
      if (now === undefined || now === previous) return undefined;
      first ??= now;
      if (previous !== undefined && now - previous <= maxSteadyGapMs) firstSteady ??= previous;
      return now + secondMs;
    },
    /** A lower bound for the time of the last entry. */
    now: (): number | undefined => now,
    reach: (): Pick<LogReach, 'from' | 'to'> => ({ from: firstSteady ?? first, to: now }),
  };
}
