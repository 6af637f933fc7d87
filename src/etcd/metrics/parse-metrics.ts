import { createShape, type MetricSet, type PageShape } from '../../model/sample/metric-set.ts';
import { maxTextLength } from '../../util/shorten.ts';
import { EtcdError } from '../transport/etcd-error.ts';
import { decodePageText, findSeries, parseSeriesValue, type SeriesLine } from './page-scanner.ts';
import { createPageTemplate, matchPageTemplate, type PageTemplate } from './page-template.ts';

/**
 * Parses the requested families of a page in the Prometheus text format. `previous` is the shape of the member's last
 * page, and is reused if the series are the same, so that samples share their keys.
 * etcd lists every gRPC method with every status code, and nearly all of these counters stay 0. Zero series are dropped
 * except for the first series of each code, and an absent counter counts as 0.
 * Throws an EtcdError if the page is not etcd's metrics page, has no values, or has a duplicate series.
 */
export function parseMetrics(page: Buffer, families: ReadonlySet<string>, previous?: PageShape | undefined): MetricSet {
  const set = (previous && parseWithTemplate(page, families, previous)) ?? parseNewPage(page, families, previous);
  if (set.values.every(Number.isNaN)) throw new EtcdError('parse', 'the etcd metrics page has no values');
  return set;
}

/** The template of each member's last page, by its shape. */
const templates = new WeakMap<PageShape, { readonly families: ReadonlySet<string>; readonly template: PageTemplate }>();

function parseWithTemplate(page: Buffer, families: ReadonlySet<string>, shape: PageShape): MetricSet | undefined {
  const last = templates.get(shape);
  const values = last && isSameSet(last.families, families) ? matchPageTemplate(page, last.template) : undefined;
  return values && { shape, values };
}

const isSameSet = (a: ReadonlySet<string>, b: ReadonlySet<string>): boolean =>
  a === b || (a.size === b.size && [...a].every((family) => b.has(family)));

function parseNewPage(page: Buffer, families: ReadonlySet<string>, previous: PageShape | undefined): MetricSet {
  rejectOtherPages(page);
  const { set, valueStarts } = readSeries(page, families, previous);
  // The history keeps old shapes alive, so the WeakMap would not free their templates.
  if (previous) templates.delete(previous);
  const template = createPageTemplate(page, set.values, valueStarts, sparseFamily);
  if (template) templates.set(set.shape, { families, template });
  return set;
}

function readSeries(page: Buffer, families: ReadonlySet<string>, previous: PageShape | undefined) {
  const keys: string[] = [];
  const values: number[] = [];
  const valueStarts: number[] = [];
  const seen = new Set<string>();
  const codes = new Set<string>();
  let truncatedFamily: string | undefined;
  for (const line of findSeries(page, families)) {
    if (line.isTruncated) {
      truncatedFamily = line.family;
      continue;
    }
    if (line.keyEnd - line.start > maxTextLength)
      throw new EtcdError('too-large', `the page has a series whose labels are longer than ${maxTextLength} bytes`);
    const key = decodePageText(page, line.start, line.keyEnd);
    if (line.family === sparseFamily) {
      const code = /grpc_code="([^"]*)"/.exec(key)?.[1] ?? '';
      if (codes.has(code) && isZero(page, line)) continue;
      codes.add(code);
    }
    if (seen.has(key)) throw new EtcdError('parse', `the page has a duplicate series: ${toExcerpt(key)}`);
    seen.add(key);
    keys.push(key);
    valueStarts.push(line.valueStart);
    values.push(requireValue(page, line));
    if (keys.length > maxSeries) throw new EtcdError('too-large', `the page has more than ${maxSeries} series`);
  }
  // A partial family would look like a counter reset, so it is dropped.
  const kept = truncatedFamily === undefined ? { keys, values } : dropFamily(keys, values, truncatedFamily);
  if (!kept.keys.some((key) => key.startsWith('etcd_'))) {
    throw new EtcdError('parse', 'the page has metrics, but none from etcd');
  }
  const set: MetricSet = { shape: internPageShape(kept.keys, previous), values: Float64Array.from(kept.values) };
  return { set, valueStarts };
}

/** After each restart, a member's page has about six shapes, most of which it has had before. The newest is first. */
const recentShapes: PageShape[] = [];
const maxRecent = { shapes: 100, keys: 2000 };

/** Returns an earlier shape with the same keys, so that samples share it. Throws an EtcdError for malformed labels. */
export function internPageShape(keys: readonly string[], previous?: PageShape | undefined): PageShape {
  const isSame = (shape: PageShape) =>
    shape.keys.length === keys.length && shape.keys.every((key, index) => key === keys[index]);
  const known = previous && isSame(previous) ? previous : recentShapes.find(isSame);
  if (known !== undefined) return known;
  try {
    const shape = createShape(keys);
    if (keys.length <= maxRecent.keys && recentShapes.unshift(shape) > maxRecent.shapes) recentShapes.pop();
    return shape;
  } catch (error) {
    throw new EtcdError('parse', `not a metrics line: ${(error as Error).message.slice(0, 120)}`, { cause: error });
  }
}

const maxSeries = 200_000;
const sparseFamily = 'grpc_server_handled_total';

function rejectOtherPages(page: Buffer): void {
  const start = decodePageText(page, 0, 200).trimStart();
  if (start === '') throw new EtcdError('parse', 'the response is empty, not a metrics page');
  if (start.startsWith('<'))
    throw new EtcdError('parse', 'not a metrics page (HTML, possibly from a proxy or login page)');
  if (/^\{\s*"[^"]*"\s*:/.test(start)) throw new EtcdError('parse', 'not a metrics page (JSON)');
}

function isZero(page: Buffer, { valueStart, end }: SeriesLine): boolean {
  return end - valueStart === 1 && page[valueStart] === 48;
}

function requireValue(page: Buffer, { valueStart, end, start }: SeriesLine): number {
  const value = parseSeriesValue(page, valueStart, end);
  if (value === undefined)
    throw new EtcdError('parse', `not a metrics line: ${toExcerpt(decodePageText(page, start, end))}`);
  return value;
}

function dropFamily(keys: readonly string[], values: readonly number[], family: string) {
  const kept = keys.flatMap((key, index) => (belongsTo(key, family) ? [] : [index]));
  return { keys: kept.map((index) => keys[index] ?? ''), values: kept.map((index) => values[index] ?? Number.NaN) };
}

function belongsTo(key: string, family: string): boolean {
  return key.startsWith(family) && /^(?:_bucket|_sum|_count)?(?:\{|$)/.test(key.slice(family.length));
}

function toExcerpt(text: string): string {
  return text.length > 80 ? `${text.slice(0, 80)}...` : text;
}
