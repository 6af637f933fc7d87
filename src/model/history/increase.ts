import type { MetricSet, Where } from '../sample/metric-set.ts';
import { histogramIndex, keyIndex, selectSeries } from '../sample/series-index.ts';

/** Two metrics pages of one member; `restarted` when its process restarted in between. */
export type PagePair = { readonly from: MetricSet; readonly to: MetricSet; readonly restarted: boolean };

/** By how much the counters of a family grew. After a reset the new value is the growth, as in PromQL, so it is never negative. */
export function increaseOf(pair: PagePair, family: string, where?: Where): number | undefined {
  const { shape } = pair.to;
  const series = selectSeries(shape, family, where);
  if (series.length === 0 && !shape.families.has(family)) return undefined;
  if (pair.from.shape !== shape && !pair.from.shape.families.has(family)) return undefined;
  let sum: number | undefined = series.length === 0 ? 0 : undefined;
  for (const { index } of series) {
    const grown = seriesIncrease(pair, index);
    if (grown !== undefined) sum = (sum ?? 0) + grown;
  }
  return sum;
}

/** The observations of a histogram between two pages, per bucket (not cumulative). */
export type BucketIncrease = { readonly bounds: readonly number[]; readonly counts: readonly number[] };

/** Undefined when a page lacks the histogram or the bucket bounds differ. A histogram with labels may be new on the second page. */
export function bucketIncreaseOf(pair: PagePair, family: string, where?: Where): BucketIncrease | undefined {
  const to = histogramIndex(pair.to.shape, family, where);
  if (!to || !sameBounds(pair, to.bounds, family, where)) return undefined;
  const counts = countObservations(pair, to.buckets, pair.restarted) ?? countObservations(pair, to.buckets, true) ?? [];
  return { bounds: to.bounds, counts };
}

/** Undefined if a bucket fell. The whole histogram has then restarted at 0, even if other buckets exceed their old counts. */
function countObservations(pair: PagePair, buckets: readonly Int32Array[], restarted: boolean): number[] | undefined {
  const { values } = pair.to;
  const counts: number[] = [];
  let below = 0;
  for (const bucket of buckets) {
    let cumulative = 0;
    for (let at = 0; at < bucket.length; at += 1) {
      const index = bucket[at] ?? 0;
      const grown = (values[index] ?? 0) - (restarted ? 0 : (valueBefore(pair, index) ?? 0));
      if (grown < 0 && !restarted) return undefined;
      if (grown > 0) cumulative += grown;
    }
    counts.push(Math.max(0, cumulative - below));
    below = Math.max(below, cumulative);
  }
  return counts;
}

function sameBounds(pair: PagePair, bounds: readonly number[], family: string, where: Where | undefined): boolean {
  if (pair.from.shape === pair.to.shape) return true;
  const before = histogramIndex(pair.from.shape, family, where);
  if (before === undefined) return isLabelled(pair.to, family);
  return before.bounds.length === bounds.length && before.bounds.every((bound, at) => bound === bounds[at]);
}

/** A histogram with labels appears on the page with its first observation, as the round trips to a peer do; one without is always there. */
function isLabelled({ shape }: MetricSet, family: string): boolean {
  return (shape.families.get(`${family}_bucket`) ?? []).some(({ labels }) => Object.keys(labels).length > 1);
}

function seriesIncrease(pair: PagePair, index: number): number | undefined {
  const now = pair.to.values[index];
  if (now === undefined || Number.isNaN(now)) return undefined;
  if (pair.restarted) return Math.max(0, now);
  const before = valueBefore(pair, index);
  if (before === undefined) return Math.max(0, now);
  if (Number.isNaN(before)) return undefined;
  return now < before ? Math.max(0, now) : now - before;
}

/** A series that was absent was at 0: etcd's counters with labels appear when they first count. */
function valueBefore(pair: PagePair, index: number): number | undefined {
  if (pair.from.shape === pair.to.shape) return pair.from.values[index];
  const at = keyIndex(pair.from.shape, pair.to.shape.keys[index] ?? '');
  return at === undefined ? undefined : pair.from.values[at];
}
