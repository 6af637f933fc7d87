import { memoizeRecent } from '../../util/collections.ts';
import { hasLabels, type LabelFilter, type MetricSet, type PageShape, type SeriesKey } from './metric-set.ts';

/** The positions of a histogram's buckets in a set. */
type HistogramIndex = {
  /** Upper bounds, ascending; the last is Infinity. */
  readonly bounds: readonly number[];
  /** Per bound, the positions of the series whose counts are added up. */
  readonly buckets: readonly (readonly number[])[];
};

const noSeries: readonly SeriesKey[] = [];

/** Filtering a family with fewer series is cheaper than looking up the result. */
const minCachedSeries = 8;

export function selectSeries(shape: PageShape, family: string, where?: LabelFilter): readonly SeriesKey[] {
  const series = shape.families.get(family) ?? noSeries;
  return where === undefined ? series : filterSeries(series, where);
}

function filterSeries(series: readonly SeriesKey[], where: LabelFilter): readonly SeriesKey[] {
  const select = () => series.filter(({ labels }) => hasLabels(labels, where));
  return series.length < minCachedSeries ? select() : getCached(selections, series, toFilterKey(where), select);
}

/** Returns undefined if the page has no matching buckets. */
export function getHistogramIndex(shape: PageShape, family: string, where?: LabelFilter): HistogramIndex | undefined {
  const series = selectSeries(shape, toBucketFamily(family));
  return getCached(histograms, series, toFilterKey(where), () => {
    const perBound = new Map<number, number[]>();
    for (const { index, labels } of series) {
      if (labels.le === undefined || !hasLabels(labels, where)) continue;
      const bound = labels.le === '+Inf' ? Number.POSITIVE_INFINITY : Number(labels.le);
      perBound.getOrInsert(bound, []).push(index);
    }
    if (perBound.size === 0) return undefined;
    const bounds = [...perBound.keys()].sort((a, b) => a - b);
    return { bounds, buckets: bounds.map((bound) => perBound.get(bound) ?? []) };
  });
}

/** Returns undefined if no matching series has a value. */
export function sumSeries(set: MetricSet, family: string, where?: LabelFilter): number | undefined {
  const series = selectSeries(set.shape, family, where);
  let sum: number | undefined;
  // No for...of here: an iterator creates an object per step.
  for (let i = 0; i < series.length; i += 1) {
    const value = set.values[series[i]?.index ?? -1];
    if (value !== undefined && !Number.isNaN(value)) sum = (sum ?? 0) + value;
  }
  return sum;
}

/** Returns the position in `from` of each series of `to`, or -1. */
export function mapSeries(from: PageShape, to: PageShape): Int32Array {
  const known = positions.getOrInsertComputed(to, () => new WeakMap());
  return known.getOrInsertComputed(from, () => {
    const indexes = new Map(from.keys.map((key, index) => [key, index]));
    return Int32Array.from(to.keys, (key) => indexes.get(key) ?? -1);
  });
}

/** The name of a histogram's bucket series. It is cached, because a new string must be hashed for each lookup. */
export const toBucketFamily = memoizeRecent((family: string) => `${family}_bucket`, 256);
export const toSumFamily = memoizeRecent((family: string) => `${family}_sum`, 256);

/** Keyed by a family's series and the filter. Entries live as long as the shape, which stays the same for hours. */
type Cache<T> = WeakMap<readonly SeriesKey[], Map<string, T>>;

const selections: Cache<readonly SeriesKey[]> = new WeakMap();
const histograms: Cache<HistogramIndex | undefined> = new WeakMap();
const positions = new WeakMap<PageShape, WeakMap<PageShape, Int32Array>>();
const filterKeys = new WeakMap<LabelFilter, string>();

function getCached<T>(cache: Cache<T>, series: readonly SeriesKey[], key: string, compute: () => T): T {
  const byFilter = cache.get(series) ?? cache.getOrInsert(series, new Map<string, T>());
  return byFilter.get(key) ?? byFilter.getOrInsertComputed(key, compute);
}

const toFilterKey = (where: LabelFilter | undefined): string =>
  where === undefined ? '' : filterKeys.getOrInsertComputed(where, () => JSON.stringify(where));
