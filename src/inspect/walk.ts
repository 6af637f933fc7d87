import { readdirSync, readSync, type Stats, statSync } from 'node:fs';
import { join } from 'node:path';
import { openRegular } from '../system/regular-file.ts';

/** A file or a folder below a directory; what lies in the directory itself has the depth 1. */
export type Met = { readonly path: string; readonly name: string; readonly stat: Stats; readonly depth: number };

/** Where a walk has not been. `isUnfinished`: it has met one of its bounds. */
export type Walked = { readonly denied: readonly string[]; readonly isUnfinished: boolean };

const mostEntries = 20_000;
const deepest = 12;
const longestMs = 3000;

/**
 * What lies in a directory, and in the folders that `enters` lets it into; each folder once, whatever links lead to it. The last names come
 * first: of names with a date those are the newest.
 */
export function* walk(directory: string, enters: (folder: Met) => boolean): Generator<Met, Walked> {
  const endsAt = performance.now() + longestMs;
  const idOf = (stat: Stats | undefined) => `${stat?.dev} ${stat?.ino}`;
  const seen = new Set([idOf(statOf(directory))]);
  const denied = new Set<string>();
  const waiting = [{ path: directory, depth: 0 }];
  let [entries, isUnfinished] = [0, false];
  for (let folder = waiting.pop(); folder !== undefined; folder = waiting.pop()) {
    const { path: above } = folder;
    const attempt = <Found>(read: () => Found): Found | undefined => {
      try {
        return read();
      } catch (error) {
        if (['EACCES', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')) denied.add(above);
        return undefined;
      }
    };
    const below: Met[] = [];
    for (const name of attempt(() => readdirSync(above).toSorted().toReversed()) ?? []) {
      entries += 1;
      if (entries > mostEntries || performance.now() > endsAt) return { denied: [...denied], isUnfinished: true };
      const path = join(above, name);
      const stat = attempt(() => statSync(path));
      if (stat === undefined) continue;
      const met = { path, name, stat, depth: folder.depth + 1 };
      yield met;
      if (!stat.isDirectory() || seen.has(idOf(stat)) || !enters(met)) continue;
      seen.add(idOf(stat));
      if (met.depth < deepest) below.push(met);
      else isUnfinished = true;
    }
    waiting.push(...below.toReversed());
  }
  return { denied: [...denied], isUnfinished };
}

/** Undefined when it is not there, or we may not look. */
export function statOf(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}

/** The first two pages of a file, as most hosts have them; undefined when it cannot be read. */
export function firstBytesOf(path: string): Buffer | undefined {
  try {
    using file = openRegular(path);
    const bytes = Buffer.alloc(8192);
    return bytes.subarray(0, readSync(file.handle, bytes, 0, bytes.length, 0));
  } catch {
    return undefined;
  }
}
