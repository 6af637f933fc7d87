import { isIP, isIPv6 } from 'node:net';
import { createShape } from '../../model/sample/metric-set.ts';
import { type ReaderRow, type ReaderSource, rankReaders } from '../../model/view/readers.ts';
import { errorMessage } from '../../text/errors.ts';
import { dropOldestEntries, toList } from '../../util/collections.ts';
import { formatDuration } from '../../util/format.ts';
import { getNested } from '../../util/json.ts';
import { shorten } from '../../util/shorten.ts';
import { decodePageText, findSeries, parseSeriesValue } from '../metrics/page-scanner.ts';
import type { KubernetesAccess } from '../transport/connection.ts';
import { type ApiServer, createApiServer } from './api-server.ts';

/** The counters of one API server. */
type ReadCounters = { readonly startSeconds: number; readonly rows: ReadonlyMap<string, ReaderRow> };

type TimedCounters = ReadCounters & { readonly mono: number };

const startFamily = 'process_start_time_seconds';
const families = new Set([startFamily, 'apiserver_response_sizes', 'apiserver_request_duration_seconds']);
const fields: Readonly<Record<string, 'count' | 'bytes' | 'seconds'>> = {
  apiserver_response_sizes_count: 'count',
  apiserver_response_sizes_sum: 'bytes',
  apiserver_request_duration_seconds_sum: 'seconds',
};
const maxServers = 9;
const timeoutMs = { probe: 2000, page: 10_000 };

/** Returns a function that scrapes the API servers, and lists their reads since its first call and in total. */
export function createApiReadCounter(access: KubernetesAccess, signal: AbortSignal) {
  const api = createApiServer(access, timeoutMs.page, signal);
  const seen = new Map<string, { readonly first: TimedCounters; readonly last: TimedCounters }>();
  let origins: readonly string[] | undefined;

  async function scrape(origin: string | undefined): Promise<void> {
    const page = await api.getPage({ path: '/metrics', permission: 'get /metrics', origin });
    const last = { ...parseReadCounters(page), mono: performance.now() };
    // A load balancer can lead to another process each time.
    const id = `${origin} ${last.startSeconds}`;
    seen.set(id, { first: seen.get(id)?.first ?? last, last });
    dropOldestEntries(seen, maxServers);
  }

  async function scrapeEachServer(): Promise<void> {
    origins ??= await listReachableServers(createApiServer(access, timeoutMs.probe, signal));
    const results = await Promise.allSettled(origins.map(scrape));
    if (results.every(({ status }) => status === 'rejected')) {
      origins = [];
      await scrape(undefined);
    }
  }

  return async (): Promise<readonly ReaderSource[]> => {
    try {
      await scrapeEachServer();
    } catch (error) {
      return [{ id: 'api-server', label: 'API server', rows: [], note: errorMessage(error) }];
    }
    const all = [...seen.values()];
    const compared = all.filter(({ first, last }) => first !== last);
    const name = (count: number) => (count === 1 ? '1 API server' : `${count} API servers`);
    const seconds = Math.max(0, ...compared.map(({ first, last }) => last.mono - first.mono)) / 1000;
    const rows = sumRows(compared.flatMap(({ first, last }) => subtractRows(last, first)));
    const recent: ReaderSource =
      compared.length === 0
        ? { id: 'api-server', label: 'API server', rows, note: 'waiting for a second scrape' }
        : {
            id: 'api-server',
            label: `${name(compared.length)}, last ${formatDuration(Math.round(seconds))}`,
            rows,
            note: rows.length === 0 ? 'no reads' : undefined,
          };
    const total = sumRows(all.flatMap(({ last }) => [...last.rows.values()]));
    return [recent, { id: 'api-server-total', label: `${name(all.length)}, since start`, rows: total }];
  };
}

/**
 * A client keeps its connection to one API server, so each has to be scraped. Returns nothing if the kubeconfig's
 * address is the only way, as from a laptop.
 */
async function listReachableServers(api: ApiServer): Promise<readonly string[]> {
  const path = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes';
  const slice = await api.getJson({ path, permission: 'get endpointslices' }).catch(() => undefined);
  const [port] = toList(getNested(slice, 'ports')).map((entry) => Number(getNested(entry, 'port')));
  const addresses = toList(getNested(slice, 'endpoints')).map((entry) =>
    String(toList(getNested(entry, 'addresses'))[0]),
  );
  const origins = addresses
    .filter((address) => isIP(address) !== 0)
    .slice(0, maxServers)
    .map((address) => `https://${isIPv6(address) ? `[${address}]` : address}:${port}`);
  if (origins.length < 2) return [];
  const probes = await Promise.allSettled(
    origins.map((origin) => api.getJson({ path: '/version', permission: 'get /version', origin })),
  );
  return origins.filter((_, index) => probes[index]?.status === 'fulfilled');
}

/** Sums the lists and gets of each resource. A watch is counted only when it ends, so it is left out. */
export function parseReadCounters(page: Buffer): ReadCounters {
  const rows = new Map<string, ReaderRow>();
  let startSeconds = 0;
  for (const { family, start, nameEnd, keyEnd, valueStart, end, isTruncated } of findSeries(page, families)) {
    const name = decodePageText(page, start, nameEnd);
    const field = fields[name];
    if (isTruncated || (field === undefined && family !== startFamily)) continue;
    const value = parseSeriesValue(page, valueStart, end) || 0;
    if (field === undefined) {
      startSeconds = value;
      continue;
    }
    const key = decodePageText(page, start, keyEnd);
    if (!/verb="(?:LIST|GET)"/.test(key)) continue;
    const { resource, subresource } = createShape([key]).families.get(name)?.[0]?.labels ?? {};
    // Logs and proxied requests do not come from storage.
    if (!resource || subresource) continue;
    const row = rows.get(resource) ?? { resource: shorten(resource), count: 0, bytes: 0, seconds: 0 };
    rows.set(resource, { ...row, [field]: row[field] + value });
  }
  return { startSeconds, rows };
}

const subtractRows = (last: ReadCounters, first: ReadCounters): ReaderRow[] =>
  [...last.rows].map(([resource, row]) => addRows(row, first.rows.get(resource), -1));

function sumRows(rows: readonly ReaderRow[]): ReaderRow[] {
  const sums = new Map<string, ReaderRow>();
  for (const row of rows) if (row.count > 0) sums.set(row.resource, addRows(row, sums.get(row.resource), 1));
  return rankReaders([...sums.values()]);
}

const addRows = (row: ReaderRow, other: ReaderRow | undefined, sign: 1 | -1): ReaderRow => ({
  resource: row.resource,
  count: row.count + sign * (other?.count ?? 0),
  bytes: row.bytes + sign * (other?.bytes ?? 0),
  seconds: row.seconds + sign * (other?.seconds ?? 0),
});
