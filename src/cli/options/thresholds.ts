import type { CheckId } from '../../model/basics/check-id.ts';
import { checksOfMetric } from '../../model/checks/own-limits.ts';
import { type AnyMetricId, metricOf, type OwnMetrics, ownMetricEntry } from '../../model/metrics/own-metrics.ts';
import { gauge, quantile, type Recipe, rate, ratio } from '../../model/metrics/recipe.ts';
import { type Levels, type MetricId, registry } from '../../model/metrics/registry.ts';
import { type CheckBounds, hasBounds, levelsWith, type Thresholds } from '../../model/metrics/thresholds.ts';
import { UsageError } from '../../text/errors.ts';
import type { Environment } from '../process/environment.ts';
import type { Config } from './config-text.ts';
import { formerThresholds } from './former-names.ts';
import type { GivenMetric } from './own-metrics-schema.ts';
import { numberCure, numberOf, variableIn } from './typed-text.ts';

/** Returns undefined if neither the config file nor a variable sets a threshold or a custom metric. */
export function readThresholds(env: Environment, config: Config | undefined): Thresholds | undefined {
  const { metrics, checks } = readLegacyThresholds(env, config);
  const ownMetrics = ownMetricsOf(config?.metrics);
  const waits: Partial<Record<CheckId, number>> = {};
  for (const [id, setting] of listEntries<CheckId, false | ThresholdConfig>(config?.thresholds?.checks)) {
    const { for: seconds, ...bounds } = setting || {};
    if (seconds !== undefined) waits[id] = seconds;
    if (setting === false || hasBounds(bounds)) checks[id] = setting && bounds;
  }
  for (const [id, { for: seconds, ...bounds }] of listEntries<AnyMetricId, ThresholdConfig>(
    config?.thresholds?.metrics,
  )) {
    if (hasBounds(bounds)) metrics[id] = { ...metricOf({ ownMetrics }, id).levels, ...bounds };
    if (seconds === undefined) continue;
    if (!hasBounds(levelsWith({ metrics, checks, ownMetrics })(id)))
      throw new UsageError(
        config?.where(`thresholds.metrics.${id}`) ?? id,
        'has no threshold',
        'add warning or critical',
      );
    for (const check of checksOfMetric(id)) waits[check] = seconds;
  }
  const thresholds = { metrics, checks: dropEmpty(checks), waits: dropEmpty(waits), ownMetrics };
  return Object.values(thresholds).some((part) => dropEmpty(part)) ? thresholds : undefined;
}

function readLegacyThresholds(env: Environment, config: Config | undefined) {
  const metrics: Partial<Record<AnyMetricId, Levels>> = {};
  const setCritical = (metric: MetricId, value: number) => {
    const { warning, ...levels } = registry[metric].levels ?? {};
    metrics[metric] = { ...levels, critical: value, ...(warning !== undefined && warning < value && { warning }) };
  };
  const checks: Partial<Record<CheckId, false | CheckBounds>> = {};
  for (const legacy of formerThresholds) {
    const value = readNumberVariable(env, legacy.variable) ?? config?.thresholds?.[legacy.key];
    if (value === undefined) continue;
    if ('metric' in legacy) setCritical(legacy.metric, value);
    else checks[legacy.check] = { critical: value, criticalWithinSeconds: legacy.withinSeconds };
  }
  return { metrics, checks };
}

type ThresholdConfig = Pick<Levels, 'warning' | 'critical'> & { readonly for?: number | undefined };

const listEntries = <Key extends string, Value>(record: object | undefined) =>
  Object.entries(record ?? {}) as [Key, Value][];

const dropEmpty = <T extends object>(part: T | undefined): T | undefined =>
  Object.keys(part ?? {}).length === 0 ? undefined : part;

function readNumberVariable(env: Environment, variable: string): number | undefined {
  const text = variableIn(env, variable);
  if (text === undefined) return undefined;
  const value = numberOf(text) ?? -1;
  if (value < 0) throw new UsageError(variable, `invalid number "${text}"`, numberCure(text));
  return value;
}

export function ownMetricsOf(config: Config['metrics']): OwnMetrics | undefined {
  const entries = Object.entries(config ?? {}).flatMap(([name, metric]) =>
    metric ? [[name, ownMetricEntry(name, toQuery(metric), metric.unit, metric.below === true)]] : [],
  );
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

function toQuery(config: GivenMetric): Recipe {
  const [numerator, denominator] = config.ratio ?? [];
  if (numerator && denominator) return ratio(toQuery(numerator), toQuery(denominator));
  if (config.rate !== undefined) return rate(config.rate, config.where);
  if (config.gauge !== undefined) return gauge(config.gauge, config.where);
  const histogram = (config.of ?? '').replace(/_bucket$/, '');
  return quantile((config.percentile ?? 0) / 100, histogram, undefined, config.where);
}
