import { type Family, type MetricPages, numberOf } from '../../model/metrics/families.ts';
import type { Recipe } from '../../model/metrics/recipe.ts';
import type { Labels } from '../../model/sample/metric-set.ts';
import type { MetricsOverlay, UiState } from '../state.ts';

/** What can be chosen on the page of all metrics: a family, or a series of an open one. */
export type FamilyRow = { readonly key: string; readonly family: Family; readonly labels?: Labels | undefined };

/** The words by which that page is filtered: those being typed, else those that were. */
export const familyFilter = ({ prompt, filter }: MetricsOverlay): string => prompt?.text.trim() ?? filter ?? '';

/** The rows of that page, and which of them is chosen. A family is listed when its name or its help has each word of the filter. */
export function familyRows(
  pages: MetricPages | undefined,
  { overlay }: UiState,
): { readonly rows: readonly FamilyRow[]; readonly cursor: number } {
  if (pages === undefined || overlay.kind !== 'metrics') return { rows: [], cursor: 0 };
  const words = familyFilter(overlay).toLowerCase().split(/\s+/);
  const rows = pages.families
    .filter(({ name, help = '' }) => words.every((word) => `${name} ${help}`.toLowerCase().includes(word)))
    .flatMap((family): FamilyRow[] => [
      { key: family.name, family },
      ...(overlay.opened?.includes(family.name) ? family.series : []).map((labels) => ({
        key: `${family.name} ${labelsText(labels)}`,
        family,
        labels,
      })),
    ]);
  const cursor = rows.findIndex(({ key }) => key === overlay.chosen);
  return { rows, cursor: Math.max(0, cursor) };
}

export const labelsText = (labels: Labels): string =>
  Object.entries(labels)
    .map(([label, value]) => `${label}=${value}`)
    .join(' ');

/** The lines of the config file that make a row a metric: a column, a chart, and a name for limits. */
export function familyConfig({ family, labels }: FamilyRow): readonly string[] {
  const short = family.name.replace(/^etcd_/, '');
  return ['metrics:', `  ${short.replaceAll(':', '_').slice(-64)}: ${recipeYaml(numberOf(family, labels).recipe)}`];
}

function recipeYaml(recipe: Recipe): string {
  if (recipe.kind === 'ratio') return `{ ratio: [${recipeYaml(recipe.over)}, ${recipeYaml(recipe.under)}] }`;
  if (!('where' in recipe)) return '{}';
  const what = recipe.kind === 'quantile' ? `percentile: ${recipe.q * 100}, of` : recipe.kind;
  const labels = Object.entries(recipe.where ?? {}).map(([label, value]) => `${label}: ${JSON.stringify(value)}`);
  return `{ ${what}: ${recipe.family}${labels.length === 0 ? '' : `, where: { ${labels.join(', ')} }`} }`;
}
