import type { ClusterSample } from '../model/sample/sample.ts';
import { createGarbageCollection } from '../system/garbage-collection.ts';
import { InputError } from '../system/input/input-error.ts';
import { toUsageError } from '../text/errors.ts';
import { runLoop, type Samples } from './loop.ts';

/** Called with the time of the sample that is being read, in ms since the epoch. */
export type OnRecordingProgress = (at: number) => void;

export type ReadOptions = {
  /** Reading stops at the first sample after this time, in ms since the epoch. */
  readonly until?: number | undefined;
  readonly onProgress?: OnRecordingProgress | undefined;
};

/** `nextAt` is the time of the sample that ended the reading, if `until` did. */
type ReadResult = { readonly count: number; readonly nextAt: number | undefined };

const progressMs = 200;

/** Passes each sample to `add` as fast as possible. Rejects if `add` throws. */
export async function readRecording(
  samples: Samples,
  { until = Number.POSITIVE_INFINITY, onProgress }: ReadOptions,
  add: (sample: ClusterSample) => void,
): Promise<ReadResult> {
  const collectGarbage = createGarbageCollection();
  const stopping = new AbortController();
  let reportedAt = performance.now();
  let count = 0;
  let nextAt: number | undefined;
  const run = (sample: ClusterSample): void => {
    if (sample.at > until) {
      nextAt = sample.at;
      stopping.abort();
      return;
    }
    add(sample);
    count += 1;
    collectGarbage();
    if (performance.now() - reportedAt < progressMs) return;
    reportedAt = performance.now();
    onProgress?.(sample.at);
  };
  await runLoop(samples, { steps: [{ name: 'reading', run }], onError: rethrow, signal: stopping.signal });
  return { count, nextAt };
}

/** A file that is no recording is invalid usage. One that cannot be unpacked leaves the result unknown. */
export const toRecordingError = (error: unknown, flag?: string): Error =>
  error instanceof InputError ? error : toUsageError(error, flag);

function rethrow(_step: string, error: unknown): never {
  throw error;
}
