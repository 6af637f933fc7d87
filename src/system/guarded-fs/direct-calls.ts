import {
  accessSync,
  closeSync,
  fstatSync,
  lstatSync,
  openSync,
  readdirSync,
  readlinkSync,
  readSync,
  realpathSync,
  statSync,
} from 'node:fs';
import { clamp } from '../../util/math.ts';
import { assertMaxSize, assertRegularFile, type FileStat, readOnlyFlags, toFileStat } from './file-calls.ts';

/** Most paths that discovery tries are absent, and an exception costs much more than the system call. */
const ignoreAbsent = { throwIfNoEntry: false } as const;
const pageBytes = 4096;

/** The blocking counterparts of `threadCalls`. `stat`, `lstat` and `readLink` return undefined for an absent path. */
export const directCalls = {
  stat: (path: string): FileStat | undefined => {
    const stats = statSync(path, ignoreAbsent);
    return stats && toFileStat(stats);
  },
  lstat: (path: string): FileStat | undefined => {
    const stats = lstatSync(path, ignoreAbsent);
    return stats && toFileStat(stats);
  },
  access: (path: string, mode: number): void => accessSync(path, mode),
  list: (path: string): readonly string[] => readdirSync(path),
  /** Also returns undefined if the path is not a link. */
  readLink: (path: string): string | undefined =>
    lstatSync(path, ignoreAbsent)?.isSymbolicLink() ? readlinkSync(path) : undefined,
  realpath: (path: string): string => realpathSync(path),
  readFile,
};

/** Throws EISDIR for a directory, and EFTYPE for a pipe or device. */
export function openRegularFile(path: string): Disposable & { readonly fd: number; readonly bytes: number } {
  const fd = openSync(path, readOnlyFlags);
  try {
    const stats = fstatSync(fd);
    assertRegularFile(path, stats);
    return { fd, bytes: stats.size, [Symbol.dispose]: () => closeSync(fd) };
  } catch (error) {
    closeSync(fd);
    throw error;
  }
}

function readFile(path: string, maxMiB: number): Buffer {
  using file = openRegularFile(path);
  assertMaxSize(path, file.bytes, maxMiB);
  const buffer = Buffer.allocUnsafe(clamp(file.bytes, pageBytes, 16 * pageBytes));
  const chunks: Buffer[] = [];
  // Files in /proc report a size of 0, so read until EOF.
  for (let total = 0; ;) {
    const count = readSync(file.fd, buffer);
    if (count === 0) return Buffer.concat(chunks);
    total += count;
    assertMaxSize(path, total, maxMiB);
    chunks.push(Buffer.from(buffer.subarray(0, count)));
  }
}
