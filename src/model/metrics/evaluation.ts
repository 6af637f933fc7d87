import type { Reading, UnknownValue } from '../core/reading.ts';
import { type BucketIncrease, computeBucketIncrease, computeIncrease, type PagePair } from '../history/increase.ts';
import type { Moment } from '../history/moment.ts';
import { getPageSpan, type PageSpan } from '../history/page-span.ts';
import { hasResponded, isScrapeSkipped, isStatusDenied, isWitnessed } from '../sample/access.ts';
import type { MemberSample } from '../sample/sample.ts';
import { getHistogramIndex, sumSeries, toBucketFamily, toSumFamily } from '../sample/series-index.ts';
import { addBuckets, computeQuantile } from './quantile.ts';
import type { QueryOfKind, QueryWindow } from './query.ts';

/** The result of a query: a reading without its level, plus the data from which the level is derived. */
export type Evaluation = Omit<Reading, 'level'> & {
  /** For quantiles: the sum of the observations. */
  readonly sum?: number | undefined;
  /** For rates and ratios: how many events were counted in the window. */
  readonly events?: number | undefined;
  /** If one high value can be chance: the part of it that the previous value confirms. This determines the level. */
  readonly confirmedValue?: number | undefined;
};

export const knownValue = (value: number): Evaluation => ({ value });

export const unknownValue = (reason: Exclude<UnknownValue['reason'], 'collecting'>): Evaluation => ({
  unknown: { reason },
});

export const stillCollecting = (secondsLeft: number): Evaluation => ({
  unknown: { reason: 'collecting', secondsLeft },
});

export function explainNoStatus(member: MemberSample): Evaluation {
  if (isStatusDenied(member)) return unknownValue('not-allowed');
  return unknownValue(hasResponded(member) ? 'no-api' : 'down');
}

export const explainNoPage = (member: MemberSample): Evaluation => {
  if (!member.status && !isStatusDenied(member) && !isWitnessed(member)) return unknownValue('down');
  return unknownValue(isScrapeSkipped(member) ? 'not-asked' : 'no-metrics');
};

/** The input of a query: a member at a moment, and its metrics pages over a window that ends there. */
export type MetricContext = {
  readonly moment: Moment;
  readonly member: MemberSample;
  /** The configured window, for host metrics. Defaults to the time since the previous host sample. */
  readonly windowSeconds?: number | undefined;
  pageSpan(window: QueryWindow | undefined): PageSpan | undefined;
};

/** The context caches the pages of each window. */
export function createMetricContext(moment: Moment, member: MemberSample, defaultSeconds: number): MetricContext {
  let spans: Map<number, PageSpan | undefined> | undefined;
  return {
    moment,
    member,
    windowSeconds: defaultSeconds,
    pageSpan(window) {
      const seconds = resolveWindow(window, defaultSeconds);
      spans ??= new Map();
      return spans.get(seconds) ?? spans.getOrInsertComputed(seconds, () => getPageSpan(moment, member.id, seconds));
    },
  };
}

function resolveWindow(window: QueryWindow | undefined, defaultSeconds: number): number {
  if (!window) return defaultSeconds;
  return 'exactly' in window ? window.exactly : Math.max(window.atLeast, defaultSeconds);
}

export function evaluateCounter(query: QueryOfKind<'increase' | 'rate'>, context: MetricContext): Evaluation {
  return evaluateWindow(query.family, query.window, context, ({ pairs, seconds }) => {
    const isRate = query.kind === 'rate';
    const increase =
      isRate && query.isPersistent
        ? computeIndexIncrease(pairs, query.family)
        : sumPairs(pairs, (pair) => computeIncrease(pair, query.family, query.where));
    if (increase === undefined) return undefined;
    return { value: isRate ? increase / seconds : increase, events: increase, windowSeconds: seconds };
  });
}

export function evaluateQuantile(query: QueryOfKind<'quantile'>, context: MetricContext): Evaluation {
  return evaluateWindow(toBucketFamily(query.family), query.window, context, ({ pairs, seconds }) => {
    let buckets: BucketIncrease | undefined;
    for (const pair of pairs) {
      const increase = computeBucketIncrease(pair, query.family, query.where);
      if (increase) buckets = buckets ? (addBuckets(buckets, increase) ?? increase) : increase;
    }
    if (!buckets) {
      // A histogram with labels has no series before its first observation.
      const exposed = pairs.some(({ to }) => getHistogramIndex(to.shape, query.family, query.where) !== undefined);
      return exposed ? undefined : unknownValue('no-observations');
    }
    const quantile = computeQuantile(buckets, query.q);
    if (!quantile) return { ...unknownValue('no-observations'), buckets };
    const sum = sumPairs(pairs, (pair) => computeIncrease(pair, toSumFamily(query.family), query.where));
    const { value, observations, bucket } = quantile;
    return { value, observations, bucket, buckets, sum, windowSeconds: seconds };
  });
}

function evaluateWindow(
  family: string,
  window: QueryWindow | undefined,
  context: MetricContext,
  read: (span: PageSpan) => Evaluation | undefined,
): Evaluation {
  const { member, moment } = context;
  if (!member.metrics) return explainNoPage(member);
  if (!member.metrics.set.shape.families.has(family)) return unknownValue('not-exposed');
  const span = context.pageSpan(window);
  return (span && read(span)) ?? stillCollecting(moment.sample.intervalSeconds);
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
  const first = pairs.map((pair) => sumSeries(pair.from, family)).find((index) => index !== undefined && index > 0);
  const end = pairs.at(-1)?.to;
  const last = end && sumSeries(end, family);
  return first === undefined || !last ? undefined : Math.max(0, last - first);
}
