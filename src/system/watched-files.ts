import { statSync } from 'node:fs';

/** A value made from files, and made again when they change. While the new files cannot be used, the last value stays. */
export type WatchedFiles<T> = {
  readonly current: () => T;
  /** Looks for changes. Returns true when there is a new value. */
  readonly refresh: () => boolean;
  /** Why the changed files cannot be used; undefined when they are in use. */
  readonly problem: () => string | undefined;
};

/**
 * Makes the value of these files, and throws what `make` throws. `isFirst` is false when they have changed: where a file was given may be
 * another line of the config file by then.
 */
export function watchFiles<T>(paths: Paths, make: (isFirst: boolean) => T): WatchedFiles<T> {
  let lastPrint = fingerprints(paths);
  let made = make(true);
  let problem: string | undefined;
  return {
    current: () => made,
    problem: () => problem,
    refresh: () => {
      const now = fingerprints(paths);
      if (now === lastPrint) {
        problem = undefined;
        return false;
      }
      try {
        made = make(false);
        // The fingerprint from before the reading, so that a change during the reading is noticed next time.
        lastPrint = now;
        problem = undefined;
        return true;
      } catch (error) {
        problem = (error as Error).message;
        return false;
      }
    },
  };
}

type Paths = readonly (string | undefined)[];

/** Changes when one of the files changes. */
export const fingerprints = (paths: Paths): string =>
  paths.map((path) => (path === undefined ? '' : fingerprint(path))).join('\n');

/** Changes when the file is rewritten or replaced, also by a changed link on its path, as in mounted Kubernetes secrets. */
function fingerprint(path: string): string {
  try {
    const stat = statSync(path, { bigint: true, throwIfNoEntry: false });
    return stat === undefined ? 'absent' : `${stat.dev} ${stat.ino} ${stat.mtimeNs} ${stat.ctimeNs} ${stat.size}`;
  } catch {
    return 'unreadable';
  }
}
