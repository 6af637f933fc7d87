import type { Unit } from '../../util/format.ts';
import type { Reading } from '../core/reading.ts';
import { createHistory } from '../history/history.ts';
import type { Labels, PageShape } from '../sample/metric-set.ts';
import type { ClusterSample } from '../sample/sample.ts';
import { inferUnit } from './custom-metrics.ts';
import { evaluateQuery } from './evaluate-query.ts';
import { createMetricContext } from './evaluation.ts';
import { gauge, type MetricQuery, quantile, rate, ratio } from './query.ts';
import { withLevel } from './read-metric.ts';

/** The TYPE and HELP lines of a metrics page, by family name. */
export type FamilyDeclarations = ReadonlyMap<string, { readonly type?: string; readonly help?: string }>;

/** All families on the members' metrics pages, for browsing. */
export type MetricPages = {
  /** Sorted by name. */
  readonly families: readonly MetricFamily[];
  /** The members for which only the families that etcdoc normally collects are available. */
  readonly partialMemberIds: readonly string[];
  /** Evaluates a query for one member over the last `familyWindowSeconds`. */
  readonly read: (query: MetricQuery, memberId: string) => Reading;
};

export type MetricFamily = {
  readonly name: string;
  readonly type: keyof typeof queriesByType;
  readonly help: string | undefined;
  /** The distinct label sets across all members. Empty for a family without labels. */
  readonly series: readonly Labels[];
};

export const familyWindowSeconds = 30;

const queriesByType = {
  gauge: { label: 'now', query: gauge },
  counter: { label: 'rate', query: (name, where) => rate(name, where) },
  histogram: { label: 'p99', query: (name, where) => quantile(0.99, name, undefined, where) },
  summary: { label: 'mean', query: (name, where) => ratio(rate(`${name}_sum`, where), rate(`${name}_count`, where)) },
} as const satisfies Record<string, { label: string; query: (name: string, where?: Labels) => MetricQuery }>;

type FamilyQuery = { readonly label: string; readonly query: MetricQuery; readonly unit: Unit };

/** Returns the query that reduces a family, or one of its series, to a single value. */
export function getFamilyQuery({ name, type }: MetricFamily, labels?: Labels): FamilyQuery {
  const query = queriesByType[type].query(name, labels);
  return { label: queriesByType[type].label, query, unit: inferUnit(query) };
}

/** Lists the families in the last sample. Without declarations, as in a recording, types are inferred from names. */
export function buildMetricPages(
  samples: readonly ClusterSample[],
  declared: FamilyDeclarations,
  partialMemberIds: readonly string[],
): MetricPages {
  const history = createHistory();
  const moment = samples.map((sample) => history.push(sample)).at(-1);
  const members = moment?.sample.members ?? [];
  const contexts = new Map(
    members.map((member) => [member.id, moment && createMetricContext(moment, member, familyWindowSeconds)]),
  );
  const shapes = members.flatMap(({ metrics }) => metrics?.set.shape ?? []);
  return {
    families: listFamilies(shapes, declared),
    partialMemberIds,
    read(query, memberId) {
      const context = contexts.get(memberId);
      return withLevel(context ? evaluateQuery(query, context) : { unknown: { reason: 'down' } }, undefined);
    },
  };
}

function listFamilies(shapes: readonly PageShape[], declared: FamilyDeclarations): readonly MetricFamily[] {
  const byName = new Map<string, { readonly type: MetricFamily['type']; readonly series: Map<string, Labels> }>();
  for (const shape of shapes) {
    for (const [seriesName, series] of shape.families) {
      // Only the sum of some histograms is collected, and it is meaningless by itself.
      if (seriesName.endsWith('_sum') && !shape.families.has(seriesName.replace(/_sum$/, '_count'))) continue;
      const { name, type } = identifyFamily(seriesName, shape, declared);
      const family = byName.getOrInsertComputed(name, () => ({ type, series: new Map() }));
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
  { families }: PageShape,
  declared: FamilyDeclarations,
): Pick<MetricFamily, 'name' | 'type'> {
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
