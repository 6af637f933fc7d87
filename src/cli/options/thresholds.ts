import { listMetricChecks } from '../../model/checks/custom-thresholds.ts';
import type { CheckId } from '../../model/core/check-id.ts';
import {
  type AnyMetricId,
  type CustomMetrics,
  createCustomMetric,
  getMetric,
} from '../../model/metrics/custom-metrics.ts';
import type { Levels } from '../../model/metrics/registry/entry.ts';
import { type MetricId, metricRegistry } from '../../model/metrics/registry.ts';
import {
  type CheckThresholds,
  createLevelsLookup,
  hasThresholds,
  type Thresholds,
} from '../../model/metrics/thresholds.ts';
import { UsageError } from '../../text/errors.ts';
import type { Unit } from '../../util/format.ts';
import type { Environment } from '../process/environment.ts';
import type { Config } from './parse-config.ts';
import { legacyThresholds } from './settings.ts';
import { getLegacyUnit, toMetricQuery } from './threshold-units.ts';
import { explainBadThreshold, parseThreshold } from './threshold-values.ts';
import { readVariable } from './user-input.ts';

type ThresholdConfig = Pick<Levels, 'warning' | 'critical'> & { readonly for?: number | undefined };

/** Returns undefined if neither the config file nor a variable sets a threshold or a custom metric. */
export function readThresholds(env: Environment, config: Config | undefined): Thresholds | undefined {
  const { metrics, checks } = readLegacyThresholds(env, config);
  const customMetrics = buildCustomMetrics(config?.metrics);
  const waits: Partial<Record<CheckId, number>> = {};
  for (const [id, setting] of listEntries<CheckId, false | ThresholdConfig>(config?.thresholds?.checks)) {
    const { for: seconds, ...levels } = setting || {};
    if (seconds !== undefined) waits[id] = seconds;
    if (setting === false || hasThresholds(levels)) checks[id] = setting && levels;
  }
  for (const [id, setting] of listEntries<AnyMetricId, ThresholdConfig>(config?.thresholds?.metrics)) {
    const { for: seconds, ...levels } = setting;
    if (hasThresholds(levels)) metrics[id] = { ...getMetric({ customMetrics }, id).levels, ...levels };
    if (seconds === undefined) continue;
    const from = config?.locate(`thresholds.metrics.${id}`) ?? id;
    if (!hasThresholds(createLevelsLookup({ metrics, checks, customMetrics })(id)))
      throw new UsageError(from, 'has no threshold', 'add warning or critical');
    for (const check of listMetricChecks(id)) waits[check] = seconds;
  }
  const thresholds = { metrics, checks: dropEmpty(checks), alertDelays: dropEmpty(waits), customMetrics };
  if (config?.thresholds?.accept_modest_disks) return { ...thresholds, acceptsModestDisks: true };
  return Object.values(thresholds).some((part) => dropEmpty(part)) ? thresholds : undefined;
}

function readLegacyThresholds(env: Environment, config: Config | undefined) {
  const metrics: Partial<Record<AnyMetricId, Levels>> = {};
  const setCritical = (metric: MetricId, value: number) => {
    const { warning, ...levels } = metricRegistry[metric].levels ?? {};
    metrics[metric] = { ...levels, critical: value, ...(warning !== undefined && warning < value && { warning }) };
  };
  const checks: Partial<Record<CheckId, false | CheckThresholds>> = {};
  for (const legacy of legacyThresholds) {
    const value =
      readThresholdVariable(env, legacy.variable, getLegacyUnit(legacy)) ?? config?.thresholds?.[legacy.key];
    if (value === undefined) continue;
    if ('metric' in legacy) setCritical(legacy.metric, value);
    else checks[legacy.check] = { critical: value, criticalWithinSeconds: legacy.withinSeconds };
  }
  return { metrics, checks };
}

const listEntries = <Key extends string, Value>(record: object | undefined) =>
  Object.entries(record ?? {}) as [Key, Value][];

const dropEmpty = <T extends object>(part: T | undefined): T | undefined =>
  Object.keys(part ?? {}).length === 0 ? undefined : part;

function readThresholdVariable(env: Environment, variable: string, unit: Unit): number | undefined {
  const text = readVariable(env, variable);
  if (text === undefined) return undefined;
  const value = parseThreshold(text, unit);
  if (value === undefined) throw new UsageError(variable, `"${text}" ${explainBadThreshold(text, unit)}`);
  return value;
}

function buildCustomMetrics(config: Config['metrics']): CustomMetrics | undefined {
  const entries = Object.entries(config ?? {}).flatMap(([name, metric]) =>
    metric ? [[name, createCustomMetric(name, toMetricQuery(metric), metric.unit, metric.below === true)]] : [],
  );
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}
