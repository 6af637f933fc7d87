import { hasLabels, type Labels } from '../sample/metric-set.ts';
import { type Comparison, type Expression, lookbackSeconds, type Operator, type Selector } from './expression.ts';
import { type SeriesStore, type StoredSeries, toLabelsKey } from './series-store.ts';

/** A PromQL instant vector: one value per label set. */
export type Vector = readonly { readonly labels: Labels; readonly value: number }[];

/** The points of one series within a range, oldest first; times in ms. */
type Points = { readonly times: readonly number[]; readonly values: readonly number[] };

/** Evaluates an expression at wall time `at` (ms) as Prometheus 2 does: a range includes both its ends. */
export function evaluateExpression(expression: Expression, store: SeriesStore, at: number): Vector {
  const evaluate = (operand: Expression) => evaluateExpression(operand, store, at);
  const evaluateSide = (operand: Expression | number) => (typeof operand === 'number' ? operand : evaluate(operand));
  switch (expression.kind) {
    case 'select':
      return selectEach(expression, store, (series) => findLatest(series, at - getOffsetMs(expression)));
    case 'range':
      return evaluateRange(expression, store, at);
    case 'subquery':
      return evaluateSubquery(expression, store, at);
    case 'predict':
      return selectEach(expression.operand, store, (series) => {
        const end = at - getOffsetMs(expression.operand);
        return predictLinear(slicePoints(series, end - expression.seconds * 1000, end), at, expression.ahead);
      });
    case 'aggregate':
      return aggregate(expression, evaluate(expression.operand));
    case 'quantile':
      return computeQuantiles(expression.q, evaluate(expression.operand));
    case 'compare': {
      const matches = comparisons[expression.op];
      return combine(evaluate(expression.left), evaluateSide(expression.right), (left, right) => {
        if (expression.bool) return Number(matches(left, right));
        return matches(left, right) ? left : undefined;
      });
    }
    case 'calculate':
      return combine(evaluate(expression.left), evaluateSide(expression.right), operators[expression.op]);
    case 'or': {
      const left = evaluate(expression.left);
      const keys = new Set(left.map(({ labels }) => toLabelsKey(labels)));
      return [...left, ...evaluate(expression.right).filter(({ labels }) => !keys.has(toLabelsKey(labels)))];
    }
    case 'and': {
      const keys = new Set(evaluate(expression.right).map(({ labels }) => toLabelsKey(labels)));
      return evaluate(expression.left).filter(({ labels }) => keys.has(toLabelsKey(labels)));
    }
    case 'absent':
      return evaluate(expression.operand).length === 0 ? [{ labels: noLabels, value: 1 }] : [];
  }
}

const noLabels: Labels = {};

const comparisons: Readonly<Record<Comparison, (left: number, right: number) => boolean>> = {
  '==': (left, right) => left === right,
  '!=': (left, right) => left !== right,
  '>': (left, right) => left > right,
  '>=': (left, right) => left >= right,
  '<': (left, right) => left < right,
  '<=': (left, right) => left <= right,
};

const operators: Readonly<Record<Operator, (left: number, right: number) => number>> = {
  '+': (left, right) => left + right,
  '-': (left, right) => left - right,
  '*': (left, right) => left * right,
  '/': (left, right) => left / right,
  '%': (left, right) => left % right,
};

const getOffsetMs = ({ offset = 0 }: Selector) => offset * 1000;

/** PromQL one-to-one vector matching. Series without a match are dropped. */
function combine(left: Vector, right: Vector | number, apply: (a: number, b: number) => number | undefined): Vector {
  const rightValues =
    typeof right === 'number' ? undefined : new Map(right.map((series) => [toLabelsKey(series.labels), series.value]));
  return left.flatMap(({ labels, value }) => {
    const other = rightValues ? rightValues.get(toLabelsKey(labels)) : (right as number);
    const result = other === undefined ? undefined : apply(value, other);
    return result === undefined ? [] : [{ labels, value: result }];
  });
}

function selectEach(
  { name, where }: Selector,
  store: SeriesStore,
  read: (series: StoredSeries) => number | undefined,
): Vector {
  return store.getSeries(name).flatMap((series) => {
    const value = hasLabels(series.labels, where) ? read(series) : undefined;
    return value === undefined ? [] : [{ labels: series.labels, value }];
  });
}

/** The last value at or before `at`, unless it is too old or the series has ended. */
function findLatest({ times, values }: StoredSeries, at: number): number | undefined {
  const index = times.findLastIndex((time) => time <= at);
  return index < 0 || (times[index] ?? 0) < at - lookbackSeconds * 1000 ? undefined : values[index];
}

function slicePoints({ times, values }: StoredSeries, start: number, end: number): Points {
  const points: { times: number[]; values: number[] } = { times: [], values: [] };
  for (let index = times.length - 1; index >= 0; index--) {
    const time = times[index] ?? 0;
    if (time < start) break;
    const value = values[index];
    if (time > end || value === undefined) continue;
    points.times.unshift(time);
    points.values.unshift(value);
  }
  return points;
}

type Node<Kind extends Expression['kind']> = Extract<Expression, { kind: Kind }>;

function evaluateRange({ op, operand, seconds }: Node<'range'>, store: SeriesStore, at: number): Vector {
  const end = at - getOffsetMs(operand);
  const start = end - seconds * 1000;
  return selectEach(operand, store, (series) => {
    const points = slicePoints(series, start, end);
    if (op === 'last') return points.values.at(-1);
    return computeIncrease(points, start, end, op === 'rate' ? seconds : 1);
  });
}

/** Evaluates the operand at each multiple of `step` in the range, then takes the increase of each series. */
function evaluateSubquery({ operand, seconds, step }: Node<'subquery'>, store: SeriesStore, at: number): Vector {
  const start = at - seconds * 1000;
  const byLabels = new Map<string, { labels: Labels; times: number[]; values: number[] }>();
  for (let time = Math.ceil(start / (step * 1000)) * step * 1000; time <= at; time += step * 1000) {
    for (const { labels, value } of evaluateExpression(operand, store, time)) {
      const points = byLabels.getOrInsertComputed(toLabelsKey(labels), () => ({ labels, times: [], values: [] }));
      points.times.push(time);
      points.values.push(value);
    }
  }
  return [...byLabels.values()].flatMap(({ labels, ...points }) => {
    const value = computeIncrease(points, start, at);
    return value === undefined ? [] : [{ labels, value }];
  });
}

function aggregate({ op, by, without }: Node<'aggregate'>, vector: Vector): Vector {
  const groups = new Map<string, { labels: Labels; value: number }>();
  for (const { labels, value } of vector) {
    const groupLabels = Object.fromEntries(
      Object.entries(labels).filter(([label]) => (by ? by.includes(label) : !without?.includes(label))),
    );
    const key = toLabelsKey(groupLabels);
    const amount = op === 'count' ? 1 : value;
    const group = groups.get(key);
    if (!group) groups.set(key, { labels: groupLabels, value: amount });
    else group.value = op === 'max' ? Math.max(group.value, amount) : group.value + amount;
  }
  return [...groups.values()];
}

function computeQuantiles(q: number, vector: Vector): Vector {
  const groups = new Map<string, { labels: Labels; buckets: [number, number][] }>();
  for (const { labels, value } of vector) {
    const { le, ...rest } = labels;
    if (le === undefined) continue;
    const group = groups.getOrInsertComputed(toLabelsKey(rest), () => ({ labels: rest, buckets: [] }));
    group.buckets.push([le === '+Inf' ? Number.POSITIVE_INFINITY : Number(le), value]);
  }
  return [...groups.values()].flatMap(({ labels, buckets }) => {
    const value = computeQuantile(q, buckets);
    return value === undefined ? [] : [{ labels, value }];
  });
}

/** The increase of a counter, extrapolated to both ends as in Prometheus. Pass seconds as `per` to get a rate. */
function computeIncrease({ times, values }: Points, start: number, end: number, per = 1): number | undefined {
  const first = values[0];
  const last = values.at(-1);
  const [firstAt, lastAt] = [times[0], times.at(-1)];
  if (values.length < 2 || first === undefined || last === undefined) return undefined;
  if (firstAt === undefined || lastAt === undefined) return undefined;
  let increase = last - first;
  for (let index = 1; index < values.length; index++) {
    const [before, now] = [values[index - 1] ?? 0, values[index] ?? 0];
    if (now < before) increase += before;
  }
  const sampled = (lastAt - firstAt) / 1000;
  const interval = sampled / (values.length - 1);
  const secondsToZero = increase > 0 && first >= 0 ? sampled * (first / increase) : Number.POSITIVE_INFINITY;
  const toStart = Math.min((firstAt - start) / 1000, secondsToZero);
  const toEnd = (end - lastAt) / 1000;
  const maxGap = interval * 1.1;
  const covered = sampled + (toStart < maxGap ? toStart : interval / 2) + (toEnd < maxGap ? toEnd : interval / 2);
  // Same order of operations as Prometheus, because rounding decides when a value equals its threshold.
  return increase * (covered / sampled / per);
}

/** The value `ahead` seconds after `now` on the regression line through the points (predict_linear). */
function predictLinear({ times, values }: Points, now: number, ahead: number): number | undefined {
  if (values.length < 2) return undefined;
  const first = values[0] ?? 0;
  if (values.every((value) => value === first)) return first;
  let [sumX, sumY, sumXY, sumXX] = [0, 0, 0, 0];
  values.forEach((value, index) => {
    const x = ((times[index] ?? now) - now) / 1000;
    sumX += x;
    sumY += value;
    sumXY += x * value;
    sumXX += x * x;
  });
  const count = values.length;
  const slope = (sumXY - (sumX * sumY) / count) / (sumXX - (sumX * sumX) / count);
  return slope * ahead + sumY / count - (slope * sumX) / count;
}

/** A quantile of cumulative buckets (histogram_quantile); undefined when the result is not a number. */
function computeQuantile(q: number, buckets: readonly (readonly [number, number])[]): number | undefined {
  const sorted = buckets.toSorted(([a], [b]) => a - b);
  if (sorted.length < 2 || sorted.at(-1)?.[0] !== Number.POSITIVE_INFINITY) return undefined;
  let maxCount = Number.NEGATIVE_INFINITY;
  const monotonic = sorted.map(([bound, count]): [number, number] => {
    maxCount = Math.max(maxCount, count);
    return [bound, maxCount];
  });
  const total = monotonic.at(-1)?.[1] ?? 0;
  if (total === 0) return undefined;
  const rank = q * total;
  const index = monotonic.slice(0, -1).findIndex(([, count]) => count >= rank);
  if (index < 0) return monotonic.at(-2)?.[0];
  const [end = 0, count = 0] = monotonic[index] ?? [];
  if (index === 0 && end <= 0) return end;
  const [start, below] = index === 0 ? [0, 0] : (monotonic[index - 1] ?? [0, 0]);
  return start + (end - start) * ((rank - below) / (count - below));
}
