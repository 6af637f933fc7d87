import type { Unit } from '../../util/format.ts';
import type { Reading } from '../core/reading.ts';
import type { LabelFilter } from '../sample/metric-set.ts';
import { listQueryFamilies, type MetricQuery } from './query.ts';
import type { MetricEntry } from './registry/entry.ts';
import { type MetricId, metricRegistry } from './registry.ts';

/** The name of a metric that the config file defines. */
export type CustomMetricId = string & { readonly isCustomMetric: true };

export type AnyMetricId = MetricId | CustomMetricId;

/** In the order of the config file. */
export type CustomMetrics = Readonly<Record<CustomMetricId, MetricEntry>>;

export type Readings = Readonly<Record<MetricId, Reading>> & Readonly<Record<CustomMetricId, Reading>>;

/** A view, or the thresholds that it was built with. */
type WithCustomMetrics = { readonly customMetrics?: CustomMetrics | undefined };

export const isInRegistry = (id: string): id is MetricId => Object.hasOwn(metricRegistry, id);

export const listCustomMetricIds = (source: WithCustomMetrics | undefined): readonly CustomMetricId[] =>
  Object.keys(source?.customMetrics ?? {}) as CustomMetricId[];

/** Throws if the metric is in neither the registry nor the config file. */
export function getMetric(source: WithCustomMetrics | undefined, id: AnyMetricId): MetricEntry {
  const entry = isInRegistry(id) ? metricRegistry[id] : source?.customMetrics?.[id];
  if (entry === undefined) throw new Error(`there is no metric ${id}`);
  return entry;
}

export const getReading = ({ readings }: { readonly readings: Readings }, id: AnyMetricId): Reading =>
  readings[id] ?? { level: 'unknown', unknown: { reason: 'not-asked' } };

/** Returns the families that custom metrics read, plus the base name of each histogram series. */
export const listCustomFamilies = (source: WithCustomMetrics | undefined): readonly string[] =>
  listCustomMetricIds(source)
    .flatMap((id) => listQueryFamilies(getMetric(source, id).query))
    .flatMap((family) => [...new Set([family, family.replace(/_(?:bucket|sum|count)$/, '')])]);

/** A custom metric gets a table column that outranks most others. */
export function createCustomMetric(
  name: string,
  query: MetricQuery,
  unit: Unit | undefined,
  below: boolean,
): MetricEntry {
  return {
    title: name,
    unit: unit ?? inferUnit(query),
    query,
    column: { header: name, width: 7, weight: 85, format: 'withUnit' },
    ...(below && { below }),
    help: `From the config file: ${describeQuery(query)}.`,
  };
}

/** Infers the unit from the family name, by the Prometheus naming conventions. */
export function inferUnit(query: MetricQuery): Unit {
  if (query.kind === 'ratio') return inferRatioUnit(query.numerator, query.denominator);
  const [family = ''] = listQueryFamilies(query);
  const [, suffix] = /_(bytes|seconds)(?:_total|_sum)?$/.exec(family) ?? [];
  if (query.kind === 'rate') return suffix === 'bytes' ? 'bytesPerSecond' : 'perSecond';
  // A timestamp is not a duration.
  if (query.kind === 'gauge' && /_time(?:stamp)?_seconds$/.test(family)) return 'count';
  return suffix === 'bytes' || suffix === 'seconds' ? suffix : 'count';
}

/** Dividing equal units gives a ratio. Dividing seconds or bytes by a count gives a mean. */
function inferRatioUnit(numerator: MetricQuery, denominator: MetricQuery): Unit {
  const inferBaseUnit = (query: MetricQuery) => inferUnit({ kind: 'gauge', family: listQueryFamilies(query)[0] ?? '' });
  return inferBaseUnit(numerator) === inferBaseUnit(denominator) ? 'ratio' : inferBaseUnit(numerator);
}

function describeQuery(query: MetricQuery): string {
  if (query.kind === 'ratio') return `${describeQuery(query.numerator)} divided by ${describeQuery(query.denominator)}`;
  const series = `${listQueryFamilies(query).join()}${'where' in query ? describeFilter(query.where) : ''}`;
  if (query.kind === 'quantile') return `p${Number((query.q * 100).toFixed(4))} of ${series}`;
  return query.kind === 'rate' ? `the rate of ${series}` : series;
}

function describeFilter(where: LabelFilter | undefined): string {
  const labels = Object.entries(where ?? {}).map(([label, matcher]) =>
    typeof matcher === 'object' && 'not' in matcher
      ? `${label} is not ${matcher.not.join(' or ')}`
      : `${label} is ${[matcher].flat().join(' or ')}`,
  );
  return labels.length === 0 ? '' : ` where ${labels.join(' and ')}`;
}
