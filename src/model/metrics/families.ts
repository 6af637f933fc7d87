import type { Unit } from '../basics/format.ts';
import { getOrCreate } from '../basics/get-or-create.ts';
import type { Reading } from '../basics/reading.ts';
import { createHistory } from '../history/history.ts';
import type { Labels, Shape } from '../sample/metric-set.ts';
import type { ClusterSample } from '../sample/sample.ts';
import { evaluate } from './evaluate-recipe.ts';
import { metricContextAt } from './evaluation.ts';
import { usualUnit } from './own-metrics.ts';
import { withLevel } from './read-metric.ts';
import { gauge, quantile, type Recipe, rate, ratio } from './recipe.ts';

/** The TYPE and HELP lines of a metrics page, by family name. */
export type Declarations = ReadonlyMap<string, { readonly type?: string; readonly help?: string }>;

/** All families on the members' metrics pages, for browsing. */
export type MetricPages = {
  /** Sorted by name. */
  readonly families: readonly Family[];
  /** The members for which only the families that etcdoc normally collects are available. */
  readonly partly: readonly string[];
  /** Evaluates a query for one member over the last `familyWindowSeconds`. */
  readonly read: (query: Recipe, memberId: string) => Reading;
};

export type Family = {
  readonly name: string;
  readonly type: keyof typeof queriesByType;
  readonly help: string | undefined;
  /** The distinct label sets across all members. Empty for a family without labels. */
  readonly series: readonly Labels[];
};

export const familySeconds = 30;

const queriesByType = {
  gauge: { word: 'now', recipe: gauge },
  counter: { word: 'rate', recipe: (name, where) => rate(name, where) },
  histogram: { word: 'p99', recipe: (name, where) => quantile(0.99, name, undefined, where) },
  summary: { word: 'mean', recipe: (name, where) => ratio(rate(`${name}_sum`, where), rate(`${name}_count`, where)) },
} as const satisfies Record<string, { word: string; recipe: (name: string, where?: Labels) => Recipe }>;

/** Returns the query that reduces a family, or one of its series, to a single value. */
export function numberOf({ name, type }: Family, labels?: Labels): { word: string; recipe: Recipe; unit: Unit } {
  const query = queriesByType[type].recipe(name, labels);
  return { word: queriesByType[type].word, recipe: query, unit: usualUnit(query) };
}

/** Lists the families in the last sample. Without declarations, as in a recording, types are inferred from names. */
export function metricPagesOf(
  samples: readonly ClusterSample[],
  declared: Declarations,
  partialMemberIds: readonly string[],
): MetricPages {
  const history = createHistory();
  const moment = samples.map((sample) => history.push(sample)).at(-1);
  const members = moment?.sample.members ?? [];
  const contexts = new Map(
    members.map((member) => [member.id, moment && metricContextAt(moment, member, familySeconds)]),
  );
  const shapes = members.flatMap(({ metrics }) => metrics?.set.shape ?? []);
  return {
    families: listFamilies(shapes, declared),
    partly: partialMemberIds,
    read(query, memberId) {
      const context = contexts.get(memberId);
      return withLevel(context ? evaluate(query, context) : { unknown: { reason: 'down' } }, undefined);
    },
  };
}

function listFamilies(shapes: readonly Shape[], declared: Declarations): readonly Family[] {
  const byName = new Map<string, { readonly type: Family['type']; readonly series: Map<string, Labels> }>();
  for (const shape of shapes) {
    for (const [seriesName, series] of shape.families) {
      // Only the sum of some histograms is collected, and it is meaningless by itself.
      if (seriesName.endsWith('_sum') && !shape.families.has(seriesName.replace(/_sum$/, '_count'))) continue;
      const { name, type } = identifyFamily(seriesName, shape, declared);
      const family = getOrCreate(byName, name, () => ({ type, series: new Map() }));
      for (const { labels: allLabels } of series) {
        const { le: _, quantile: __, ...labels } = allLabels;
        if (Object.keys(labels).length > 0) family.series.set(JSON.stringify(labels), labels);
      }
    }
  }
  return [...byName]
    .map(([name, { type, series }]) => ({ name, type, help: declared.get(name)?.help, series: [...series.values()] }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

function identifyFamily(
  seriesName: string,
  { families }: Shape,
  declared: Declarations,
): Pick<Family, 'name' | 'type'> {
  const base = seriesName.replace(/_(?:bucket|sum|count)$/, '');
  if (families.has(`${base}_bucket`)) return { name: base, type: 'histogram' };
  if (declared.get(base)?.type === 'summary') return { name: base, type: 'summary' };
  const type = declared.get(seriesName)?.type;
  const isCounter = type === undefined ? isNamedAsCounter(seriesName) : type === 'counter';
  return { name: seriesName, type: isCounter ? 'counter' : 'gauge' };
}

/** Some etcd gauges also end in `_total`. */
const isNamedAsCounter = (name: string): boolean =>
  /_(?:total|failures)$/.test(name) &&
  !/_(?:keys|watcher|watch_stream|pending_events|inflights|in_progress|committed|applied)_total$/.test(name);
