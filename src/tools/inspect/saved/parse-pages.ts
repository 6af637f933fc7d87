import { parseMetrics } from '../../../etcd/metrics/parse-metrics.ts';
import { serverFamilyPattern } from '../../../logs/parse/line-kinds.ts';
import { collectedFamilies } from '../../../model/metrics/registry.ts';
import { listSeries, type MetricSet } from '../../../model/sample/metric-set.ts';
import { sumSeries } from '../../../model/sample/series-index.ts';
import { errorMessage } from '../../../text/errors.ts';
import { maxTextLength } from '../../../util/shorten.ts';
import type { SavedRecord } from './records.ts';

/** The value of each series key. */
type Page = Map<string, string>;

export const seriesLinePattern = /^([a-z]\w*(?:\{.*\})?) +([-+]?(?:[\d.]+(?:e[-+]?\d+)?|Inf)|NaN)(?: \d+)?$/;

/** Finds etcd's metrics pages among other lines. The last line is '' if the file ends with a newline. */
export function parseSavedPages(lines: readonly string[]): readonly SavedRecord[] {
  const last = lines.at(-1) ?? '';
  // Pasted text often lacks the last newline. A page ends with promhttp, and some values are evidently whole.
  const isCut = /^(?:[a-z]+_|# (?:HELP|TYPE))/.test(last) && !/^promhttp_|(?:e[-+]\d\d|_leader [01])$/.test(last);
  const pages = [...splitPages(isCut ? lines.slice(0, -1) : lines)].flatMap(([instance, list]) =>
    list.filter(hasServerSeries).map((page) => ({ page, instance })),
  );
  const records = pages.slice(0, maxPages).flatMap(({ page, instance }) => parsePage(page, instance));
  if (pages.length > maxPages) records.push({ kind: 'gap', reason: `it has more than ${maxPages} metrics pages` });
  return isCut && records.length > 0 ? [...records, { kind: 'gap', reason: 'the metrics page is truncated' }] : records;
}

const maxPages = 200;

const hasServerSeries = (page: Page): boolean => [...page.keys()].some((key) => key.search(serverFamilyPattern) === 0);

/** A repeated series starts the next page. An export from Prometheus has an `instance` label instead. */
function splitPages(lines: readonly string[]): ReadonlyMap<string, readonly Page[]> {
  const byInstance = new Map<string, Page[]>();
  for (const line of lines) {
    const [, key, value = ''] = seriesLinePattern.exec(line) ?? [];
    if (key === undefined || key.length > maxTextLength) continue;
    const pages = byInstance.getOrInsertComputed(/[{, ]instance="([^"]*)"/.exec(key)?.[1] ?? '', () => []);
    if (pages.at(-1)?.has(key) !== false) pages.push(new Map());
    pages.at(-1)?.set(key, value);
  }
  return byInstance;
}

/** A page without these is an excerpt, which cannot show that its member is healthy. */
const requiredFamilies = [
  'etcd_server_has_leader',
  'etcd_server_quota_backend_bytes',
  'etcd_mvcc_db_total_size_in_bytes',
  'etcd_disk_wal_fsync_duration_seconds_bucket',
];

function parsePage(page: Page, endpoint: string): readonly SavedRecord[] {
  const series = [...page].map(([key, value]) => `${key} ${value}\n`);
  try {
    const set = parseMetrics(Buffer.from(series.join('')), collectedFamilies);
    const label = listSeries(set, 'etcd_server_id')[0]?.labels.server_id ?? '';
    const id = /^[0-9a-f]{1,16}$/.test(label) ? label : undefined;
    if (id === undefined && isIdleLibrary(set)) return [];
    const missing = requiredFamilies.find((family) => sumSeries(set, family) === undefined);
    const record: SavedRecord = { kind: 'page', id, endpoint, set };
    return missing ? [record, { kind: 'gap', reason: `the metrics page is incomplete (no ${missing})` }] : [record];
  } catch (error) {
    return [{ kind: 'gap', reason: `the metrics page is incomplete or damaged (${errorMessage(error)})` }];
  }
}

/** Programs that only link the server, such as the gRPC proxy, expose its metrics as zeros. */
const isIdleLibrary = (set: MetricSet): boolean => sumSeries(set, 'etcd_mvcc_db_total_size_in_bytes') === 0;
