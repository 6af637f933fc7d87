import { join } from 'node:path';
import { toDisposable } from '../../system/disposable.ts';
import { createInputCollection } from '../../system/garbage-collection.ts';
import { guardedFs } from '../../system/guarded-fs/guarded-fs.ts';
import { clamp } from '../../util/math.ts';
import { createRecordParser, type RecordCheck, type WalRecord, walChunkBytes } from '../files/record-parser.ts';
import { isWalFile, readWalOwner, type WalOwner } from '../files/wal-file.ts';

/** A WAL file that etcd can still be writing. `load` reads a chunk off the main thread, and `next` parses it. */
export type WalSegment = {
  readonly name: string;
  readonly inode: number;
  readonly load: () => Promise<void>;
  readonly next: (check: RecordCheck) => WalRecord | undefined;
  readonly offset: () => number;
  readonly isPartial: () => boolean;
  /** Whether the last chunk ended before the records did. */
  readonly hasMore: () => boolean;
  readonly isAtEof: () => boolean;
  readonly erase: () => void;
  readonly close: () => void;
};

/** Covers one poll of a quiet cluster. A WAL file is preallocated, so every read returns its full size. */
const minReadBytes = 32 * 1024;

/** The names of the WAL files in a directory, oldest first. */
export const listSegments = async (directory: string): Promise<string[]> =>
  (await guardedFs.list(directory)).filter(isWalFile).sort();

export async function openSegment(directory: string, name: string): Promise<WalSegment> {
  const file = await guardedFs.open(join(directory, name));
  const { next, getOffset, isPartial, erase, ...parser } = createRecordParser();
  const collectGarbage = createInputCollection('young');
  let isAtEof = false;
  let lastOffset = 0;
  let readBytes = 0;

  const hasMore = () => parser.neededBytes() > 0 && !isAtEof;

  const load = async () => {
    collectGarbage(getOffset() - lastOffset);
    // A damaged length can be any number.
    const fitsInFile =
      parser.neededBytes() <= walChunkBytes || getOffset() + parser.neededBytes() <= (await file.stat()).size;
    // The size follows the write rate, so that one read per poll is usually enough.
    readBytes = clamp(
      Math.max(2 * (getOffset() - lastOffset), Math.floor(0.75 * readBytes)),
      minReadBytes,
      walChunkBytes,
    );
    const buffer = parser.reserve(Math.max(readBytes, fitsInFile ? parser.neededBytes() : 0));
    lastOffset = getOffset();
    const count = await file.read(buffer, lastOffset);
    parser.setFilled(count);
    isAtEof = count < buffer.length || !fitsInFile;
  };

  const close = () => {
    erase();
    file.close();
  };

  return {
    name,
    inode: file.inode,
    load,
    next,
    offset: getOffset,
    isPartial,
    hasMore,
    isAtEof: () => isAtEof,
    erase,
    close,
  };
}

/** `walDir` is set if the WAL is outside the data directory. */
export type DataLocation = { readonly dataDir: string; readonly walDir?: string | undefined };

/** Also accepts a `dataDir` that points at the `member` directory itself. */
export async function resolveWalDirectory({ dataDir, walDir }: DataLocation): Promise<string> {
  if (walDir !== undefined) return walDir;
  const inside = join(dataDir, 'wal');
  return (await guardedFs.exists(inside)) ? inside : join(dataDir, 'member', 'wal');
}

/** Returns the owner of the WAL, or undefined if the WAL is missing or unreadable. */
export async function findWalOwner(location: DataLocation | undefined): Promise<WalOwner | undefined> {
  if (location === undefined) return undefined;
  try {
    const directory = await resolveWalDirectory(location);
    using wal = toDisposable(await openSegment(directory, (await listSegments(directory)).at(-1) ?? ''));
    await wal.load();
    // The metadata record precedes the entries in every file.
    for (
      let record = wal.next('unverified');
      record !== undefined && record.type !== 'entry';
      record = wal.next('unverified')
    )
      if (record.type === 'metadata') return readWalOwner(record.data);
    return undefined;
  } catch {
    return undefined;
  }
}
