import { getOrCreate } from '../basics/get-or-create.ts';

/** The series of a metrics page in its order, as exposition keys: `name{a="b"}`. They stay the same for hours, so the samples of a member share them. */
export type Shape = {
  readonly keys: readonly string[];
  readonly families: ReadonlyMap<string, readonly SeriesKey[]>;
};

export type SeriesKey = {
  readonly index: number;
  readonly labels: Labels;
};

export type Labels = Readonly<Record<string, string>>;

/** Larger numbers are not valid: etcd counts in 64 bits. */
export const largestValue = 1e30;

/** The numbers of a metrics page, one per key of its shape; NaN where the page had no finite number. */
export type MetricSet = {
  readonly shape: Shape;
  readonly values: Float64Array;
};

/** The shape of a list of exposition keys. Throws on a key that is not `name` or `name{label="value",...}`. */
export function shapeOf(keys: readonly string[]): Shape {
  const families = new Map<string, SeriesKey[]>();
  keys.forEach((key, index) => {
    const { name, labels } = parseSeriesKey(key);
    getOrCreate(families, name, () => []).push({ index, labels });
  });
  return { keys, families };
}

/** Every series of `name` with its value; NaN values are left out. */
export function seriesOf(set: MetricSet, name: string): { labels: Labels; value: number }[] {
  const found: { labels: Labels; value: number }[] = [];
  for (const { index, labels } of set.shape.families.get(name) ?? []) {
    const value = set.values[index];
    if (value !== undefined && !Number.isNaN(value)) found.push({ labels, value });
  }
  return found;
}

/** What the labels of a series must be: a value, one of several, or none of several. A label that is absent counts as ''. */
export type Where = Readonly<Record<string, string | readonly string[] | { readonly not: readonly string[] }>>;

/** Whether the labels of a series are those asked for. */
export function hasLabels(labels: Labels, where: Where | undefined): boolean {
  if (!where) return true;
  for (const label in where) if (!matches(labels[label] ?? '', where[label] ?? '')) return false;
  return true;
}

function matches(value: string, wanted: Where[string]): boolean {
  if (typeof wanted === 'string') return value === wanted;
  return 'not' in wanted ? !wanted.not.includes(value) : wanted.includes(value);
}

function parseSeriesKey(key: string): { name: string; labels: Labels } {
  const brace = key.indexOf('{');
  if (brace < 0) return { name: key, labels: {} };
  if (!key.endsWith('}')) throw new TypeError(`series key without closing brace: ${key}`);
  const labels: Record<string, string> = {};
  const label = /\s*([A-Za-z_][A-Za-z0-9_]*)\s*=\s*"((?:[^"\\]|\\.)*)"\s*(,|$)/gy;
  const body = key.slice(brace + 1, -1);
  let read = 0;
  while (read < body.length) {
    const match = label.exec(body);
    if (!match?.[1]) throw new TypeError(`series key with malformed labels: ${key}`);
    labels[match[1]] = unescapeLabel(match[2] ?? '');
    read = label.lastIndex;
  }
  return { name: key.slice(0, brace), labels };
}

function unescapeLabel(text: string): string {
  return text.replace(/\\(.)/g, (_, escaped: string) => (escaped === 'n' ? '\n' : escaped));
}
