import { formatValue } from '../../../util/format.ts';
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

/** The disk has long been this slow, so the value rests on its past too, unless it has become slower still. */
function readUnfitDisk(entry: MetricEntry, context: MetricContext, judgment: LatencyJudgment): Reading {
  const { current = 0, usual = 0, lastSlowPeriod } = judgment;
  const reading = readSlowDisk(entry, context, judgment);
  const hasChanged = lastSlowPeriod?.toMono === undefined && compareWithUsual(reading, entry.unit) !== undefined;
  if (reading.value === undefined || (lastSlowPeriod && hasChanged)) return reading;
  const value = Math.max(current, usual);
  const level = findBreachedLevel(value, entry.levels ?? {})?.severity ?? 'warning';
  return { ...reading, value, level, bucket: undefined, median: undefined };
}

/** The value leaves out a slow period that is over. */
function readNormalDisk({ query, levels }: MetricEntry, context: MetricContext, judgment: LatencyJudgment): Reading {
  const { state, standing, usual, current, lastSlowPeriod } = judgment;
  const period = lastSlowPeriod ? limitWindow(context, lastSlowPeriod.toMono, context.windowSeconds) : context;
  const reading = withLevel(evaluateQuery(query, period), levels);
  // A value far below the threshold needs no estimate.
  if (reading.value === undefined || reading.value <= (levels?.warning ?? 0) / usualFactor) return reading;
  if (reading.level === 'ok') return { ...reading, steady: current };
  return { ...reading, level: state === 'normal' && standing ? 'ok' : 'unknown', usual, steady: current };
}

function limitWindow(context: MetricContext, fromMono = 0, maxSeconds = 0): MetricContext {
  const seconds = ((context.member.metrics ?? context.moment).mono - fromMono) / 1000;
  return { ...context, pageSpan: () => context.pageSpan({ exactly: Math.min(seconds, maxSeconds) }) };
}
