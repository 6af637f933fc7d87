import { gauge, type MetricQuery, quantile, rate, ratio } from '../../model/metrics/query.ts';
import { metricRegistry } from '../../model/metrics/registry.ts';
import type { Unit } from '../../util/format.ts';
import type { CustomMetricConfig } from './custom-metric-schema.ts';
import type { legacyThresholds } from './settings.ts';

export const getLegacyUnit = (legacy: (typeof legacyThresholds)[number]): Unit =>
  'metric' in legacy ? metricRegistry[legacy.metric].unit : 'count';

/** The query of a custom metric, from which its unit is inferred. */
export function toMetricQuery(config: CustomMetricConfig): MetricQuery {
  const [numerator, denominator] = config.ratio ?? [];
  if (numerator && denominator) return ratio(toMetricQuery(numerator), toMetricQuery(denominator));
  if (config.rate !== undefined) return rate(config.rate, config.where);
  if (config.gauge !== undefined) return gauge(config.gauge, config.where);
  const histogram = (config.of ?? '').replace(/_bucket$/, '');
  return quantile((config.percentile ?? 0) / 100, histogram, undefined, config.where);
}
