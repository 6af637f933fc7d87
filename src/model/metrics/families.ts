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

/** What a metrics page says of its families in the lines TYPE and HELP, by name. */
export type Declarations = ReadonlyMap<string, { readonly type?: string; readonly help?: string }>;

/** The families on the metrics pages of the members, to be looked through. */
export type MetricPages = {
  /** By name. */
  readonly families: readonly Family[];
  /** The ids of the members of whose page only the families are known that etcdoc reads anyway. */
  readonly partly: readonly string[];
  /** One number of a member, over the last `familySeconds`. */
  readonly read: (recipe: Recipe, memberId: string) => Reading;
};

export type Family = {
  readonly name: string;
  readonly type: keyof typeof ways;
  readonly help: string | undefined;
  /** The labels of each of its series, of any member; none when it has no labels. */
  readonly series: readonly Labels[];
};

/** Over how many seconds rates and percentiles of families are taken. */
export const familySeconds = 30;

/** How a family of each type is read, and the word for that. */
const ways = {
  gauge: { word: 'now', recipe: gauge },
  counter: { word: 'rate', recipe: (name, where) => rate(name, where) },
  histogram: { word: 'p99', recipe: (name, where) => quantile(0.99, name, undefined, where) },
  summary: { word: 'mean', recipe: (name, where) => ratio(rate(`${name}_sum`, where), rate(`${name}_count`, where)) },
} as const satisfies Record<string, { word: string; recipe: (name: string, where?: Labels) => Recipe }>;

/** How a family, or one series of it, is shown as one number. */
export function numberOf({ name, type }: Family, labels?: Labels): { word: string; recipe: Recipe; unit: Unit } {
  const recipe = ways[type].recipe(name, labels);
  return { word: ways[type].word, recipe, unit: usualUnit(recipe) };
}

/** The families in the last of these samples. Where nothing is declared, as in a recording, the names tell the types. */
export function metricPagesOf(
  samples: readonly ClusterSample[],
  declared: Declarations,
  partly: readonly string[],
): MetricPages {
  const history = createHistory();
  const moment = samples.map((sample) => history.push(sample)).at(-1);
  const members = moment?.sample.members ?? [];
  const contexts = new Map(members.map((one) => [one.id, moment && metricContextAt(moment, one, familySeconds)]));
  const shapes = members.flatMap(({ metrics }) => metrics?.set.shape ?? []);
  return {
    families: familiesIn(shapes, declared),
    partly,
    read(recipe, memberId) {
      const context = contexts.get(memberId);
      return withLevel(context ? evaluate(recipe, context) : { unknown: { reason: 'down' } }, undefined);
    },
  };
}

function familiesIn(shapes: readonly Shape[], declared: Declarations): readonly Family[] {
  const found = new Map<string, { readonly type: Family['type']; readonly series: Map<string, Labels> }>();
  for (const shape of shapes) {
    for (const [seriesName, series] of shape.families) {
      // Of one histogram only the sum is read, which tells nothing by itself.
      if (seriesName.endsWith('_sum') && !shape.families.has(seriesName.replace(/_sum$/, '_count'))) continue;
      const { name, type } = familyOf(seriesName, shape, declared);
      const family = getOrCreate(found, name, () => ({ type, series: new Map() }));
      for (const { labels: all } of series) {
        const { le: _, quantile: __, ...labels } = all;
        if (Object.keys(labels).length > 0) family.series.set(JSON.stringify(labels), labels);
      }
    }
  }
  return [...found]
    .map(([name, { type, series }]) => ({ name, type, help: declared.get(name)?.help, series: [...series.values()] }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

function familyOf(seriesName: string, { families }: Shape, declared: Declarations): Pick<Family, 'name' | 'type'> {
  const base = seriesName.replace(/_(?:bucket|sum|count)$/, '');
  if (families.has(`${base}_bucket`)) return { name: base, type: 'histogram' };
  if (declared.get(base)?.type === 'summary') return { name: base, type: 'summary' };
  const type = declared.get(seriesName)?.type;
  const counts = type === undefined ? isNamedAsCounter(seriesName) : type === 'counter';
  return { name: seriesName, type: counts ? 'counter' : 'gauge' };
}

/** Some gauges of etcd end in `_total` too. */
const isNamedAsCounter = (name: string): boolean =>
  /_(?:total|failures)$/.test(name) &&
  !/_(?:keys|watcher|watch_stream|pending_events|inflights|in_progress|committed|applied)_total$/.test(name);
