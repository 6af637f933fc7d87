import type { ClusterView } from '../../model/view/view.ts';
import { formatElapsed } from '../widgets/format.ts';

/** Maps time to chart columns. Each bucket is `stretch` columns wide, and the newest one is on the right. */
export type TimeScale = { readonly columns: number; readonly bucketSeconds: number; readonly stretch: number };

/** The longest time that each kind of chart covers. */
export const maxSpanSeconds = { sparkline: 240, chart: 600, zoomed: 3600 } as const;

const minSpanSeconds = 60;
const bucketSizes = [2, 4, 6, 8, 10, 15, 20, 30, 40, 60, 90, 120, 180, 300, 600, 900, 1800, 3600];
/** The scale changes in few steps, so that charts rarely change their shape. */
const stretches = [4, 3, 2];
const minBuckets = 15;
/** With fewer polls, a delayed poll would look like a gap, and charts would scroll with nearly every sample. */
const minPollsPerBucket = 3;

/** Returns the finest scale that covers the history, from one minute up to `maxSeconds`. */
export function fitTimeScale(
  { intervalSeconds, watchedSeconds }: Pick<ClusterView, 'intervalSeconds' | 'watchedSeconds'>,
  columns: number,
  maxSeconds: number,
): TimeScale {
  const span = Math.min(maxSeconds, Math.max(minSpanSeconds, watchedSeconds));
  const minSeconds = Math.max(span / Math.max(1, columns), minPollsPerBucket * intervalSeconds);
  const bucketSeconds = bucketSizes.find((size) => size >= minSeconds) ?? Math.ceil(minSeconds / 3600) * 3600;
  const buckets = Math.max(minBuckets, span / bucketSeconds);
  return { columns, bucketSeconds, stretch: stretches.find((stretch) => stretch * buckets <= columns) ?? 1 };
}

export const countBuckets = ({ columns, stretch }: TimeScale): number => Math.ceil(columns / stretch);

export const getColumnSeconds = ({ bucketSeconds, stretch }: TimeScale): number => bucketSeconds / stretch;

/** The time that all columns cover, such as "4m". */
export const formatScaleSpan = (time: TimeScale): string => formatElapsed(countBuckets(time) * time.bucketSeconds);

/** Repeats each bucket once per column that it covers. */
export function spreadBuckets<T>(buckets: readonly T[], { columns, stretch }: TimeScale): (T | undefined)[] {
  return Array.from(
    { length: columns },
    (_, column) => buckets[buckets.length - 1 - Math.floor((columns - 1 - column) / stretch)],
  );
}
