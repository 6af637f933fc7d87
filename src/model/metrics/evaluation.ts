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

/** What a recipe yields: a reading without its level, and the numbers from which the level is derived. */
export type Evaluation = Omit<Reading, 'level'> & {
  /** For quantiles: the observations in the window, and their sum. */
  readonly buckets?: BucketIncrease | undefined;
  readonly sum?: number | undefined;
  /** For rates and ratios: how many events were counted in the window. */
  readonly events?: number | undefined;
  /** Where a single high value may be chance: the part of it that the value before confirms. The level is that of this number. */
  readonly confirmedValue?: number | undefined;
};

export const known = (value: number): Evaluation => ({ value });

export const unknown = (reason: Exclude<Unknown['reason'], 'collecting'>): Evaluation => ({ unknown: { reason } });

export const collecting = (secondsLeft: number): Evaluation => ({ unknown: { reason: 'collecting', secondsLeft } });

/** Why a number of a member's Status is missing. */
export const withoutStatus = (member: MemberSample): Evaluation =>
  unknown(refusesStatus(member) ? 'not-allowed' : 'down');

/** Why a member without a metrics page has no number from it. */
export const withoutPage = (member: MemberSample): Evaluation => {
  if (!member.status && !refusesStatus(member)) return unknown('down');
  return unknown(metricsNotAsked(member) ? 'not-asked' : 'no-metrics');
};

/** What a recipe is computed from: a member at a moment, and its metrics pages over a window before that. */
export type MetricContext = {
  readonly moment: Moment;
  readonly member: MemberSample;
  /** For the numbers of the host, which are on no page: the window that the user has set. Without it, the time since the look before. */
  readonly windowSeconds?: number | undefined;
  pageSpan(window: Window | undefined): PageSpan | undefined;
};

/** The context of a member at the moment where its windows end. The pages of each window are looked up once. */
export function metricContextAt(moment: Moment, member: MemberSample, screenSeconds: number): MetricContext {
  let spans: Map<number, PageSpan | undefined> | undefined;
  return {
    moment,
    member,
    windowSeconds: screenSeconds,
    pageSpan(window) {
      const seconds = secondsOf(window, screenSeconds);
      spans ??= new Map();
      return spans.get(seconds) ?? getOrCreate(spans, seconds, () => pageSpanOf(moment, member.id, seconds));
    },
  };
}

function secondsOf(window: Window | undefined, screenSeconds: number): number {
  if (!window) return screenSeconds;
  return 'exactly' in window ? window.exactly : Math.max(window.atLeast, screenSeconds);
}

/** By how much a counter grew over its window; for a rate, per second. */
export function evaluateCounter(recipe: RecipeOf<'increase' | 'rate'>, context: MetricContext): Evaluation {
  return overWindow(recipe.family, recipe.window, context, ({ pairs, seconds }) => {
    const isRate = recipe.kind === 'rate';
    const grown =
      isRate && recipe.persists
        ? growthOfIndex(pairs, recipe.family)
        : sumOfPairs(pairs, (pair) => increaseOf(pair, recipe.family, recipe.where));
    if (grown === undefined) return undefined;
    return { value: isRate ? grown / seconds : grown, events: grown, windowSeconds: seconds };
  });
}

/** A quantile of the observations of a histogram over its window. */
export function evaluateQuantile(recipe: RecipeOf<'quantile'>, context: MetricContext): Evaluation {
  return overWindow(bucketFamily(recipe.family), recipe.window, context, ({ pairs, seconds }) => {
    let buckets: BucketIncrease | undefined;
    for (const pair of pairs) {
      const seen = bucketIncreaseOf(pair, recipe.family, recipe.where);
      if (seen) buckets = buckets ? (addBuckets(buckets, seen) ?? seen) : seen;
    }
    if (!buckets) {
      // A histogram with labels has no series before its first observation.
      const exposed = pairs.some(({ to }) => histogramIndex(to.shape, recipe.family, recipe.where) !== undefined);
      return exposed ? undefined : unknown('no-observations');
    }
    const read = quantileOf(buckets, recipe.q);
    if (!read) return unknown('no-observations');
    const sum = sumOfPairs(pairs, (pair) => increaseOf(pair, sumFamily(recipe.family), recipe.where));
    return {
      value: read.value,
      observations: read.observations,
      bucket: read.bucket,
      buckets,
      sum,
      windowSeconds: seconds,
    };
  });
}

function overWindow(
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

function sumOfPairs(pairs: readonly PagePair[], of: (pair: PagePair) => number | undefined): number | undefined {
  let sum: number | undefined;
  for (const pair of pairs) {
    const grown = of(pair);
    if (grown !== undefined) sum = (sum ?? 0) + grown;
  }
  return sum;
}

/** A raft index does not start again at 0 with the process; it only reads 0 until the log is loaded, which is left out. */
function growthOfIndex(pairs: readonly PagePair[], family: string): number | undefined {
  const first = pairs.map((pair) => total(pair.from, family)).find((index) => index !== undefined && index > 0);
  const end = pairs.at(-1)?.to;
  const last = end && total(end, family);
  return first === undefined || !last ? undefined : Math.max(0, last - first);
}
