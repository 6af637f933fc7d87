import type { CheckId } from '../../model/basics/check-id.ts';
import { checksOfMetric } from '../../model/checks/own-limits.ts';
import { type AnyMetricId, metricOf } from '../../model/metrics/own-metrics.ts';
import { type Levels, type MetricId, registry } from '../../model/metrics/registry.ts';
import { type CheckBounds, hasBounds, levelsWith, type Thresholds } from '../../model/metrics/thresholds.ts';
import { UsageError } from '../../text/errors.ts';
import type { Environment } from '../process/environment.ts';
import type { Config } from './config-text.ts';
import { formerThresholds } from './former-names.ts';
import { ownMetricsOf } from './own-metrics.ts';
import { numberCure, numberOf, variableIn } from './typed-text.ts';

/** By what config file and variables have a cluster judged; undefined when they say nothing of it. */
export function readThresholds(env: Environment, config: Config | undefined): Thresholds | undefined {
  const metrics: Partial<Record<AnyMetricId, Levels>> = {};
  const critical = (metric: MetricId, value: number) => {
    const { warning, ...levels } = registry[metric].levels ?? {};
    metrics[metric] = { ...levels, critical: value, ...(warning !== undefined && warning < value && { warning }) };
  };
  const checks: Partial<Record<CheckId, false | CheckBounds>> = {};
  for (const row of formerThresholds) {
    const value = numberFrom(env, row.variable) ?? config?.thresholds?.[row.key];
    if (value === undefined) continue;
    if ('metric' in row) critical(row.metric, value);
    else checks[row.check] = { critical: value, criticalWithinSeconds: row.withinSeconds };
  }
  const ownMetrics = ownMetricsOf(config?.metrics);
  const waits: Partial<Record<CheckId, number>> = {};
  for (const [id, given] of entriesOf<CheckId, false | Given>(config?.thresholds?.checks)) {
    const { for: seconds, ...bounds } = given || {};
    if (seconds !== undefined) waits[id] = seconds;
    if (given === false || hasBounds(bounds)) checks[id] = given && bounds;
  }
  for (const [id, { for: seconds, ...bounds }] of entriesOf<AnyMetricId, Given>(config?.thresholds?.metrics)) {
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
  const thresholds = { metrics, checks: unlessEmpty(checks), waits: unlessEmpty(waits), ownMetrics };
  return Object.values(thresholds).some((part) => unlessEmpty(part)) ? thresholds : undefined;
}

/** What the config file says of a metric or a check. */
type Given = Pick<Levels, 'warning' | 'critical'> & { readonly for?: number | undefined };

const entriesOf = <Key extends string, Value>(given: object | undefined) =>
  Object.entries(given ?? {}) as [Key, Value][];

const unlessEmpty = <T extends object>(part: T | undefined): T | undefined =>
  Object.keys(part ?? {}).length === 0 ? undefined : part;

function numberFrom(env: Environment, variable: string): number | undefined {
  const text = variableIn(env, variable);
  if (text === undefined) return undefined;
  const value = numberOf(text) ?? -1;
  if (value < 0) throw new UsageError(variable, `invalid number "${text}"`, numberCure(text));
  return value;
}
