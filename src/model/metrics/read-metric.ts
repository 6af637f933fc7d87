import { hasNoQuota, type Reading, type UnknownValue } from '../core/reading.ts';
import { isBreached, type Level } from '../core/severity.ts';
import type { BucketIncrease } from '../history/increase.ts';
import type { ColumnDefinition, Moment } from '../history/moment.ts';
import { countPendingProposals } from '../sample/raft-status.ts';
import { evaluateQuery } from './evaluate-query.ts';
import { createMetricContext, type Evaluation, type MetricContext } from './evaluation.ts';
import { countAbove } from './quantile.ts';
import type { MetricQuery } from './query.ts';
import type { Levels } from './registry/entry.ts';
import { type MetricId, metricRegistry } from './registry.ts';
import { findBreachedLevel } from './thresholds.ts';

/** Evaluates a query and assigns its level. A problem that ended within the window no longer counts. */
export function readMetric(query: MetricQuery, context: MetricContext, levels: Levels | undefined): Reading {
  const evaluation = evaluateQuery(query, context);
  const reading = withLevel(evaluation, levels);
  if (levels === undefined) return reading;
  const level = reading.value === undefined ? 'unknown' : getLevel(evaluation.confirmedValue ?? reading.value, levels);
  // A value that is too low has no bad events whose end could be detected.
  if (!isBreached(level) || levels.below) return reading;
  const evaluateSince = (bound: number) => evaluateSinceRecovery(bound, query, context, evaluation);
  const warning = levels.warning ?? levels.critical ?? 0;
  const [low = 0] = evaluation.bucket ?? [];
  // If the threshold is inside the quantile's bucket, the whole bucket counts as above it.
  const recovered = evaluateSince(Math.min(warning, evaluation.bucket ? low : warning));
  if (recovered) return withLevel(recovered, levels);
  // The member can still be slow, but much less so than before.
  const improved = low > warning ? evaluateSince(low) : undefined;
  if (!improved) return reading;
  const recent = withLevel(improved, levels);
  return recent.level === 'unknown' && reading.level !== 'unknown' ? { ...recent, level: 'warning' } : recent;
}

/** A value without thresholds is ok, and a missing value is unknown. */
export function withLevel(evaluation: Evaluation, levels: Levels | undefined): Reading {
  const { value, buckets, events, confirmedValue, unknown } = evaluation;
  if (value === undefined) return toReading(evaluation, hasNoQuota(evaluation) ? 'ok' : 'unknown', unknown);
  if (levels === undefined) return toReading(evaluation, 'ok');
  const hasFewEvents = events !== undefined && events < (levels.minEvents ?? 0);
  const level = hasFewEvents ? 'ok' : getLevel(confirmedValue ?? value, levels);
  // One slow value is unconfirmed.
  if (confirmedValue !== undefined && level === 'ok' && getLevel(value, levels) !== 'ok')
    return toReading(evaluation, 'unknown', unknown);
  if (!buckets || level === 'ok' || levels.below) return toReading(evaluation, level);
  const thresholds = level === 'critical' ? [levels.critical, levels.warning] : [levels.warning];
  const confirmed = thresholds.findIndex(
    (bound) => bound !== undefined && isConfirmed(evaluation, bound, levels.minEvents),
  );
  if (confirmed < 0) return { ...toReading(evaluation, 'unknown'), slow: countSlow(buckets, levels) };
  return toReading(evaluation, level === 'critical' && confirmed === 0 ? 'critical' : 'warning');
}

function toReading(evaluation: Evaluation, level: Level, unknown?: UnknownValue): Reading {
  const { value, observations, bucket, buckets, windowSeconds } = evaluation;
  return { value, observations, bucket, buckets, windowSeconds, unknown, level };
}

/** A breach needs this many slow observations, or half of all observations and at least `minSlowIfSparse`. */
const defaultMinSlow = 5;
const minSlowIfSparse = 2;

const countNeeded = (buckets: BucketIncrease, minEvents = defaultMinSlow): number =>
  Math.min(minEvents, Math.max(minSlowIfSparse, countAbove(buckets, 0) / 2));

function countSlow(buckets: BucketIncrease, { warning, critical = 0, minEvents }: Levels = {}): Reading['slow'] {
  const bound = warning ?? critical;
  const count = countAbove(buckets, bound);
  const possible = countAbove(buckets, buckets.bounds.findLast((edge) => edge <= bound) ?? 0);
  return { count, needed: Math.ceil(countNeeded(buckets, minEvents)), isExact: count === possible };
}

/**
 * Whether a quantile is certainly above `bound`, with enough observations. If the bound is inside the quantile's
 * bucket, those observations count only if their mean is provably above it.
 */
function isConfirmed({ buckets, bucket, sum }: Evaluation, bound: number, minEvents?: number): boolean {
  if (!buckets || !bucket) return false;
  const [low, high] = bucket;
  const above = countAbove(buckets, bound);
  const isEnough = (slow: number) => slow >= countNeeded(buckets, minEvents);
  if (low >= bound) return isEnough(above);
  const inside = countAbove(buckets, low) - countAbove(buckets, high);
  return sum !== undefined && computeMinMean(buckets, bucket, sum) > bound && isEnough(above + inside);
}

/** Returns the lowest possible mean of a bucket, by putting all other observations at their upper bounds. */
function computeMinMean({ bounds, counts }: BucketIncrease, [, high]: readonly [number, number], sum: number): number {
  const others = counts.reduce((subtotal, count, index) => {
    const bound = bounds[index] ?? Number.POSITIVE_INFINITY;
    return count === 0 || bound === high ? subtotal : subtotal + count * bound;
  }, 0);
  return (sum - others) / (counts[bounds.indexOf(high)] || 1);
}

/** A problem is over if at most `tolerated` events occurred while the earlier rate predicts `expected` more. */
const recoveryRules = [
  { expected: 5, tolerated: 0 },
  { expected: 8, tolerated: 1 },
] as const;
const maxTolerated = Math.max(...recoveryRules.map(({ tolerated }) => tolerated));
/** A pause of this length counts regardless of earlier pauses. */
const longPauseSeconds = 10;

/**
 * Evaluates only the time since the last event above `bound`, because a window can contain a problem that is over.
 * Returns undefined while it continues, or while requests are pending, which histograms show only on completion.
 */
function evaluateSinceRecovery(
  bound: number,
  query: MetricQuery,
  context: MetricContext,
  fullWindow: Evaluation,
): Evaluation | undefined {
  const breaches = countBreaches(fullWindow, bound);
  const { windowSeconds } = fullWindow;
  if (breaches === undefined || windowSeconds === undefined) return undefined;
  const spans = listTrailingSpans(bound, query, context, windowSeconds, breaches);
  for (const { expected, tolerated } of recoveryRules) {
    const quiet = spans.findLast(({ count }) => count <= tolerated);
    if (!quiet) continue;
    const { evaluation } = quiet;
    const seconds = evaluation.windowSeconds ?? quiet.seconds;
    const predicted = ((breaches - tolerated) * seconds) / (windowSeconds - seconds);
    if (seconds < longPauseSeconds ? !hasClearlyEnded(spans, quiet, expected) : predicted < expected) continue;
    return evaluation.value === undefined && countPendingProposals(context.member) ? undefined : evaluation;
  }
  return undefined;
}

/** A short pause ends a problem if events were frequent and never paused for half as long. */
function hasClearlyEnded(spans: readonly Span[], quiet: Span, expected: number): boolean {
  const first = spans.at(-1);
  if (!first || quiet.count > 0) return false;
  const rate = first.count / (first.seconds - quiet.seconds);
  return (
    rate * quiet.seconds >= expected && quiet.seconds > 2 * findLongestPause(spans.slice(spans.indexOf(quiet) + 1))
  );
}

/** The last `seconds` of a window, and the number of events above the threshold in them. */
type Span = { readonly seconds: number; readonly count: number; readonly evaluation: Evaluation };

/** Returns ever longer spans that end now, up to the first that contains all events above the threshold. */
function listTrailingSpans(
  bound: number,
  query: MetricQuery,
  context: MetricContext,
  windowSeconds: number,
  breaches: number,
): readonly Span[] {
  const step = Math.max(context.moment.sample.intervalSeconds, windowSeconds / 30);
  const spans: Span[] = [];
  for (let seconds = step; seconds < windowSeconds; seconds += step) {
    const evaluation = evaluateQuery(query, { ...context, pageSpan: () => context.pageSpan({ exactly: seconds }) });
    const count = evaluation.unknown?.reason === 'no-observations' ? 0 : countBreaches(evaluation, bound);
    if (count === undefined) continue;
    spans.push({ seconds, count, evaluation });
    // If the newest span has events, there is no pause to find.
    if (count >= breaches || (spans.length === 1 && count > maxTolerated)) break;
  }
  return spans;
}

function findLongestPause(spans: readonly Span[]): number {
  let longest = 0;
  let last = spans[0];
  for (const span of spans) {
    if (last && span.count === last.count) longest = Math.max(longest, span.seconds - last.seconds);
    else last = span;
  }
  return longest;
}

const countBreaches = ({ buckets, events }: Evaluation, bound: number): number | undefined =>
  buckets ? countAbove(buckets, bound) : events;

const getLevel = (value: number, levels: Levels): Level => findBreachedLevel(value, levels)?.severity ?? 'ok';

/** Returns the latest value within `seconds`. The metric must not need a window. */
export function findLastReading(moment: Moment, id: string, metric: MetricId, seconds: number): number | undefined {
  const values = moment.column(getReadingColumn(metric), id);
  const last = moment.findLast(({ sampleNumber }) => values.at(sampleNumber) !== undefined, seconds);
  return last && values.at(last.sampleNumber);
}

const readingColumns = new Map<MetricId, ColumnDefinition>();

/** Returns the history column of a metric, which must not need a window. */
export const getReadingColumn = (metric: MetricId): ColumnDefinition =>
  readingColumns.getOrInsertComputed(metric, () => (moment, id) => {
    const member = moment.member(id);
    return member && evaluateQuery(metricRegistry[metric].query, createMetricContext(moment, member, 0)).value;
  });
