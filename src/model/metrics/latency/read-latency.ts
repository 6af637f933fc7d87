import { memoizeOnce } from '../../../util/collections.ts';
import { formatValue } from '../../../util/format.ts';
import { defaultWindowSeconds } from '../../core/option-values.ts';
import type { Reading } from '../../core/reading.ts';
import { isBreached } from '../../core/severity.ts';
import { timings } from '../../core/timings.ts';
import { evaluateQuery } from '../evaluate-query.ts';
import type { MetricContext } from '../evaluation.ts';
import { computeQuantile } from '../quantile.ts';
import { readMetric, withLevel } from '../read-metric.ts';
import type { MetricEntry } from '../registry/entry.ts';
import { findBreachedLevel } from '../thresholds.ts';
import { usualFactor } from './allowance.ts';
import { isExpectedLatency, type LatencyJudgment } from './judgment.ts';

/** Reads a latency with the default thresholds. Its level is a breach only if the judgment agrees. */
export function readLatency(entry: MetricEntry, context: MetricContext, judgment: LatencyJudgment): Reading {
  if (entry.latency === 'disk') {
    if (judgment.state !== 'slow') return readNormalDisk(entry, context, judgment);
    return judgment.isUnfit ? readUnfitDisk(entry, context, judgment) : readSlowDisk(entry, context, judgment);
  }
  const { isExcessExpected, usual } = judgment;
  const reading = readMetric(entry.query, context, entry.levels);
  if (!isExcessExpected) return reading;
  const isUsual = isExpectedLatency(judgment) && reading.level !== 'critical' && reading.value !== undefined;
  return isUsual ? { ...reading, level: 'ok', usual } : { ...reading, usual };
}

/** "usually 12 ms". Undefined if the member has always been about this slow. */
export function compareWithUsual({ value = 0, usual, median }: Reading, unit: MetricEntry['unit']): string | undefined {
  if (usual !== undefined && value > usualFactor * usual) return `usually ${formatValue(usual, unit)}`;
  // A disk with a long tail can become many times slower without a change in its p99.
  if (median === undefined || median.value <= usualFactor * median.usual) return undefined;
  return `median ${formatValue(median.value, unit)}, usually ${formatValue(median.usual, unit)}`;
}

/** The value covers the slow period, so that earlier operations do not dilute it. */
function readSlowDisk({ query, levels }: MetricEntry, context: MetricContext, judgment: LatencyJudgment): Reading {
  const { usual, usualMedian, lastSlowPeriod } = judgment;
  const period = limitWindow(context, lastSlowPeriod?.fromMono, timings.gateWindowSeconds);
  const evaluation = evaluateQuery(query, period);
  const current = readMetric(query, period, levels);
  if (evaluation.value === undefined) return current;
  const reading: Reading = isBreached(current.level)
    ? current
    : { ...withLevel(evaluation, undefined), level: 'warning' };
  const value = evaluation.buckets && computeQuantile(evaluation.buckets, 0.5)?.value;
  return { ...reading, usual, median: value && usualMedian ? { value, usual: usualMedian } : undefined };
}

/** The disk has long been this slow, so its level rests on its past too, unless it has become slower still. */
function readUnfitDisk(entry: MetricEntry, context: MetricContext, judgment: LatencyJudgment): Reading {
  const { current = 0, usual = 0, lastSlowPeriod } = judgment;
  const reading = readSlowDisk(entry, context, judgment);
  const hasChanged = lastSlowPeriod?.toMono === undefined && compareWithUsual(reading, entry.unit) !== undefined;
  if (reading.value === undefined || (lastSlowPeriod && hasChanged)) return reading;
  const getLevel = (seconds: number) => findBreachedLevel(seconds, entry.levels ?? {})?.severity;
  const longTerm = Math.max(current, usual);
  const level = getLevel(longTerm) ?? 'warning';
  const steady = readSteadyDisk(entry, context, judgment);
  // An alert quotes the figure of the table, unless that would contradict its level.
  const value = steady?.value !== undefined && getLevel(steady.value) === level ? steady.value : longTerm;
  return { ...reading, value, level, steady, bucket: undefined, median: undefined };
}

/** The value leaves out a slow period that is over. */
function readNormalDisk(entry: MetricEntry, context: MetricContext, judgment: LatencyJudgment): Reading {
  const { state, standing, usual, lastSlowPeriod } = judgment;
  const period = lastSlowPeriod ? limitWindow(context, lastSlowPeriod.toMono, context.windowSeconds) : context;
  const reading = withLevel(evaluateQuery(entry.query, period), entry.levels);
  if (reading.value === undefined) return reading;
  const readSteady = memoizeOnce(() => readSteadyDisk(entry, context, judgment));
  const judged: Reading =
    reading.level === 'ok' ? reading : { ...reading, level: state === 'normal' && standing ? 'ok' : 'unknown', usual };
  return {
    ...judged,
    // This reads old samples, and a view that is not displayed rarely needs it.
    get steady() {
      return readSteady();
    },
  };
}

/** A quiet cluster has so few fsyncs in a minute that their p99 is nearly the slowest one. */
const steadySeconds = 900;

/** Returns undefined if the user has chosen the window. */
function readSteadyDisk(entry: MetricEntry, context: MetricContext, judgment: LatencyJudgment): Reading | undefined {
  if (context.windowSeconds !== defaultWindowSeconds) return undefined;
  const period = limitWindow(context, judgment.lastSlowPeriod?.toMono, steadySeconds);
  const reading = withLevel(evaluateQuery(entry.query, period), undefined);
  return reading.value === undefined ? undefined : reading;
}

function limitWindow(context: MetricContext, fromMono = Number.NEGATIVE_INFINITY, maxSeconds = 0): MetricContext {
  const seconds = ((context.member.metrics ?? context.moment).mono - fromMono) / 1000;
  return { ...context, pageSpan: () => context.pageSpan({ exactly: Math.min(seconds, maxSeconds) }) };
}
