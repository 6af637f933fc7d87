import { join } from 'node:path';
import { toDisposable } from '../../system/disposable.ts';
import { guardedFs } from '../../system/guarded-fs/guarded-fs.ts';
import { dropOldestEntries } from '../../util/collections.ts';
import { readAnnouncement } from '../files/raft-requests.ts';
import type { RecordCheck } from '../files/record-parser.ts';
import { parseFirstIndex, type RaftEntry, readRaftEntry, readWalOwner, type WalOwner } from '../files/wal-file.ts';
import { listSegments, openSegment, type WalSegment } from './wal-files.ts';

/** A record that is still incomplete after this many reads is damaged, because etcd writes one faster. */
const maxPartialReads = 5;
const maxAnnouncedMembers = 100;

/** Follows the WAL of a member from file to file. It takes no lock and writes nothing. */
export function createWalFollower(directory: string) {
  let current: WalSegment | undefined;
  /**
   * A new leader can overwrite uncommitted entries. Only the first version of each index is counted, so a few counted
   * writes can differ from the committed ones.
   */
  let highestIndex = 0;
  let gaps = 0;
  let stuck = { offset: -1, reads: 0 };
  let owner: WalOwner | undefined;
  /** The index of each member's last announcement. It is complete from `searchedFrom` on. */
  const announcements = new Map<string, number>();
  let searchedFrom = 0;
  /** The files before this one have not been searched. */
  let oldestSearched = '';

  const noteAnnouncement = (entry: RaftEntry) => {
    const id = readAnnouncement(entry);
    if (id === undefined) return;
    announcements.set(id, Math.max(entry.index, announcements.get(id) ?? 0));
    dropOldestEntries(announcements, maxAnnouncedMembers);
  };

  const close = () => {
    current?.close();
    current = undefined;
  };

  const next = (check: RecordCheck): RaftEntry | undefined => {
    for (let record = current?.next(check); record !== undefined; record = current?.next(check)) {
      if (record.type === 'metadata') owner = readWalOwner(record.data);
      if (record.type !== 'entry') continue;
      const entry = readRaftEntry(record.data);
      if (highestIndex > 0 && entry.index !== highestIndex + 1) gaps += 1;
      // An entry that overwrites another can be an announcement too.
      noteAnnouncement(entry);
      if (entry.index <= highestIndex) continue;
      if (highestIndex === 0 || entry.index > highestIndex + 1) searchedFrom = entry.index;
      highestIndex = entry.index;
      return entry;
    }
    return undefined;
  };

  const skipChunk = () => {
    while (next('unverified')) {
      // Only the offset and the index matter here.
    }
  };

  const openAtEnd = async (): Promise<boolean> => {
    if (current !== undefined) return false;
    const newest = (await listSegments(directory)).at(-1);
    if (newest === undefined) throw new Error(`there is no WAL in ${directory}`);
    current = await openSegment(directory, newest);
    highestIndex = 0;
    oldestSearched = newest;
    announcements.clear();
    for await (const _ of loadChunks(current)) skipChunk();
    return true;
  };

  const searchOlderFile = async (index: number) => {
    if (current === undefined || !(parseFirstIndex(oldestSearched) > index + 1)) return false;
    const name = (await listSegments(directory)).findLast((other) => other < oldestSearched);
    oldestSearched = name ?? '';
    if (name === undefined) return false;
    using segment = toDisposable(await openSegment(directory, name));
    for await (const _ of loadChunks(segment))
      for (let record = segment.next('unverified'); record !== undefined; record = segment.next('unverified'))
        if (record.type === 'entry') noteAnnouncement(readRaftEntry(record.data));
    return true;
  };

  /** Whether the name now belongs to another file, because the data directory was emptied or replaced. */
  const isReplaced = async ({ name, inode }: WalSegment, names: readonly string[]): Promise<boolean> =>
    !names.includes(name) || (await guardedFs.stat(join(directory, name))).ino !== inode;

  const throwIfDamaged = (segment: WalSegment) => {
    if (!segment.isPartial()) return;
    stuck = { offset: segment.offset(), reads: stuck.offset === segment.offset() ? stuck.reads + 1 : 1 };
    if (stuck.reads > maxPartialReads) throw new Error(`${segment.name} is damaged at byte ${segment.offset()}`);
  };

  async function* loadNew(): AsyncGenerator<void, void> {
    for (let segment = current; segment !== undefined; segment = current) {
      const { name } = segment;
      const startOffset = segment.offset();
      yield* loadChunks(segment);
      // etcd truncates a file before it starts the next, so a file that grew and still has free space is current.
      if (segment.offset() > startOffset && !segment.isAtEof()) return;
      const names = await listSegments(directory);
      const following = names.find((other) => other > name);
      if (following === undefined) return (await isReplaced(segment, names)) ? close() : throwIfDamaged(segment);
      // The last records of the file can be newer than the last read.
      yield* loadChunks(segment);
      close();
      current = await openSegment(directory, following);
    }
  }

  return {
    /** Opens the WAL at its end, unless it is open. Returns whether it did. */
    openAtEnd,
    /**
     * Loads new data and yields after each chunk. The caller then calls `next` until it returns undefined. Closes the
     * WAL if it was replaced, and throws if it cannot be read.
     */
    loadNew,
    /** Returns the chunk's next unseen entry, which is valid until the next call. */
    next,
    skipChunk,
    /** The highest raft index seen. */
    index: () => highestIndex,
    /** Counts index discontinuities, which come from a snapshot or from a new leader overwriting entries. */
    gaps: () => gaps,
    owner: () => owner,
    announcements: (): ReadonlyMap<string, number> => announcements,
    searchedFrom: () => searchedFrom,
    /** Searches the next older file for announcements, if it has entries after `index`. Returns whether it did. */
    searchOlderFile,
    /** Wipes the buffered data, which includes the cluster's values. */
    erase: () => current?.erase(),
    close,
  };
}

async function* loadChunks(segment: WalSegment): AsyncGenerator<void, void> {
  do {
    await segment.load();
    yield;
  } while (segment.hasMore());
}
