import { type OwnMetrics, ownMetricEntry } from '../../model/metrics/own-metrics.ts';
import { gauge, quantile, type Recipe, rate, ratio } from '../../model/metrics/recipe.ts';
import type { Config } from './config-text.ts';
import type { GivenMetric } from './own-metrics-schema.ts';

/** The metrics that the config file names under `metrics:`; undefined when there are none. */
export function ownMetricsOf(given: Config['metrics']): OwnMetrics | undefined {
  const entries = Object.entries(given ?? {}).flatMap(([name, one]) =>
    one ? [[name, ownMetricEntry(name, recipeOf(one), one.unit, one.below === true)]] : [],
  );
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

function recipeOf(given: GivenMetric): Recipe {
  const [over, under] = given.ratio ?? [];
  if (over && under) return ratio(recipeOf(over), recipeOf(under));
  if (given.rate !== undefined) return rate(given.rate, given.where);
  if (given.gauge !== undefined) return gauge(given.gauge, given.where);
  const histogram = (given.of ?? '').replace(/_bucket$/, '');
  return quantile((given.percentile ?? 0) / 100, histogram, undefined, given.where);
}
