import type { CheckId } from '../../model/core/check-id.ts';
import { gauge, type MetricQuery, quantile, rate, ratio } from '../../model/metrics/query.ts';
import { type MetricId, metricIds, metricRegistry } from '../../model/metrics/registry.ts';
import type { Unit } from '../../util/format.ts';
import type { CustomMetricConfig } from './custom-metric-schema.ts';
import type { legacyThresholds } from './settings.ts';

/**
 * The checks that compare a value of their own. The others have the unit of their metric. The units are not in the
 * checks' records, so that reading a config file does not load the checks.
 */
const ownUnits: Readonly<Partial<Record<CheckId, Unit>>> = {
  'backup-age': 'seconds',
  'cert-expiry': 'seconds',
  'clock-skew': 'seconds',
  'compaction-stalled': 'seconds',
  'disk-space': 'bytes',
  fragmentation: 'ratio',
  'growth-forecast': 'seconds',
  'leader-changes': 'count',
  'learner-stuck': 'seconds',
  'lease-leak': 'count',
  'peer-disconnected': 'perSecond',
  'planned-reboot': 'seconds',
  'too-many-members': 'count',
  'write-load': 'perSecond',
};

/** Returns the metric whose thresholds a check uses. */
export const findSharedMetric = (check: CheckId): MetricId | undefined =>
  metricIds.find((id) => (metricRegistry[id].check?.id ?? metricRegistry[id].checkedBy) === check);

/** Returns undefined for a check without thresholds. */
export function findCheckUnit(check: CheckId): Unit | undefined {
  const metric = findSharedMetric(check);
  return metric === undefined ? ownUnits[check] : metricRegistry[metric].unit;
}

export const getLegacyUnit = (legacy: (typeof legacyThresholds)[number]): Unit =>
  'metric' in legacy ? metricRegistry[legacy.metric].unit : (findCheckUnit(legacy.check) ?? 'count');

/** The query of a custom metric, from which its unit is inferred. */
export function toMetricQuery(config: CustomMetricConfig): MetricQuery {
  const [numerator, denominator] = config.ratio ?? [];
  if (numerator && denominator) return ratio(toMetricQuery(numerator), toMetricQuery(denominator));
  if (config.rate !== undefined) return rate(config.rate, config.where);
  if (config.gauge !== undefined) return gauge(config.gauge, config.where);
  const histogram = (config.of ?? '').replace(/_bucket$/, '');
  return quantile((config.percentile ?? 0) / 100, histogram, undefined, config.where);
}
