import { statSync } from 'node:fs';

/** A value that is reloaded when its files change. The last good value stays while the new files are invalid. */
export type WatchedFiles<T> = {
  readonly current: () => T;
  /** Checks for changes. Returns true if a new value was loaded. */
  readonly refresh: () => boolean;
  /** The error of the last reload, if it failed. */
  readonly problem: () => string | undefined;
};

/**
 * Throws if the first load fails. `isFirst` lets errors omit a config line number, which can be outdated on a reload.
 */
export function watchFiles<T>(paths: Paths, load: (isFirst: boolean) => T): WatchedFiles<T> {
  let lastFingerprint = fingerprintFiles(paths);
  let value = load(true);
  let problem: string | undefined;
  return {
    current: () => value,
    problem: () => problem,
    refresh: () => {
      const current = fingerprintFiles(paths);
      if (current === lastFingerprint) {
        problem = undefined;
        return false;
      }
      try {
        value = load(false);
        // Keep the fingerprint from before the load, so that a change during the load is detected next time.
        lastFingerprint = current;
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

export const fingerprintFiles = (paths: Paths): string =>
  paths.map((path) => (path === undefined ? '' : fingerprintFile(path))).join('\n');

/** Changes if the file is rewritten or replaced, including by a symlink swap as in mounted Kubernetes Secrets. */
function fingerprintFile(path: string): string {
  try {
    const stat = statSync(path, { bigint: true, throwIfNoEntry: false });
    return stat === undefined ? 'absent' : `${stat.dev} ${stat.ino} ${stat.mtimeNs} ${stat.ctimeNs} ${stat.size}`;
  } catch {
    return 'unreadable';
  }
}
