import { hasNoQuota, type Reading, type Unknown } from '../basics/reading.ts';
import type { Level } from '../basics/severity.ts';
import type { BucketIncrease } from '../history/increase.ts';
import { total } from '../sample/series-index.ts';
import { evaluate } from './evaluate-recipe.ts';
import type { Evaluation, MetricContext } from './evaluation.ts';
import { surelyAbove } from './quantile.ts';
import type { Recipe } from './recipe.ts';
import type { Levels } from './registry.ts';
import { exceededBound } from './thresholds.ts';

/** One metric of one member, with its level. */
export function readMetric(recipe: Recipe, context: MetricContext, levels: Levels | undefined): Reading {
  const evaluation = evaluate(recipe, context);
  const reading = withLevel(evaluation, levels);
  if (levels === undefined) return reading;
  const reached = reading.value === undefined ? 'unknown' : levelOf(evaluation.confirmedValue ?? reading.value, levels);
  // A number that is too small has no events after whose end it could be read anew.
  if ((reached !== 'warning' && reached !== 'critical') || levels.below) return reading;
  const since = (bound: number) => sinceLast(bound, recipe, context, evaluation);
  const warning = levels.warning ?? levels.critical ?? 0;
  const [low = 0] = evaluation.bucket ?? [];
  // When the bound lies inside the bucket of the quantile, the whole bucket counts as beyond it.
  const now = since(Math.min(warning, evaluation.bucket ? low : warning));
  if (now) return withLevel(now, levels);
  // It may still be slow, but much less than before.
  const eased = low > warning ? since(low) : undefined;
  if (!eased) return reading;
  const late = withLevel(eased, levels);
  return late.level === 'unknown' && reading.level !== 'unknown' ? { ...late, level: 'warning' } : late;
}

/** A reading: the evaluation with its level. A number without bounds is ok, a missing number unknown. */
export function withLevel(evaluation: Evaluation, levels: Levels | undefined): Reading {
  const { value, buckets, events, confirmedValue, unknown } = evaluation;
  if (value === undefined) return toReading(evaluation, hasNoQuota(evaluation) ? 'ok' : 'unknown', unknown);
  if (levels === undefined) return toReading(evaluation, 'ok');
  const few = events !== undefined && events < (levels.least ?? 0);
  const level = few ? 'ok' : levelOf(confirmedValue ?? value, levels);
  // It was slow once, which nothing has confirmed yet.
  if (confirmedValue !== undefined && level === 'ok' && levelOf(value, levels) !== 'ok')
    return toReading(evaluation, 'unknown', unknown);
  if (!buckets || level === 'ok' || levels.below) return toReading(evaluation, level);
  const bounds = level === 'critical' ? [levels.critical, levels.warning] : [levels.warning];
  const confirmed = bounds.findIndex((bound) => bound !== undefined && isConfirmed(evaluation, bound, levels.least));
  if (confirmed < 0) return { ...toReading(evaluation, 'unknown'), slow: countSlow(buckets, levels) };
  return toReading(evaluation, level === 'critical' && confirmed === 0 ? 'critical' : 'warning');
}

const toReading = (
  { value, observations, bucket, windowSeconds }: Evaluation,
  level: Level,
  unknown?: Unknown,
): Reading => ({
  value,
  observations,
  bucket,
  windowSeconds,
  unknown,
  level,
});

/** Fewer slow observations than this make no level, unless they are half of all observations. */
const leastSlow = 5;
const leastOfFew = 2;

const countNeeded = (buckets: BucketIncrease, least = leastSlow): number =>
  Math.min(least, Math.max(leastOfFew, surelyAbove(buckets, 0) / 2));

function countSlow(buckets: BucketIncrease, { warning, critical = 0, least }: Levels = {}): Reading['slow'] {
  const bound = warning ?? critical;
  const count = surelyAbove(buckets, bound);
  const possible = surelyAbove(buckets, buckets.bounds.findLast((one) => one <= bound) ?? 0);
  return { count, needed: Math.ceil(countNeeded(buckets, least)), isExact: count === possible };
}

/**
 * Whether a quantile is beyond `bound` for certain, with enough observations. When the bound lies inside the quantile's bucket, it is not
 * known on which side of it the observations are, unless the mean of that bucket is beyond it.
 */
function isConfirmed({ buckets, bucket, sum }: Evaluation, bound: number, least?: number): boolean {
  if (!buckets || !bucket) return false;
  const [low, high] = bucket;
  const above = surelyAbove(buckets, bound);
  const isEnough = (slow: number) => slow >= countNeeded(buckets, least);
  if (low >= bound) return isEnough(above);
  const inside = surelyAbove(buckets, low) - surelyAbove(buckets, high);
  return sum !== undefined && leastMean(buckets, bucket, sum) > bound && isEnough(above + inside);
}

/** The lowest possible mean of one bucket: the observations in all others are taken as their upper bounds. */
function leastMean({ bounds, counts }: BucketIncrease, [, high]: readonly [number, number], sum: number): number {
  const others = counts.reduce((most, count, at) => {
    const bound = bounds[at] ?? Number.POSITIVE_INFINITY;
    return count === 0 || bound === high ? most : most + count * bound;
  }, 0);
  return (sum - others) / (counts[bounds.indexOf(high)] || 1);
}

/** A problem is over when at most `still` events came in a time in which, at the rate before, `expected` more would have come. */
const pauses = [
  { expected: 5, still: 0 },
  { expected: 8, still: 1 },
] as const;
const mostStill = Math.max(...pauses.map(({ still }) => still));
/** After so many seconds a pause counts whatever came before it. */
const longPause = 10;

/**
 * A window may still hold a problem that is over. When nothing beyond the bound has come for a while, this is the evaluation of the time since
 * then. Undefined while the problem goes on, and while requests wait, which no histogram shows before they end.
 */
function sinceLast(bound: number, recipe: Recipe, context: MetricContext, seen: Evaluation): Evaluation | undefined {
  const beyond = countBeyond(seen, bound);
  const { windowSeconds } = seen;
  if (beyond === undefined || windowSeconds === undefined) return undefined;
  const spans = spansUpToNow(bound, recipe, context, windowSeconds, beyond);
  for (const { expected, still } of pauses) {
    const quiet = spans.findLast(({ count }) => count <= still);
    if (!quiet) continue;
    const { read } = quiet;
    const seconds = read.windowSeconds ?? quiet.seconds;
    const missed = ((beyond - still) * seconds) / (windowSeconds - seconds);
    if (seconds < longPause ? !isSurelyOver(spans, quiet, expected) : missed < expected) continue;
    return read.value === undefined && isWaiting(context) ? undefined : read;
  }
  return undefined;
}

/** Whether a short pause is the end: events came often, and never with a pause of half its length. */
function isSurelyOver(spans: readonly Span[], quiet: Span, expected: number): boolean {
  const first = spans.at(-1);
  if (!first || quiet.count > 0) return false;
  const rate = first.count / (first.seconds - quiet.seconds);
  return rate * quiet.seconds >= expected && quiet.seconds > 2 * longestPause(spans.slice(spans.indexOf(quiet) + 1));
}

/** The last seconds of a window, and how many events beyond the bound came in them. */
type Span = { readonly seconds: number; readonly count: number; readonly read: Evaluation };

/** Spans that all end now, each longer than the one before it, up to the first that holds all events beyond the bound. */
function spansUpToNow(
  bound: number,
  recipe: Recipe,
  context: MetricContext,
  windowSeconds: number,
  beyond: number,
): readonly Span[] {
  const step = Math.max(context.moment.sample.intervalSeconds, windowSeconds / 30);
  const spans: Span[] = [];
  for (let seconds = step; seconds < windowSeconds; seconds += step) {
    const read = evaluate(recipe, { ...context, pageSpan: () => context.pageSpan({ exactly: seconds }) });
    const count = read.unknown?.reason === 'no-observations' ? 0 : countBeyond(read, bound);
    if (count === undefined) continue;
    spans.push({ seconds, count, read });
    // While it goes on there is no pause to look for.
    if (count >= beyond || (spans.length === 1 && count > mostStill)) break;
  }
  return spans;
}

/** Seconds between two events, at most, while there were some. */
function longestPause(spans: readonly Span[]): number {
  let longest = 0;
  let last = spans[0];
  for (const span of spans) {
    if (last && span.count === last.count) longest = Math.max(longest, span.seconds - last.seconds);
    else last = span;
  }
  return longest;
}

const countBeyond = ({ buckets, events }: Evaluation, bound: number): number | undefined =>
  buckets ? surelyAbove(buckets, bound) : events;

const isWaiting = ({ member: { metrics } }: MetricContext): boolean =>
  metrics !== undefined && (total(metrics.set, 'etcd_server_proposals_pending') ?? 0) > 0;

const levelOf = (value: number, levels: Levels): Level => exceededBound(value, levels)?.severity ?? 'ok';
