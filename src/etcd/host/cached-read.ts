import type { ClusterSample } from '../../model/sample/sample.ts';
import { waitAtMost } from '../../system/deadline.ts';
import { isDue } from '../../util/time.ts';

/** How long a sample waits for a read. A one-shot command has no later sample to receive a slow result. */
const waitMs = { first: 2500, later: 200 };

/** Caches a periodic disk read, so that a slow disk cannot delay samples. A failed read makes the value unknown. */
export type CachedRead<T> = {
  readonly get: () => T | undefined;
  /** Returns undefined if no read is due. */
  readonly refresh: (sample: ClusterSample) => Promise<unknown> | undefined;
};

export function createCachedRead<T>(
  period: number | ((value: T | undefined) => number),
  read: (sample: ClusterSample) => Promise<T | undefined>,
): CachedRead<T> {
  let value: T | undefined;
  let readMono: number | undefined;
  let isReading = false;

  const readNow = async (sample: ClusterSample) => {
    isReading = true;
    value = await read(sample).catch(() => undefined);
    isReading = false;
  };

  return {
    get: () => value,
    refresh: (sample: ClusterSample): Promise<unknown> | undefined => {
      const { mono, intervalSeconds } = sample;
      const everySeconds = typeof period === 'number' ? period : period(value);
      if (isReading || !isDue(mono, readMono, everySeconds, intervalSeconds)) return undefined;
      const ms = readMono === undefined ? waitMs.first : waitMs.later;
      readMono = mono;
      return waitAtMost(readNow(sample), ms);
    },
  };
}
