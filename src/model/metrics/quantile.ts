import { sum } from '../../util/math.ts';
import { areBoundsEqual, type BucketIncrease } from '../history/increase.ts';

/** `bucket` is the range (low, high] that contains the value. `high` is Infinity beyond the last finite bound. */
export type Quantile = {
  readonly value: number;
  readonly observations: number;
  readonly bucket: readonly [number, number];
};

/** Interpolates linearly within the bucket, like histogram_quantile. The result is capped at the last finite bound. */
export function computeQuantile({ bounds, counts }: BucketIncrease, q: number): Quantile | undefined {
  const observations = sum(counts);
  if (observations <= 0) return undefined;
  const rank = q * observations;
  let below = 0;
  let i = counts.findIndex((count) => {
    below += count;
    return count > 0 && below >= rank;
  });
  if (i < 0) i = counts.findLastIndex((count) => count > 0);
  const inside = counts[i] ?? 0;
  below -= inside;
  const low = i === 0 ? Math.min(0, bounds[0] ?? 0) : (bounds[i - 1] ?? 0);
  const high = bounds[i] ?? Number.POSITIVE_INFINITY;
  const value = high === Number.POSITIVE_INFINITY ? low : low + (high - low) * ((rank - below) / inside);
  return { value, observations, bucket: [low, high] };
}

/** Counts the observations that are certainly above `bound`, which excludes the bucket that contains it. */
export function countAbove({ bounds, counts }: BucketIncrease, bound: number): number {
  let above = 0;
  for (let i = 0; i < counts.length; i += 1) if ((i === 0 ? 0 : (bounds[i - 1] ?? 0)) >= bound) above += counts[i] ?? 0;
  return above;
}

/** Returns undefined if the bucket bounds differ. */
export function addBuckets(a: BucketIncrease, b: BucketIncrease): BucketIncrease | undefined {
  if (!areBoundsEqual(a.bounds, b.bounds)) return undefined;
  return { bounds: a.bounds, counts: a.counts.map((count, i) => count + (b.counts[i] ?? 0)) };
}
