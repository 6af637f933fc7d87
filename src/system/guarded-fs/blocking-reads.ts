import { type FileSystem, findFileSystem, listFileSystems } from './file-systems.ts';
import { guardedFs } from './guarded-fs.ts';

// Discovery and option checks are synchronous and run rarely. They do not read a file system that hangs, and they read a remote one only
// right after it has responded to a guarded call.

type Attempt = { readonly probed: Set<FileSystem>; readonly wanted: Map<FileSystem, string> };

let attempt: Attempt | undefined;

/** Whether a synchronous call can read this path. If not, the caller treats the path as unreadable. */
export function canBlockOn(path: string): boolean {
  if (attempt === undefined && !listFileSystems().some(({ queue }) => queue.hang())) return true;
  const fileSystem = findFileSystem(path);
  if (fileSystem.queue.hang() !== undefined) return false;
  if (attempt === undefined || !fileSystem.isRemote || attempt.probed.has(fileSystem)) return true;
  attempt.wanted.set(fileSystem, path);
  return false;
}

/**
 * Runs synchronous code that asks `canBlockOn` before each read. If the code needs a remote file system, that one is probed and the code runs
 * again, so the code must be repeatable.
 */
export async function runBlockingReads<T>(read: () => T): Promise<T> {
  const probed = new Set<FileSystem>();
  for (;;) {
    const wanted = new Map<FileSystem, string>();
    attempt = { probed, wanted };
    try {
      const result = read();
      if (wanted.size === 0) return result;
    } finally {
      attempt = undefined;
    }
    // Unlike `stat`, `statfs` is never answered from a cache.
    await Promise.allSettled([...wanted.values()].map(guardedFs.statfs));
    for (const fileSystem of wanted.keys()) probed.add(fileSystem);
  }
}
