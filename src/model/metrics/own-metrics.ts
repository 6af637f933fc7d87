import type { Unit } from '../basics/format.ts';
import type { Reading } from '../basics/reading.ts';
import type { Where } from '../sample/metric-set.ts';
import { familiesOf, type Recipe } from './recipe.ts';
import { type MetricEntry, type MetricId, registry } from './registry.ts';

/** The name of a metric that the config file defines. */
export type OwnMetricId = string & { readonly isOwnMetric: true };

export type AnyMetricId = MetricId | OwnMetricId;

/** In the order of the config file. */
export type OwnMetrics = Readonly<Record<OwnMetricId, MetricEntry>>;

export type Readings = Readonly<Record<MetricId, Reading>> & Readonly<Record<OwnMetricId, Reading>>;

/** A view, or the thresholds that it was built with. */
type WithCustomMetrics = { readonly ownMetrics?: OwnMetrics | undefined };

export const isInRegistry = (id: string): id is MetricId => Object.hasOwn(registry, id);

export const ownMetricIds = (source: WithCustomMetrics | undefined): readonly OwnMetricId[] =>
  Object.keys(source?.ownMetrics ?? {}) as OwnMetricId[];

/** Throws if the metric is in neither the registry nor the config file. */
export function metricOf(source: WithCustomMetrics | undefined, id: AnyMetricId): MetricEntry {
  const entry = isInRegistry(id) ? registry[id] : source?.ownMetrics?.[id];
  if (entry === undefined) throw new Error(`there is no metric ${id}`);
  return entry;
}

export const readingOf = ({ readings }: { readonly readings: Readings }, id: AnyMetricId): Reading =>
  readings[id] ?? { level: 'unknown', unknown: { reason: 'not-asked' } };

/** Returns the families that custom metrics read, plus the base name of each histogram series. */
export const ownFamilies = (source: WithCustomMetrics | undefined): readonly string[] =>
  ownMetricIds(source)
    .flatMap((id) => familiesOf(metricOf(source, id).recipe))
    .flatMap((family) => [...new Set([family, family.replace(/_(?:bucket|sum|count)$/, '')])]);

/** A custom metric gets a table column that outranks most others. */
export function ownMetricEntry(name: string, query: Recipe, unit: Unit | undefined, below: boolean): MetricEntry {
  return {
    title: name,
    unit: unit ?? usualUnit(query),
    recipe: query,
    column: { header: name, width: 7, weight: 85, show: 'withUnit' },
    ...(below && { below }),
    help: `From the config file: ${describeQuery(query)}.`,
  };
}

/** Infers the unit from the family name, by the Prometheus naming conventions. */
export function usualUnit(query: Recipe): Unit {
  if (query.kind === 'ratio') return inferRatioUnit(query.over, query.under);
  const [family = ''] = familiesOf(query);
  const [, suffix] = /_(bytes|seconds)(?:_total|_sum)?$/.exec(family) ?? [];
  if (query.kind === 'rate') return suffix === 'bytes' ? 'bytesPerSecond' : 'perSecond';
  // A timestamp is not a duration.
  if (query.kind === 'gauge' && /_time(?:stamp)?_seconds$/.test(family)) return 'count';
  return suffix === 'bytes' || suffix === 'seconds' ? suffix : 'count';
}

/** Dividing equal units gives a ratio. Dividing seconds or bytes by a count gives a mean. */
function inferRatioUnit(numerator: Recipe, denominator: Recipe): Unit {
  const inferBaseUnit = (query: Recipe) => usualUnit({ kind: 'gauge', family: familiesOf(query)[0] ?? '' });
  return inferBaseUnit(numerator) === inferBaseUnit(denominator) ? 'ratio' : inferBaseUnit(numerator);
}

function describeQuery(query: Recipe): string {
  if (query.kind === 'ratio') return `${describeQuery(query.over)} divided by ${describeQuery(query.under)}`;
  const series = `${familiesOf(query).join()}${'where' in query ? describeFilter(query.where) : ''}`;
  if (query.kind === 'quantile') return `p${Number((query.q * 100).toFixed(4))} of ${series}`;
  return query.kind === 'rate' ? `the rate of ${series}` : series;
}

function describeFilter(where: Where | undefined): string {
  const labels = Object.entries(where ?? {}).map(([label, matcher]) =>
    typeof matcher === 'object' && 'not' in matcher
      ? `${label} is not ${matcher.not.join(' or ')}`
      : `${label} is ${[matcher].flat().join(' or ')}`,
  );
  return labels.length === 0 ? '' : ` where ${labels.join(' and ')}`;
}
