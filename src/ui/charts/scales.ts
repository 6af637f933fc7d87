import type { Levels } from '../../model/metrics/registry.ts';
import type { ClusterView } from '../../model/view/view.ts';

/** Maps time to chart columns. Each bucket is `stretch` columns wide, and the newest one is on the right. */
export type TimeScale = { readonly columns: number; readonly bucketSeconds: number; readonly stretch: number };

/** The longest time that each kind of chart covers. */
export const maxSpanSeconds = { sparkline: 240, chart: 360, zoomed: 3600 } as const;

const minSpanSeconds = 60;
const bucketSizes = [2, 4, 6, 8, 10, 15, 20, 30, 40, 60, 90, 120, 180, 300, 600, 900, 1800, 3600];
/** The scale changes in few steps, so that charts rarely change their shape. */
const stretches = [12, 8, 6, 4, 3, 2];
const minBuckets = 15;
/** With fewer polls, a delayed poll would look like a gap, and charts would scroll with nearly every sample. */
const minPollsPerBucket = 3;

/** Returns the finest scale that covers the history, from one minute up to `maxSeconds`. */
export function fitTimeScale(
  { intervalSeconds, leader }: Pick<ClusterView, 'intervalSeconds' | 'leader'>,
  columns: number,
  maxSeconds: number,
): TimeScale {
  const span = Math.min(maxSeconds, Math.max(minSpanSeconds, leader.coveredSeconds));
  const minSeconds = Math.max(span / Math.max(1, columns), minPollsPerBucket * intervalSeconds);
  const bucketSeconds = bucketSizes.find((size) => size >= minSeconds) ?? Math.ceil(minSeconds / 3600) * 3600;
  const buckets = Math.max(minBuckets, span / bucketSeconds);
  return { columns, bucketSeconds, stretch: stretches.find((stretch) => stretch * buckets <= columns) ?? 1 };
}

export const countBuckets = ({ columns, stretch }: TimeScale): number => Math.ceil(columns / stretch);

export const getColumnSeconds = ({ bucketSeconds, stretch }: TimeScale): number => bucketSeconds / stretch;

/** Repeats each bucket once per column that it covers. */
export function spreadBuckets<T>(buckets: readonly T[], { columns, stretch }: TimeScale): (T | undefined)[] {
  return Array.from(
    { length: columns },
    (_, column) => buckets[buckets.length - 1 - Math.floor((columns - 1 - column) / stretch)],
  );
}

/**
 * A chart's vertical scale, from zero. With a threshold, it is linear up to the threshold and logarithmic from there to
 * `max`. Such a scale never changes, so members and days can be compared.
 */
export type ValueScale = { readonly max: number; readonly threshold?: number | undefined };

export type BucketValues = readonly (number | undefined)[];

/** Returns the fixed scale of a metric, or undefined if it has no upper threshold. */
export function getThresholdScale({ warning, critical, below }: Levels = {}): ValueScale | undefined {
  const threshold = warning ?? critical;
  if (!threshold || below) return undefined;
  return { threshold, max: critical !== undefined && critical > threshold ? critical : 10 * threshold };
}

/** Rounds the maximum up to 1, 2, 3, 5, 10, ... so that the scale is stable under small changes. */
export function fitLinearScale(values: BucketValues, minimum = 0): ValueScale {
  const highest = findHighest([minimum, ...values]);
  if (!highest) return { max: 1 };
  const unit = 10 ** Math.floor(Math.log10(highest) + 1e-9);
  return { max: unit * ([1, 2, 3, 5].find((step) => step >= highest / unit - 1e-9) ?? 10) };
}

/** Maps a value to a height from 0 to 1. */
export function scaleValue(value: number, { max, threshold }: ValueScale, thresholdHeight = 0.5): number {
  let height: number;
  if (threshold === undefined) height = value / max;
  else if (value <= threshold) height = (value / threshold) * thresholdHeight;
  else height = thresholdHeight + (Math.log(value / threshold) / Math.log(max / threshold)) * (1 - thresholdHeight);
  return height > 0 ? Math.min(1, height) : 0;
}

export function findHighest(values: BucketValues): number | undefined {
  let highest: number | undefined;
  for (const value of values)
    if (value !== undefined && Number.isFinite(value) && (highest === undefined || value > highest)) highest = value;
  return highest;
}
