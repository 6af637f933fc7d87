import { getOrCreate } from '../basics/get-or-create.ts';
import { hasLabels, type MetricSet, type Shape, type Where } from './metric-set.ts';

/** The positions of a histogram's buckets in a set. */
type HistogramIndex = {
  /** Upper bounds, ascending; the last is Infinity. */
  readonly bounds: readonly number[];
  /** Per bound, the positions of the series whose counts are added up. */
  readonly buckets: readonly Int32Array[];
};

/** The positions of the series of `family` that match `where`. They are remembered per shape, which stays the same for hours. */
export function seriesIndex(shape: Shape, family: string, where?: Where): Int32Array {
  const key = where === undefined ? family : `${family}${whereKey(where)}`;
  // Thousands ask per refresh, nearly all for what is known: a function to make it would cost more than the answer.
  return indexes.get(shape)?.get(key) ?? remembered(indexes, shape, key, () => findSeries(shape, family, where));
}

function findSeries(shape: Shape, family: string, where: Where | undefined): Int32Array {
  const series = shape.families.get(family) ?? [];
  return Int32Array.from(series.filter(({ labels }) => hasLabels(labels, where)).map(({ index }) => index));
}

/** As seriesIndex, for the buckets of a histogram; undefined when the page has none. */
export function histogramIndex(shape: Shape, family: string, where?: Where): HistogramIndex | undefined {
  return remembered(histograms, shape, `${family}${whereKey(where)}`, () => {
    const perBound = new Map<number, number[]>();
    for (const { index, labels } of shape.families.get(`${family}_bucket`) ?? []) {
      if (labels.le === undefined || !hasLabels(labels, where)) continue;
      const bound = labels.le === '+Inf' ? Number.POSITIVE_INFINITY : Number(labels.le);
      getOrCreate(perBound, bound, () => []).push(index);
    }
    if (perBound.size === 0) return undefined;
    const bounds = [...perBound.keys()].sort((a, b) => a - b);
    return { bounds, buckets: bounds.map((bound) => Int32Array.from(perBound.get(bound) ?? [])) };
  });
}

/** The sum of a family's series in a set; undefined when it has none with a number. */
export function total(set: MetricSet, family: string, where?: Where): number | undefined {
  const series = seriesIndex(set.shape, family, where);
  let sum: number | undefined;
  // No for...of here: an iterator creates an object per step.
  for (let at = 0; at < series.length; at += 1) {
    const value = set.values[series[at] ?? -1];
    if (value !== undefined && !Number.isNaN(value)) sum = (sum ?? 0) + value;
  }
  return sum;
}

/** The position of an exposition key in a shape; undefined when the page does not have it. */
export function keyIndex(shape: Shape, key: string): number | undefined {
  return getOrCreate(keys, shape, () => new Map(shape.keys.map((name, index) => [name, index]))).get(key);
}

const indexes = new WeakMap<Shape, Map<string, Int32Array>>();
const histograms = new WeakMap<Shape, Map<string, HistogramIndex | undefined>>();
const keys = new WeakMap<Shape, Map<string, number>>();
const listKeys = new WeakMap<object, string>();

function remembered<T>(memory: WeakMap<Shape, Map<string, T>>, shape: Shape, key: string, make: () => T): T {
  return getOrCreate(
    getOrCreate(memory, shape, () => new Map()),
    key,
    make,
  );
}

/** Lists stand in recipes and stay. A condition on one peer is made anew for each question: to remember it would cost more than the answer. */
function whereKey(where: Where = {}): string {
  let key = '';
  for (const label in where) {
    const wanted = where[label];
    key +=
      typeof wanted === 'object'
        ? ` ${label} in ${getOrCreate(listKeys, wanted, () => JSON.stringify(wanted))}`
        : ` ${label} ${wanted?.length} ${wanted}`;
  }
  return key;
}
