import type { Unit } from '../basics/format.ts';
import type { Reading } from '../basics/reading.ts';
import type { Where } from '../sample/metric-set.ts';
import { familiesOf, type Recipe } from './recipe.ts';
import { type MetricEntry, type MetricId, registry } from './registry.ts';

/** The name that the config file gives to a metric of its own. */
export type OwnMetricId = string & { readonly isOwnMetric: true };

/** A metric of the registry, or one of the config file. */
export type AnyMetricId = MetricId | OwnMetricId;

/** The metrics of the config file, in its order. */
export type OwnMetrics = Readonly<Record<OwnMetricId, MetricEntry>>;

/** All readings of one member. */
export type Readings = Readonly<Record<MetricId, Reading>> & Readonly<Record<OwnMetricId, Reading>>;

/** A view, or the thresholds that it was made with. */
type WithOwnMetrics = { readonly ownMetrics?: OwnMetrics | undefined };

export const isInRegistry = (id: string): id is MetricId => Object.hasOwn(registry, id);

export const ownMetricIds = (of: WithOwnMetrics | undefined): readonly OwnMetricId[] =>
  Object.keys(of?.ownMetrics ?? {}) as OwnMetricId[];

/** The entry of any metric. Throws for a name that the config file does not have. */
export function metricOf(of: WithOwnMetrics | undefined, id: AnyMetricId): MetricEntry {
  const entry = isInRegistry(id) ? registry[id] : of?.ownMetrics?.[id];
  if (entry === undefined) throw new Error(`there is no metric ${id}`);
  return entry;
}

/** The reading of any metric. */
export const readingOf = ({ readings }: { readonly readings: Readings }, id: AnyMetricId): Reading =>
  readings[id] ?? { level: 'unknown', unknown: { reason: 'not-asked' } };

/** The families of the metrics page that the metrics of the config file read; a histogram also for its sum and its count. */
export const ownFamilies = (of: WithOwnMetrics | undefined): readonly string[] =>
  ownMetricIds(of)
    .flatMap((id) => familiesOf(metricOf(of, id).recipe))
    .flatMap((family) => [...new Set([family, family.replace(/_(?:bucket|sum|count)$/, '')])]);

/** The entry of a metric of the config file: it is a column wherever there is room, before most others. */
export function ownMetricEntry(name: string, recipe: Recipe, unit: Unit | undefined, below: boolean): MetricEntry {
  return {
    title: name,
    unit: unit ?? usualUnit(recipe),
    recipe,
    column: { header: name, width: 7, weight: 85, show: 'withUnit' },
    ...(below && { below }),
    help: `From the config file: ${recipeText(recipe)}.`,
  };
}

/** The unit that the names of the families tell, by the custom of Prometheus. */
export function usualUnit(recipe: Recipe): Unit {
  if (recipe.kind === 'ratio') return ratioUnit(recipe.over, recipe.under);
  const [family = ''] = familiesOf(recipe);
  const [, word] = /_(bytes|seconds)(?:_total|_sum)?$/.exec(family) ?? [];
  if (recipe.kind === 'rate') return word === 'bytes' ? 'bytesPerSecond' : 'perSecond';
  // A moment is no length of time.
  if (recipe.kind === 'gauge' && /_time(?:stamp)?_seconds$/.test(family)) return 'count';
  return word === 'bytes' || word === 'seconds' ? word : 'count';
}

/** Like by like is a share; seconds or bytes by a number of events are a mean. */
function ratioUnit(over: Recipe, under: Recipe): Unit {
  const unitOf = (recipe: Recipe) => usualUnit({ kind: 'gauge', family: familiesOf(recipe)[0] ?? '' });
  return unitOf(over) === unitOf(under) ? 'ratio' : unitOf(over);
}

function recipeText(recipe: Recipe): string {
  if (recipe.kind === 'ratio') return `${recipeText(recipe.over)} divided by ${recipeText(recipe.under)}`;
  const series = `${familiesOf(recipe).join()}${'where' in recipe ? whereText(recipe.where) : ''}`;
  if (recipe.kind === 'quantile') return `p${Number((recipe.q * 100).toFixed(4))} of ${series}`;
  return recipe.kind === 'rate' ? `the rate of ${series}` : series;
}

function whereText(where: Where | undefined): string {
  const labels = Object.entries(where ?? {}).map(([label, wanted]) =>
    typeof wanted === 'object' && 'not' in wanted
      ? `${label} is not ${wanted.not.join(' or ')}`
      : `${label} is ${[wanted].flat().join(' or ')}`,
  );
  return labels.length === 0 ? '' : ` where ${labels.join(' and ')}`;
}
