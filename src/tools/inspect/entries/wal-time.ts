import { statSync } from 'node:fs';
import { join } from 'node:path';
import type { WalRecord } from '../../../etcd/files/record-parser.ts';
import { readRaftEntry, readSnapshotIndex } from '../../../etcd/files/wal-file.ts';
import { runInSlices } from '../../../system/slices.ts';
import { tryOr } from '../../../system/try-or.ts';
import type { DetailedEntry, WalCoverage } from '../model/wal.ts';
import { readWalFiles } from '../wal/read-records.ts';
import { createEntryDecoder } from './decode-entry.ts';

/** `files` is sorted oldest first. `isExcerpt` means that later files can exist. */
export type WalFiles = { readonly directory: string; readonly files: readonly string[]; readonly isExcerpt?: boolean };

export function findLastSnapshotIndex(wal: WalFiles): Promise<number | undefined> {
  return findLastValue(wal, ({ type, data }) =>
    type === 'snapshot' ? readSnapshotIndex(data) || undefined : undefined,
  );
}

/** Returns the newest object timestamp in the WAL in epoch ms. If `stopsAtFirst`, it can be an earlier one. */
export async function findLastObjectTime(wal: WalFiles, stopsAtFirst: boolean): Promise<number | undefined> {
  for (const file of wal.files.toReversed()) {
    const time = await readFileTime(wal, file, () => stopsAtFirst);
    if (time !== undefined) return time;
  }
  return undefined;
}

/** Returns how many of the oldest files end before the time `from`, without reading them. */
export async function countFilesBefore(wal: WalFiles, from: number | undefined): Promise<number> {
  if (from === undefined) return 0;
  // A lease renewal is current, whereas any other object can be much older than its entry.
  const isEnough = ({ writes }: DetailedEntry, time: number) =>
    time + timeResolutionMs >= from || writes.some(({ renewedAt }) => renewedAt !== undefined);
  for (let count = wal.files.length - 1; count > 0; count -= 1) {
    const time = await readFileTime(wal, wal.files[count] ?? '', isEnough);
    if (time !== undefined && time + timeResolutionMs < from) return count;
  }
  return 0;
}

/** Returns the newest time in a file, or the first one that `isEnough` accepts. */
async function readFileTime(
  wal: WalFiles,
  file: string,
  isEnough: (entry: DetailedEntry, time: number) => boolean,
): Promise<number | undefined> {
  const clock = createEntryClock(readWalMtime(wal));
  const decode = createEntryDecoder();
  let isDone = false;
  const add = ({ type, data }: WalRecord): boolean => {
    const entry = type === 'entry' ? tryOr(() => decode(readRaftEntry(data)), undefined) : undefined;
    if (entry !== undefined && clock.add(entry) !== undefined) isDone = isEnough(entry, clock.now() ?? 0);
    return true;
  };
  function* readUntilDone(): Generator<void> {
    for (const _ of readWalFiles(wal.directory, [file], { add, onCorrupt: () => undefined })) {
      if (isDone) return;
      yield;
    }
  }
  await runInSlices(readUntilDone());
  return clock.now();
}

/** An mtime from before etcd 3 was released means that a copy lost the real one. */
const minMtimeMs = Date.UTC(2016, 0);

/** Returns an upper bound for the time of all entries, in epoch ms. For a copy, it can be the time of copying. */
export function readWalMtime({ directory, files }: WalFiles): number {
  const { mtimeMs } = statSync(join(directory, files.at(-1) ?? ''));
  return mtimeMs < minMtimeMs ? Date.now() : Math.ceil(mtimeMs);
}

/** Returns the last value that `read` extracts. Reads the newest file first, and stops at the first match. */
async function findLastValue({ directory, files }: WalFiles, read: (record: WalRecord) => number | undefined) {
  let found: number | undefined;
  const add = (record: WalRecord): boolean => {
    try {
      found = read(record) ?? found;
      return true;
    } catch {
      return false;
    }
  };
  for (const file of files.toReversed()) {
    await runInSlices(readWalFiles(directory, [file], { add, onCorrupt: () => undefined }));
    if (found !== undefined) break;
  }
  return found;
}

/** Object timestamps have whole seconds. */
export const timeResolutionMs = 1000;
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
  /** The first timestamp that is closely followed by another. Earlier objects can be much older than their entries. */
  let firstSteady: number | undefined;

  return {
    /** If the entry advances the clock, returns an upper bound for the time of the preceding entries. */
    add: ({ writes }: DetailedEntry): number | undefined => {
      const previous = now;
      for (const { changedAt = 0, renewedAt = 0 } of writes) {
        const at = Math.max(changedAt, renewedAt) * timeResolutionMs;
        if (at > (now ?? 0) && at <= lastWritten + maxSkewMs) now = at;
      }
      if (now === undefined || now === previous) return undefined;
      first ??= now;
      if (previous !== undefined && now - previous <= maxSteadyGapMs) firstSteady ??= previous;
      return now + timeResolutionMs;
    },
    /** A lower bound for the time of the last entry. */
    now: (): number | undefined => now,
    getCoverage: (): Pick<WalCoverage, 'from' | 'to'> => ({ from: firstSteady ?? first, to: now }),
  };
}
