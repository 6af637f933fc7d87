import { memoizeRecent } from '../../util/collections.ts';
import type { LabelFilter, MetricSet, PageShape } from '../sample/metric-set.ts';
import type { OwnReads } from '../sample/sample.ts';
import { getHistogramIndex, mapSeries, selectSeries } from '../sample/series-index.ts';

/** Two metrics pages of one member, and whether its process restarted in between. */
export type PagePair = {
  readonly from: MetricSet;
  readonly to: MetricSet;
  readonly restarted: boolean;
  /** The counts of etcdoc's own reads at the two pages. */
  readonly ownReads?: readonly [from: OwnReads | undefined, to: OwnReads | undefined] | undefined;
};

/**
 * Sums the increase of a counter family, without etcdoc's own reads. As in PromQL, the new value counts as the increase
 * after a reset.
 */
export function computeIncrease(pair: PagePair, family: string, where?: LabelFilter): number | undefined {
  const { shape } = pair.to;
  const series = selectSeries(shape, family, where);
  if (series.length === 0 && !shape.families.has(family)) return undefined;
  if (pair.from.shape !== shape && !pair.from.shape.families.has(family)) return undefined;
  let sum: number | undefined = series.length === 0 ? 0 : undefined;
  for (const { index } of series) {
    const increase = computeSeriesIncrease(pair, index);
    if (increase !== undefined) sum = (sum ?? 0) + increase;
  }
  return sum && Math.max(0, sum - countOwnReads(pair, family));
}

/** Every read through a distant member takes over 100 ms, which etcd counts as a slow apply. */
const ownCounts: ReadonlyMap<string, keyof OwnReads> = new Map([
  ['etcd_mvcc_range_total', 'total'],
  ['etcd_server_slow_apply_total', 'slow'],
]);

function countOwnReads({ ownReads }: PagePair, family: string): number {
  const count = ownReads && ownCounts.get(family);
  if (count === undefined || !ownReads?.[0] || !ownReads[1]) return 0;
  return Math.max(0, ownReads[1][count] - ownReads[0][count]);
}

/** The observations of a histogram between two pages, per bucket (not cumulative). */
export type BucketIncrease = { readonly bounds: readonly number[]; readonly counts: readonly number[] };

/** Returns undefined if the bounds differ or a page lacks the histogram, unless it is labeled and just appeared. */
export function computeBucketIncrease(pair: PagePair, family: string, where?: LabelFilter): BucketIncrease | undefined {
  const to = getHistogramIndex(pair.to.shape, family, where);
  if (!to || !hasSameBounds(pair, to.bounds, family, where)) return undefined;
  const counts =
    countObservations(pair, to.buckets) ?? countObservations({ ...pair, restarted: true }, to.buckets) ?? [];
  return { bounds: to.bounds, counts };
}

/** Returns undefined if a bucket fell. The whole histogram was then reset, even if other buckets are higher. */
function countObservations(pair: PagePair, buckets: readonly (readonly number[])[]): number[] | undefined {
  const { restarted } = pair;
  const [{ values }, before] = [pair.to, restarted ? undefined : alignValues(pair)];
  const counts: number[] = [];
  let below = 0;
  for (const bucket of buckets) {
    let cumulative = 0;
    for (let position = 0; position < bucket.length; position += 1) {
      const index = bucket[position] ?? 0;
      const increase = (values[index] ?? 0) - (before?.[index] ?? 0);
      if (increase < 0 && !restarted) return undefined;
      if (increase > 0) cumulative += increase;
    }
    counts.push(Math.max(0, cumulative - below));
    below = Math.max(below, cumulative);
  }
  return counts;
}

function hasSameBounds(pair: PagePair, bounds: readonly number[], family: string, where?: LabelFilter): boolean {
  if (pair.from.shape === pair.to.shape) return true;
  const before = getHistogramIndex(pair.from.shape, family, where);
  if (before === undefined) return isLabeled(pair.to, family);
  return areBoundsEqual(before.bounds, bounds);
}

export const areBoundsEqual = (a: readonly number[], b: readonly number[]): boolean =>
  a === b || (a.length === b.length && a.every((bound, index) => bound === b[index]));

/** A labeled histogram, such as the peer RTT, appears only with its first observation. Others are always present. */
function isLabeled({ shape }: MetricSet, family: string): boolean {
  return (shape.families.get(`${family}_bucket`) ?? []).some(({ labels }) => Object.keys(labels).length > 1);
}

function computeSeriesIncrease(pair: PagePair, index: number): number | undefined {
  const current = pair.to.values[index];
  if (current === undefined || Number.isNaN(current)) return undefined;
  if (pair.restarted) return Math.max(0, current);
  const before = alignValues(pair)[index] ?? 0;
  if (Number.isNaN(before)) return undefined;
  return current < before ? Math.max(0, current) : current - before;
}

/** Returns the earlier values in the order of the later page. */
const alignValues = ({ from, to }: PagePair): Float64Array =>
  from.shape === to.shape
    ? from.values
    : getAlignedValues(from).getOrInsertComputed(to.shape, () => reorder(from, to.shape));

/** Each poll compares a few pages of each member. */
const getAlignedValues = memoizeRecent<MetricSet, Map<PageShape, Float64Array>>(() => new Map(), 64);

/** An absent series is 0, because etcd's labeled counters appear with their first increment. */
function reorder({ shape, values }: MetricSet, to: PageShape): Float64Array {
  const positions = mapSeries(shape, to);
  const aligned = new Float64Array(positions.length);
  for (let index = 0; index < positions.length; index += 1) aligned[index] = values[positions[index] ?? -1] ?? 0;
  return aligned;
}
