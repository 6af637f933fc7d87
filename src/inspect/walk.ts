import { readdirSync, readSync, type Stats, statSync } from 'node:fs';
import { join } from 'node:path';
import { openRegularFile } from '../system/regular-file.ts';

/** A file or directory found by a walk. Direct children have depth 1. */
export type WalkEntry = { readonly path: string; readonly name: string; readonly stat: Stats; readonly depth: number };

/** The parts that a walk skipped. `isUnfinished` means that it hit a limit. */
export type WalkResult = { readonly denied: readonly string[]; readonly isUnfinished: boolean };

const maxEntries = 20_000;
const maxDepth = 12;
const maxWalkMs = 3000;

/** Visits each directory once, despite links. Sorts names in reverse, so that the newest dates come first. */
export function* walkDirectory(
  directory: string,
  shouldEnter: (folder: WalkEntry) => boolean,
): Generator<WalkEntry, WalkResult> {
  const endsAt = performance.now() + maxWalkMs;
  const toFileId = (stat: Stats | undefined) => `${stat?.dev} ${stat?.ino}`;
  const seen = new Set([toFileId(tryStatPath(directory))]);
  const denied = new Set<string>();
  const stack = [{ path: directory, depth: 0 }];
  let [entries, isUnfinished] = [0, false];
  for (let folder = stack.pop(); folder !== undefined; folder = stack.pop()) {
    const { path: parent } = folder;
    const attempt = <T>(read: () => T): T | undefined => {
      try {
        return read();
      } catch (error) {
        if (['EACCES', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')) denied.add(parent);
        return undefined;
      }
    };
    const children: WalkEntry[] = [];
    for (const name of attempt(() => readdirSync(parent).toSorted().toReversed()) ?? []) {
      entries += 1;
      if (entries > maxEntries || performance.now() > endsAt) return { denied: [...denied], isUnfinished: true };
      const path = join(parent, name);
      const stat = attempt(() => statSync(path));
      if (stat === undefined) continue;
      const entry = { path, name, stat, depth: folder.depth + 1 };
      yield entry;
      if (!stat.isDirectory() || seen.has(toFileId(stat)) || !shouldEnter(entry)) continue;
      seen.add(toFileId(stat));
      if (entry.depth < maxDepth) children.push(entry);
      else isUnfinished = true;
    }
    stack.push(...children.toReversed());
  }
  return { denied: [...denied], isUnfinished };
}

/** Returns undefined if the path is missing or inaccessible. */
export function tryStatPath(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}

/** Reads two pages of the usual size. Returns undefined if the file is unreadable. */
export function readFirstPages(path: string): Buffer | undefined {
  try {
    using file = openRegularFile(path);
    const bytes = Buffer.alloc(8192);
    return bytes.subarray(0, readSync(file.handle, bytes, 0, bytes.length, 0));
  } catch {
    return undefined;
  }
}
