import { memoizeRecent } from '../../util/collections.ts';

/** The series keys (`name{a="b"}`) of a metrics page, in order. They rarely change, so samples share one shape. */
export type PageShape = {
  readonly keys: readonly string[];
  readonly families: ReadonlyMap<string, readonly SeriesKey[]>;
};

export type SeriesKey = { readonly index: number; readonly labels: Labels };

export type Labels = Readonly<Record<string, string>>;

/** Larger values are invalid, because etcd's counters have 64 bits. */
export const maxMetricValue = 1e30;

/** The values of a metrics page, one per key of its shape. NaN stands for any non-finite value. */
export type MetricSet = { readonly shape: PageShape; readonly values: Float64Array };

/** Throws on a key that is not `name` or `name{label="value",...}`. */
export function createShape(keys: readonly string[]): PageShape {
  const families = new Map<string, SeriesKey[]>();
  const series = keys.map((key) => parseSharedKey(key));
  series.forEach(({ name, labels }, index) => {
    families.getOrInsert(name, []).push({ index, labels });
  });
  return { keys: series.map(({ key }) => key), families };
}

/** Each restart adds several shapes to the history. They have mostly the same keys, and so do all members. */
const parseSharedKey = memoizeRecent((key: string) => ({ key, ...parseSeriesKey(key) }), 2000);

/** Omits series whose value is NaN. */
export function listSeries(set: MetricSet, name: string): { labels: Labels; value: number }[] {
  const series: { labels: Labels; value: number }[] = [];
  for (const { index, labels } of set.shape.families.get(name) ?? []) {
    const value = set.values[index];
    if (value !== undefined && !Number.isNaN(value)) series.push({ labels, value });
  }
  return series;
}

/** Requires each label to have a value, one of several, or none of several. An absent label counts as ''. */
export type LabelFilter = Readonly<Record<string, string | readonly string[] | { readonly not: readonly string[] }>>;

export function hasLabels(labels: Labels, where: LabelFilter | undefined): boolean {
  if (!where) return true;
  for (const label in where) if (!matches(labels[label] ?? '', where[label] ?? '')) return false;
  return true;
}

export const findPageMemberId = (set: MetricSet): string | undefined =>
  listSeries(set, 'etcd_server_id')[0]?.labels.server_id;

function matches(value: string, matcher: LabelFilter[string]): boolean {
  if (typeof matcher === 'string') return value === matcher;
  return 'not' in matcher ? !matcher.not.includes(value) : matcher.includes(value);
}

function parseSeriesKey(key: string): { name: string; labels: Labels } {
  const brace = key.indexOf('{');
  if (brace < 0) return { name: key, labels: {} };
  if (!key.endsWith('}')) throw new TypeError(`series key without closing brace: ${key}`);
  const labels: Record<string, string> = {};
  const label = /\s*([A-Za-z_][A-Za-z0-9_]*)\s*=\s*"((?:[^"\\]|\\.)*)"\s*(,|$)/gy;
  const body = key.slice(brace + 1, -1);
  let offset = 0;
  while (offset < body.length) {
    const match = label.exec(body);
    if (!match?.[1]) throw new TypeError(`series key with malformed labels: ${key}`);
    labels[match[1]] = unescapeLabel(match[2] ?? '');
    offset = label.lastIndex;
  }
  return { name: key.slice(0, brace), labels };
}

function unescapeLabel(text: string): string {
  return text.replace(/\\(.)/g, (_, escaped: string) => (escaped === 'n' ? '\n' : escaped));
}
