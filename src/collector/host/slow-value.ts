import { isDue } from '../../model/basics/due.ts';
import type { ClusterSample } from '../../model/sample/sample.ts';
import { endsWithin } from '../../system/deadline.ts';

/** How long a sample waits for a read. The first sample can be the only one. A late result goes into the next sample. */
const waitMs = { first: 2500, usual: 200 };

export type SlowValue<T> = ReturnType<typeof createSlowValue<T>>;

/** A value that is read from a disk every `everySeconds`, without letting a slow disk delay the samples. A failed read makes it unknown. */
export function createSlowValue<T>(everySeconds: number, read: () => Promise<T | undefined>) {
  let value: T | undefined;
  let readMono: number | undefined;
  let isReading = false;

  const readNow = async () => {
    isReading = true;
    value = await read().catch(() => undefined);
    isReading = false;
  };

  return {
    get: () => value,
    /** Returns undefined if no read is due. */
    refresh: ({ mono, intervalSeconds }: ClusterSample): Promise<unknown> | undefined => {
      if (isReading || !isDue(mono, readMono, everySeconds, intervalSeconds)) return undefined;
      const ms = readMono === undefined ? waitMs.first : waitMs.usual;
      readMono = mono;
      return endsWithin(readNow(), ms);
    },
  };
}
