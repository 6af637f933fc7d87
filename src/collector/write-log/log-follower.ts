import { join } from 'node:path';
import { guardedFs } from '../../system/guarded-fs/guarded-fs.ts';
import { type Entry, type LogOwner, readEntry, readLogOwner } from '../etcd-files/log-file.ts';
import { listSegments, openSegment, type WalSegment } from './wal-segment.ts';

/** A record that stays incomplete for more reads than this is damaged: etcd writes one in less time. */
const mostLooks = 5;

/** Follows the WAL of a member from file to file. It takes no lock and writes nothing. */
export function createLogFollower(directory: string) {
  let open: WalSegment | undefined;
  /**
   * A new leader may write entries again that were not committed. Each index is counted once: as it was written first, which for those few may
   * be another write than the one that holds.
   */
  let highest = 0;
  let gaps = 0;
  let stuck = { at: -1, looks: 0 };
  let owner: LogOwner | undefined;

  const close = () => {
    open?.close();
    open = undefined;
  };

  const next = (verify: boolean): Entry | undefined => {
    for (let record = open?.next(verify); record !== undefined; record = open?.next(verify)) {
      if (record.type === 'metadata') owner = readLogOwner(record.data);
      if (record.type !== 'entry') continue;
      const entry = readEntry(record.data);
      if (highest > 0 && entry.index !== highest + 1) gaps += 1;
      if (entry.index <= highest) continue;
      highest = entry.index;
      return entry;
    }
    return undefined;
  };

  const skipChunk = () => {
    while (next(false)) {
      // Only the offset and the index matter here.
    }
  };

  const openAtEnd = async (): Promise<boolean> => {
    if (open !== undefined) return false;
    const newest = (await listSegments(directory)).at(-1);
    if (newest === undefined) throw new Error(`there is no WAL in ${directory}`);
    open = await openSegment(directory, newest);
    highest = 0;
    for await (const _ of loadChunks(open)) skipChunk();
    return true;
  };

  /** Whether the name now belongs to another file, because the data directory was emptied or replaced. */
  const isReplaced = async ({ name, inode }: WalSegment, names: readonly string[]): Promise<boolean> =>
    !names.includes(name) || (await guardedFs.stat(join(directory, name))).ino !== inode;

  const refuseDamaged = (segment: WalSegment) => {
    if (!segment.isPartial()) return;
    stuck = { at: segment.at(), looks: stuck.at === segment.at() ? stuck.looks + 1 : 1 };
    if (stuck.looks > mostLooks) throw new Error(`${segment.name} is damaged at byte ${segment.at()}`);
  };

  async function* loadNew(): AsyncGenerator<void, void> {
    for (let segment = open; segment !== undefined; segment = open) {
      const { name } = segment;
      const before = segment.at();
      yield* loadChunks(segment);
      // etcd truncates a file before it starts the next one. A file that has grown and still has free space is therefore the current one.
      if (segment.at() > before && !segment.isAtEof()) return;
      const names = await listSegments(directory);
      const following = names.find((one) => one > name);
      if (following === undefined) return (await isReplaced(segment, names)) ? close() : refuseDamaged(segment);
      // The last records of the file can be newer than the last read.
      yield* loadChunks(segment);
      close();
      open = await openSegment(directory, following);
    }
  }

  return {
    /** Opens the WAL at its end, unless it is open. Returns whether it did. */
    openAtEnd,
    /**
     * Loads what was written since the last call, and yields after each chunk. The caller then calls `next` until that returns undefined.
     * Closes the WAL if it was replaced, and throws if it cannot be read.
     */
    loadNew,
    /** The next entry of the loaded chunk that was not seen before, valid until the next call. Without `verify`, checksums are not computed. */
    next,
    skipChunk,
    /** The highest raft index seen. */
    index: () => highest,
    /** How often entries were not given: a snapshot came in their place, or a new leader wrote them again. */
    gaps: () => gaps,
    owner: () => owner,
    /** Overwrites the values of the cluster that are in memory. */
    forget: () => open?.forget(),
    close,
  };
}

async function* loadChunks(segment: WalSegment): AsyncGenerator<void, void> {
  do {
    await segment.load();
    yield;
  } while (segment.hasMore());
}
