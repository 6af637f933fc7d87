import { type MetricSet, type Shape, shapeOf } from '../../model/sample/metric-set.ts';
import { longestText } from '../../text/shorten.ts';
import { EtcdError } from '../wire/etcd-error.ts';
import { findSeries, type SeriesLine, textBetween } from './find-series.ts';
import { createTemplate, type PageTemplate, readValues } from './page-template.ts';
import { parseValue } from './parse-value.ts';

/**
 * The wanted families of a page in the Prometheus text format. `previous` is the shape of the member's last page. It is used again when
 * the page has the same series, so that the samples share the keys.
 *
 * etcd lists every gRPC method with every status code, and nearly all of these counters are always 0. Of those only the first series of
 * each code is kept: a counter that is absent counts as 0.
 *
 * Throws an EtcdError when this is no metrics page of etcd, when it has no number, and when it has one series twice.
 */
export function parseMetrics(page: Buffer, wanted: ReadonlySet<string>, previous?: Shape | undefined): MetricSet {
  const set = (previous && readSamePage(page, wanted, previous)) ?? readNewPage(page, wanted, previous);
  if (set.values.every(Number.isNaN)) throw new EtcdError('parse', 'the etcd metrics page has no values');
  return set;
}

/** The template of each member's last page, by its shape. */
const templates = new WeakMap<Shape, { readonly wanted: ReadonlySet<string>; readonly template: PageTemplate }>();

function readSamePage(page: Buffer, wanted: ReadonlySet<string>, shape: Shape): MetricSet | undefined {
  const last = templates.get(shape);
  const values = last && isSameSet(last.wanted, wanted) ? readValues(page, last.template) : undefined;
  return values && { shape, values };
}

const isSameSet = (a: ReadonlySet<string>, b: ReadonlySet<string>): boolean =>
  a === b || (a.size === b.size && [...a].every((family) => b.has(family)));

function readNewPage(page: Buffer, wanted: ReadonlySet<string>, previous: Shape | undefined): MetricSet {
  rejectOtherPages(page);
  const { set, valueStarts } = readSeries(page, wanted, previous);
  // The history keeps old shapes alive.
  if (previous) templates.delete(previous);
  const template = createTemplate(page, valueStarts, sparseFamily);
  if (template) templates.set(set.shape, { wanted, template });
  return set;
}

function readSeries(page: Buffer, wanted: ReadonlySet<string>, previous: Shape | undefined) {
  const keys: string[] = [];
  const values: number[] = [];
  const valueStarts: number[] = [];
  const seen = new Set<string>();
  const codes = new Set<string>();
  let cutFamily: string | undefined;
  for (const line of findSeries(page, wanted)) {
    if (line.cut) {
      cutFamily = line.family;
      continue;
    }
    if (line.keyEnd - line.start > longestText)
      throw new EtcdError('too-large', `the page has a series whose labels are longer than ${longestText} bytes`);
    const key = textBetween(page, line.start, line.keyEnd);
    if (isSparse(line)) {
      const code = codeOf(key);
      if (codes.has(code) && isZero(page, line)) continue;
      codes.add(code);
    }
    if (seen.has(key)) throw new EtcdError('parse', `the page has a duplicate series: ${shorten(key)}`);
    seen.add(key);
    keys.push(key);
    valueStarts.push(line.valueStart);
    values.push(valueIn(page, line));
    if (keys.length > maxSeries) throw new EtcdError('too-large', `the page has more than ${maxSeries} series`);
  }
  // Half of a family would look like counters that went down, so the family is left out.
  const whole = cutFamily === undefined ? undefined : withoutFamily(keys, values, cutFamily);
  const kept = whole ?? { keys, values };
  if (!kept.keys.some((key) => key.startsWith('etcd_'))) {
    throw new EtcdError('parse', 'the page has metrics, but none from etcd');
  }
  const set: MetricSet = { shape: shapeOfPage(kept.keys, previous), values: Float64Array.from(kept.values) };
  return { set, valueStarts };
}

/** The shape of these keys. When `before` has the same keys it is returned, so that the samples share it. Throws an EtcdError for malformed labels. */
export function shapeOfPage(keys: readonly string[], before?: Shape | undefined): Shape {
  const same = before?.keys.length === keys.length && before.keys.every((key, index) => key === keys[index]);
  if (before !== undefined && same) return before;
  try {
    return shapeOf(keys);
  } catch (error) {
    throw new EtcdError('parse', `not a metrics line: ${(error as Error).message.slice(0, 120)}`, { cause: error });
  }
}

const maxSeries = 200_000;
const sparseFamily = 'grpc_server_handled_total';

function rejectOtherPages(page: Buffer): void {
  const start = textBetween(page, 0, 200).trimStart();
  if (start === '') throw new EtcdError('parse', 'the response is empty, not a metrics page');
  if (start.startsWith('<'))
    throw new EtcdError('parse', 'not a metrics page (HTML, possibly from a proxy or login page)');
  if (/^\{\s*"[^"]*"\s*:/.test(start)) throw new EtcdError('parse', 'not a metrics page (JSON)');
}

/** Whether the line is of the family that has many series, nearly all of them 0. */
function isSparse(line: SeriesLine): boolean {
  return line.family === sparseFamily;
}

function isZero(page: Buffer, { valueStart, end }: SeriesLine): boolean {
  return end - valueStart === 1 && page[valueStart] === 48;
}

function codeOf(key: string): string {
  return /grpc_code="([^"]*)"/.exec(key)?.[1] ?? '';
}

function valueIn(page: Buffer, { valueStart, end, start }: SeriesLine): number {
  const value = parseValue(page, valueStart, end);
  if (value === undefined)
    throw new EtcdError('parse', `not a metrics line: ${shorten(textBetween(page, start, end))}`);
  return value;
}

function withoutFamily(keys: readonly string[], values: readonly number[], family: string) {
  const kept = keys.flatMap((key, index) => (belongsTo(key, family) ? [] : [index]));
  return { keys: kept.map((index) => keys[index] ?? ''), values: kept.map((index) => values[index] ?? Number.NaN) };
}

function belongsTo(key: string, family: string): boolean {
  return key.startsWith(family) && /^(?:_bucket|_sum|_count)?(?:\{|$)/.test(key.slice(family.length));
}

function shorten(text: string): string {
  return text.length > 80 ? `${text.slice(0, 80)}...` : text;
}
