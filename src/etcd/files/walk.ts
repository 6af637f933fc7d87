import { readdirSync, readSync, type Stats, statSync } from 'node:fs';
import { join } from 'node:path';
import { getErrnoCode } from '../../system/errno.ts';
import { openRegularFile } from '../../system/guarded-fs/direct-calls.ts';
import { tryOr } from '../../system/try-or.ts';

/** A file or directory found by a walk. Direct children have depth 1. */
export type WalkEntry = { readonly path: string; readonly name: string; readonly stat: Stats; readonly depth: number };

/** The parts that a walk skipped. `isTruncated` means that it hit a limit. */
export type WalkResult = { readonly denied: readonly string[]; readonly isTruncated: boolean };

const maxEntries = 20_000;
const maxDepth = 12;
const maxWalkMs = 3000;

/** Visits each directory once, despite links. Sorts names in reverse, so that the newest dates come first. */
export function* walkDirectory(
  directory: string,
  shouldEnter: (folder: WalkEntry) => boolean,
  onBrokenLink?: (path: string) => void,
): Generator<WalkEntry, WalkResult> {
  const endsAt = performance.now() + maxWalkMs;
  const toFileId = (stat: Stats | undefined) => `${stat?.dev} ${stat?.ino}`;
  const seen = new Set([toFileId(tryStatPath(directory))]);
  const denied = new Set<string>();
  const stack = [{ path: directory, depth: 0 }];
  let [entries, isTruncated] = [0, false];
  for (let folder = stack.pop(); folder !== undefined; folder = stack.pop()) {
    const { path: parent } = folder;
    const tryRead = <T>(path: string, read: () => T): T | undefined => {
      try {
        return read();
      } catch (error) {
        if (['EACCES', 'EPERM'].includes(getErrnoCode(error))) denied.add(parent);
        else if (getErrnoCode(error) === 'ENOENT') onBrokenLink?.(path);
        return undefined;
      }
    };
    const children: WalkEntry[] = [];
    for (const name of tryRead(parent, () => readdirSync(parent).toSorted().toReversed()) ?? []) {
      entries += 1;
      if (entries > maxEntries || performance.now() > endsAt) return { denied: [...denied], isTruncated: true };
      const path = join(parent, name);
      const stat = tryRead(path, () => statSync(path));
      if (stat === undefined) continue;
      const entry = { path, name, stat, depth: folder.depth + 1 };
      yield entry;
      if (!stat.isDirectory() || seen.has(toFileId(stat)) || !shouldEnter(entry)) continue;
      seen.add(toFileId(stat));
      if (entry.depth < maxDepth) children.push(entry);
      else isTruncated = true;
    }
    stack.push(...children.toReversed());
  }
  return { denied: [...denied], isTruncated };
}

/** Returns undefined if the path is missing or inaccessible. */
export function tryStatPath(path: string): Stats | undefined {
  return tryOr(() => statSync(path, { throwIfNoEntry: false }), undefined);
}

/** Reads two pages of the usual size. Returns undefined if the file is unreadable. */
export function readFirstPages(path: string): Buffer | undefined {
  try {
    using file = openRegularFile(path);
    const bytes = Buffer.alloc(8192);
    return bytes.subarray(0, readSync(file.fd, bytes, 0, bytes.length, 0));
  } catch {
    return undefined;
  }
}
