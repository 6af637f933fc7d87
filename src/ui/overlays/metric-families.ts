import { getFamilyQuery, type MetricFamily, type MetricPages } from '../../model/metrics/families.ts';
import type { MetricQuery } from '../../model/metrics/query.ts';
import type { Labels } from '../../model/sample/metric-set.ts';
import type { ListState } from '../state.ts';
import type { ListRow } from '../widgets/list.ts';

/** A row of the metrics browser: a family, or one series of an expanded family. */
export type FamilyRow = ListRow & { readonly family: MetricFamily; readonly labels?: Labels | undefined };

/** A family is listed if its name or help contains every word of the filter. */
export function listFamilyRows(pages: MetricPages, { filter, expanded }: ListState): readonly FamilyRow[] {
  const words = filter.toLowerCase().split(/\s+/);
  return pages.families
    .filter(({ name, help = '' }) => words.every((word) => `${name} ${help}`.toLowerCase().includes(word)))
    .flatMap((family): FamilyRow[] => [
      { key: family.name, family },
      ...(expanded.includes(family.name) ? family.series : []).map((labels) => ({
        key: `${family.name} ${formatSeriesLabels(labels)}`,
        parentKey: family.name,
        family,
        labels,
      })),
    ]);
}

export const formatSeriesLabels = (labels: Labels): string =>
  Object.entries(labels)
    .map(([label, value]) => `${label}=${value}`)
    .join(' ');

/** Returns the config lines that define the row as a custom metric, for use in columns, charts and thresholds. */
export function formatFamilyConfig({ family, labels }: FamilyRow): readonly string[] {
  const unprefixed = family.name.replace(/^etcd_/, '');
  const name = unprefixed.replaceAll(':', '_').slice(-64);
  return ['metrics:', `  ${name}: ${formatQuery(getFamilyQuery(family, labels).query)}`];
}

function formatQuery(query: MetricQuery): string {
  if (query.kind === 'ratio') return `{ ratio: [${formatQuery(query.numerator)}, ${formatQuery(query.denominator)}] }`;
  if (!('where' in query)) return '{}';
  const key = query.kind === 'quantile' ? `percentile: ${query.q * 100}, of` : query.kind;
  const labels = Object.entries(query.where ?? {}).map(([label, value]) => `${label}: ${JSON.stringify(value)}`);
  return `{ ${key}: ${query.family}${labels.length === 0 ? '' : `, where: { ${labels.join(', ')} }`} }`;
}
