import type { MetricSet } from '../../src/model/sample/metric-set.ts';
import { getHistogramIndex, sumSeries } from '../../src/model/sample/series-index.ts';

/** Reads a histogram as the page exposes it: a cumulative count for each upper bound. The last bound is Infinity. */
export function readRawHistogram(set: MetricSet, family: string) {
  const index = getHistogramIndex(set.shape, family);
  if (!index) return undefined;
  const counts = index.buckets.map((bucket) => bucket.reduce((sum, at) => sum + (set.values[at] ?? 0), 0));
  return {
    bounds: index.bounds,
    counts,
    sum: sumSeries(set, `${family}_sum`),
    count: sumSeries(set, `${family}_count`),
  };
}
