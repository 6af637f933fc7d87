import { getOrCreate } from '../basics/get-or-create.ts';
import type { Reading, Unknown } from '../basics/reading.ts';
import { type BucketIncrease, bucketIncreaseOf, increaseOf, type PagePair } from '../history/increase.ts';
import type { Moment } from '../history/moment.ts';
import { type PageSpan, pageSpanOf } from '../history/page-span.ts';
import { metricsNotAsked, refusesStatus } from '../sample/access.ts';
import type { MemberSample } from '../sample/sample.ts';
import { bucketFamily, histogramIndex, sumFamily, total } from '../sample/series-index.ts';
import { addBuckets, quantileOf } from './quantile.ts';
import type { RecipeOf, Window } from './recipe.ts';

/** The result of a query: a reading without its level, plus the data from which the level is derived. */
export type Evaluation = Omit<Reading, 'level'> & {
  /** For quantiles: the observations in the window, and their sum. */
  readonly buckets?: BucketIncrease | undefined;
  readonly sum?: number | undefined;
  /** For rates and ratios: how many events were counted in the window. */
  readonly events?: number | undefined;
  /** If one high value can be chance: the part of it that the previous value confirms. This determines the level. */
  readonly confirmedValue?: number | undefined;
};

export const known = (value: number): Evaluation => ({ value });

export const unknown = (reason: Exclude<Unknown['reason'], 'collecting'>): Evaluation => ({ unknown: { reason } });

export const collecting = (secondsLeft: number): Evaluation => ({ unknown: { reason: 'collecting', secondsLeft } });

export const withoutStatus = (member: MemberSample): Evaluation =>
  unknown(refusesStatus(member) ? 'not-allowed' : 'down');

export const withoutPage = (member: MemberSample): Evaluation => {
  if (!member.status && !refusesStatus(member)) return unknown('down');
  return unknown(metricsNotAsked(member) ? 'not-asked' : 'no-metrics');
};

/** The input of a query: a member at a moment, and its metrics pages over a window that ends there. */
export type MetricContext = {
  readonly moment: Moment;
  readonly member: MemberSample;
  /** The configured window, for host metrics. Defaults to the time since the previous host sample. */
  readonly windowSeconds?: number | undefined;
  pageSpan(window: Window | undefined): PageSpan | undefined;
};

/** The context caches the pages of each window. */
export function metricContextAt(moment: Moment, member: MemberSample, defaultSeconds: number): MetricContext {
  let spans: Map<number, PageSpan | undefined> | undefined;
  return {
    moment,
    member,
    windowSeconds: defaultSeconds,
    pageSpan(window) {
      const seconds = resolveWindow(window, defaultSeconds);
      spans ??= new Map();
      return spans.get(seconds) ?? getOrCreate(spans, seconds, () => pageSpanOf(moment, member.id, seconds));
    },
  };
}

function resolveWindow(window: Window | undefined, defaultSeconds: number): number {
  if (!window) return defaultSeconds;
  return 'exactly' in window ? window.exactly : Math.max(window.atLeast, defaultSeconds);
}

export function evaluateCounter(query: RecipeOf<'increase' | 'rate'>, context: MetricContext): Evaluation {
  return evaluateWindow(query.family, query.window, context, ({ pairs, seconds }) => {
    const isRate = query.kind === 'rate';
    const increase =
      isRate && query.persists
        ? computeIndexIncrease(pairs, query.family)
        : sumPairs(pairs, (pair) => increaseOf(pair, query.family, query.where));
    if (increase === undefined) return undefined;
    return { value: isRate ? increase / seconds : increase, events: increase, windowSeconds: seconds };
  });
}

export function evaluateQuantile(query: RecipeOf<'quantile'>, context: MetricContext): Evaluation {
  return evaluateWindow(bucketFamily(query.family), query.window, context, ({ pairs, seconds }) => {
    let buckets: BucketIncrease | undefined;
    for (const pair of pairs) {
      const increase = bucketIncreaseOf(pair, query.family, query.where);
      if (increase) buckets = buckets ? (addBuckets(buckets, increase) ?? increase) : increase;
    }
    if (!buckets) {
      // A histogram with labels has no series before its first observation.
      const exposed = pairs.some(({ to }) => histogramIndex(to.shape, query.family, query.where) !== undefined);
      return exposed ? undefined : unknown('no-observations');
    }
    const quantile = quantileOf(buckets, query.q);
    if (!quantile) return unknown('no-observations');
    const sum = sumPairs(pairs, (pair) => increaseOf(pair, sumFamily(query.family), query.where));
    return {
      value: quantile.value,
      observations: quantile.observations,
      bucket: quantile.bucket,
      buckets,
      sum,
      windowSeconds: seconds,
    };
  });
}

function evaluateWindow(
  family: string,
  window: Window | undefined,
  context: MetricContext,
  read: (span: PageSpan) => Evaluation | undefined,
): Evaluation {
  const { member, moment } = context;
  if (!member.metrics) return withoutPage(member);
  if (!member.metrics.set.shape.families.has(family)) return unknown('not-exposed');
  const span = context.pageSpan(window);
  return (span && read(span)) ?? collecting(moment.sample.intervalSeconds);
}

function sumPairs(pairs: readonly PagePair[], compute: (pair: PagePair) => number | undefined): number | undefined {
  let sum: number | undefined;
  for (const pair of pairs) {
    const increase = compute(pair);
    if (increase !== undefined) sum = (sum ?? 0) + increase;
  }
  return sum;
}

/** A raft index survives restarts, but reads 0 until the WAL is loaded. Such zeros are ignored. */
function computeIndexIncrease(pairs: readonly PagePair[], family: string): number | undefined {
  const first = pairs.map((pair) => total(pair.from, family)).find((index) => index !== undefined && index > 0);
  const end = pairs.at(-1)?.to;
  const last = end && total(end, family);
  return first === undefined || !last ? undefined : Math.max(0, last - first);
}
