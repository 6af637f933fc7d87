import { join } from 'node:path';
import { guardedFs } from '../../system/guarded-fs/guarded-fs.ts';
import { isLogFile } from '../etcd-files/log-file.ts';
import { chunkBytes, createRecordParser } from '../etcd-files/record-parser.ts';

export type WalSegment = Awaited<ReturnType<typeof openSegment>>;

/** A WAL file is preallocated, so every read returns all the bytes that it asks for. This size covers one poll of a quiet cluster. */
const smallestRead = 32 * 1024;

/** The names of the WAL files in a directory, oldest first. */
export const listSegments = async (directory: string): Promise<string[]> =>
  (await guardedFs.list(directory)).filter(isLogFile).sort();

/** Opens a WAL file that etcd can still be writing. `load` reads a chunk off the main thread, and `next` parses its records. */
export async function openSegment(directory: string, name: string) {
  const file = await guardedFs.open(join(directory, name));
  const { next, at, isPartial, forget, ...parser } = createRecordParser();
  let isAtEof = false;
  let [loadedAt, readBytes] = [0, 0];

  /** Whether the last chunk ended before the records did. */
  const hasMore = () => parser.needed() > 0 && !isAtEof;

  const load = async () => {
    // A damaged length can be any number.
    const isPossible = parser.needed() <= chunkBytes || at() + parser.needed() <= (await file.stat()).size;
    // The size follows the write rate, so that one read per poll is usually enough.
    readBytes = Math.min(Math.max(2 * (at() - loadedAt), Math.floor(0.75 * readBytes), smallestRead), chunkBytes);
    const buffer = parser.reserve(Math.max(readBytes, isPossible ? parser.needed() : 0));
    loadedAt = at();
    const count = await file.read(buffer, loadedAt);
    parser.filled(count);
    isAtEof = count < buffer.length || !isPossible;
  };

  const close = () => {
    forget();
    file.close();
  };

  return { name, inode: file.inode, load, next, at, isPartial, hasMore, isAtEof: () => isAtEof, forget, close };
}
