import type { ClusterSample } from '../../model/sample/sample.ts';
import { createGarbageCollection } from '../../system/garbage-collection.ts';

/** Called with the time of the sample that is being read, in ms since the epoch. */
export type OnRecordingProgress = (at: number) => void;

export type ReadOptions = {
  /** Reading stops at the first sample after this time, in ms since the epoch. */
  readonly until?: number | undefined;
  readonly onProgress?: OnRecordingProgress | undefined;
};

/** `nextAt` is the time of the sample that ended the reading, if `until` did. */
type ReadResult = { readonly count: number; readonly nextAt?: number };

const progressMs = 200;

/** Passes each sample to `add` as fast as possible. */
export async function readRecording(
  samples: AsyncIterable<ClusterSample> | Iterable<ClusterSample>,
  { until = Number.POSITIVE_INFINITY, onProgress }: ReadOptions,
  add: (sample: ClusterSample) => void,
): Promise<ReadResult> {
  const collectGarbage = createGarbageCollection();
  let reportedAt = performance.now();
  let count = 0;
  for await (const sample of samples) {
    if (sample.at > until) return { count, nextAt: sample.at };
    add(sample);
    count += 1;
    collectGarbage();
    if (performance.now() - reportedAt < progressMs) continue;
    reportedAt = performance.now();
    onProgress?.(sample.at);
  }
  return { count };
}
