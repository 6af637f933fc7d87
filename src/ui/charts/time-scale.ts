import type { ClusterView } from '../../model/view/view.ts';

/** How time maps to the columns of a chart. Each bucket is `stretch` columns wide, and the newest one is at the right. */
export type TimeScale = { readonly columns: number; readonly bucketSeconds: number; readonly stretch: number };

/** The longest time that each kind of chart covers, in seconds. */
export const maxSpans = { sparkline: 240, chart: 360, zoomed: 3600 } as const;

/** The scale grows in a few steps, so that charts rarely change their shape. */
const spans = [60, 120, 240, 360, 900, 1800, 3600];
const bucketSizes = [1, 2, 4, 5, 6, 8, 10, 12, 15, 20, 30, 40, 60, 75, 90, 120, 180, 300, 600, 900, 1800, 3600];
/** Fewer, wider buckets would look coarse and cost more bytes to scroll. */
const minBuckets = 20;

/** Returns the scale that fits the history, from one minute up to `maxSeconds`. */
export function fitTimeScale(
  { intervalSeconds, leader }: Pick<ClusterView, 'intervalSeconds' | 'leader'>,
  columns: number,
  maxSeconds: number,
): TimeScale {
  const span = Math.min(maxSeconds, spans.find((seconds) => seconds >= leader.changesSeconds) ?? maxSeconds);
  // With fewer than two polls per bucket, a late poll would look like a gap.
  const minSeconds = Math.max(span / Math.max(1, columns), 2 * intervalSeconds);
  const bucketSeconds = bucketSizes.find((size) => size >= minSeconds) ?? Math.ceil(minSeconds / 3600) * 3600;
  const stretch = Math.max(1, Math.floor(columns / Math.max(minBuckets, span / bucketSeconds)));
  return { columns, bucketSeconds, stretch };
}

export const countBuckets = ({ columns, stretch }: TimeScale): number => Math.ceil(columns / stretch);

export const secondsPerColumn = ({ bucketSeconds, stretch }: TimeScale): number => bucketSeconds / stretch;

/** Repeats each bucket once per column that it covers. */
export function spreadBuckets<T>(buckets: readonly T[], { columns, stretch }: TimeScale): (T | undefined)[] {
  return Array.from(
    { length: columns },
    (_, column) => buckets[buckets.length - 1 - Math.floor((columns - 1 - column) / stretch)],
  );
}
