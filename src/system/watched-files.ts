import { HungError } from './guarded-fs/call-queue.ts';
import { type DeferredRequests, deferredFs, runUnlessHung } from './guarded-fs/deferred-fs.ts';

/** A value that is reloaded when its files change. The last good value stays while the new files are invalid. */
export type WatchedFiles<T> = {
  readonly current: () => T;
  /** Checks for changes off the main thread. Keeps the last value while the file system hangs. */
  readonly refresh: () => Promise<void>;
  /** The error of the last reload, if it failed. */
  readonly problem: () => string | undefined;
};

/**
 * Throws if the first load fails. `load` gets the previous value on a reload, so that errors can omit a config line
 * number, which can be outdated by then.
 */
export function watchFiles<T>(paths: Paths, load: (previous?: T) => T): WatchedFiles<T> {
  let lastFingerprint = fingerprintFiles(paths);
  let value = load();
  let problem: string | undefined;
  let refreshing: Promise<void> | undefined;
  const requests: DeferredRequests = new Map();
  const reload = async () => {
    try {
      const fingerprint = await runUnlessHung(() => fingerprintFiles(paths), requests);
      if (fingerprint !== lastFingerprint) value = await runUnlessHung(() => load(value));
      // Keep the fingerprint from before the load, so that a change during the load is detected next time.
      lastFingerprint = fingerprint;
      problem = undefined;
    } catch (error) {
      if (!(error instanceof HungError)) problem = (error as Error).message;
    }
    refreshing = undefined;
  };
  return { current: () => value, problem: () => problem, refresh: () => (refreshing ??= reload()) };
}

type Paths = readonly (string | undefined)[];

export const fingerprintFiles = (paths: Paths): string =>
  paths.map((path) => (path === undefined ? '' : fingerprintFile(path))).join('\n');

/** Changes if the file is rewritten or replaced, including by a symlink swap as in mounted Kubernetes Secrets. */
function fingerprintFile(path: string): string {
  try {
    const stat = deferredFs.stat(path);
    return stat === undefined ? 'absent' : `${stat.dev} ${stat.ino} ${stat.mtimeMs} ${stat.ctimeMs} ${stat.size}`;
  } catch {
    return 'unreadable';
  }
}
