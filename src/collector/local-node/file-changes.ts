import { callWithDeadline } from '../../system/guarded-fs/guarded-fs.ts';

/** Some file systems round their times down to a second. */
const roundingMs = 1000;

/** Returns a test for whether one of the paths that exist now has been changed or removed after `since`. */
export async function trackFileChanges(paths: readonly string[], since: number): Promise<() => Promise<boolean>> {
  const times = new Map<string, number>();
  for (const path of new Set(paths)) {
    const time = await readChangeTime(path);
    if (time !== undefined) times.set(path, time);
  }
  return async () => {
    for (const [path, time] of times)
      if (time > since - roundingMs || (await readChangeTime(path)) !== time) return true;
    return false;
  };
}

const readChangeTime = async (path: string): Promise<number | undefined> =>
  (await callWithDeadline(path, (calls) => calls.stat(path)).catch(() => undefined))?.ctimeMs;
