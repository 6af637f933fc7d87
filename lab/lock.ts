import { mkdir, rm, stat, utimes } from 'node:fs/promises';
import { dirname } from 'node:path';
import { sleep } from './wait.ts';

/** The holder renews the lock at this interval. After ten missed renewals, it is presumed dead. */
const renewMs = 6_000;

/** Runs `body` under a cross-process lock, which is a directory at the path `lock`. */
export async function withLock<T>(lock: string, body: () => Promise<T>): Promise<T> {
  await mkdir(dirname(lock), { recursive: true });
  for (;;) {
    try {
      await mkdir(lock);
      break;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
      const stats = await stat(lock).catch(() => undefined);
      if (stats !== undefined && Date.now() - stats.mtimeMs > 10 * renewMs) {
        await rm(lock, { recursive: true, force: true });
      }
      await sleep(200);
    }
  }
  const renewTimer = setInterval(() => {
    const now = new Date();
    utimes(lock, now, now).catch(() => {});
  }, renewMs);
  try {
    return await body();
  } finally {
    clearInterval(renewTimer);
    await rm(lock, { recursive: true, force: true });
  }
}
