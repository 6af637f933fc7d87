import { parseKeyScope } from '../etcd/files/keys.ts';
import type { LineCounts } from '../model/sample/log-sample.ts';
import type { ReaderRow } from '../model/view/readers.ts';
import { dropLightestEntries, incrementCount } from '../util/collections.ts';
import { parseDuration } from '../util/duration.ts';
import { formatBytes, formatInteger } from '../util/format.ts';
import { shorten } from '../util/shorten.ts';
import type { LineStats } from './line-stats.ts';
import type { LogLine } from './parse/log-entry.ts';
import type { LogKind } from './patterns/log-pattern.ts';

/** A slow request from etcd's server log. */
export type LoggedRequest = {
  readonly at?: number | undefined;
  /** Only the "request stats" lines of 3.5 and later have the client address. */
  readonly from?: { readonly address: string; readonly port: number } | undefined;
  /** For example, `Range`, `Txn` or `Put`. */
  readonly method: string;
  /** The first key of the request, if any, and its resource. */
  readonly key?: string | undefined;
  readonly resource?: string | undefined;
  readonly seconds: number;
  /** The number of keys and bytes in the response. */
  readonly count: number;
  readonly bytes: number;
};

/** The slow requests of one client or resource. */
export type SlowRequests = {
  readonly count: number;
  readonly longestSeconds: number;
  /** The first key of the slowest request, and the number of keys that it returned. */
  readonly longest?: { readonly key: string; readonly keys: number } | undefined;
  /** The total size of the responses. */
  readonly bytes: number;
  readonly last: number | undefined;
  /** The most frequent kind of request. */
  readonly mostly: string;
};

type Group = { -readonly [Name in keyof Omit<SlowRequests, 'mostly'>]: SlowRequests[Name] } & {
  readonly kinds: Map<string, number>;
};

/** etcd's own threshold for a slow request. */
const slowSeconds = 0.3;
/** Clients and keys are untrusted input, so the number of groups is capped. Each of 5,000 nodes can be a client. */
const maxGroups = 10_000;
const maxKindsPerGroup = 1000;
const overflowGroup = '(others)';

/** Keeps nothing of the request body but its first key. */
export function parseSlowRequest(line: LogLine): LoggedRequest | undefined {
  if (line.message !== 'request stats') return parseSlowApply(line);
  const request = parseRequestStats(line);
  // At debug level, etcd logs every request.
  return line.level === 'debug' && request.seconds < slowSeconds ? undefined : request;
}

/** The size of the response to a slow request, if it is 1 MB or more. This is much cheaper than parsing the request. */
export function readLargeResponse({ fields, message }: LogLine): number | undefined {
  const size =
    fields['response size'] ?? /range_response_count:\d+ size:(\d{7,15})/.exec(fields.response ?? message)?.[1];
  return size !== undefined && size.length >= 7 ? Number(size) || undefined : undefined;
}

/** Returns undefined if large responses are too rare to explain the slow requests. */
function findLargeResponses({ count, large, example }: LineStats): LineStats['large'] {
  return large && (large.count >= count / 2 || readLargeResponse(example) !== undefined) ? large : undefined;
}

/** Names the largest response. `brief` has its resource, but no key. */
export function describeLargeResponses(
  stats: LineStats,
): { readonly text: string; readonly brief: string } | undefined {
  const large = findLargeResponses(stats);
  if (large === undefined) return undefined;
  const { resource = 'no key', key, count: keys = 0 } = parseSlowRequest(large.line) ?? {};
  const share = large.count === stats.count ? 'large responses' : `${formatInteger(large.count)} with large responses`;
  const range = keys > 1 ? `${formatInteger(keys)} keys from ${key}` : key;
  const size = `up to ${formatBytes(large.bytes)} for ${resource}`;
  return { text: `${share}, ${size}${key === undefined ? '' : ` (${range})`}`, brief: `large responses, ${size}` };
}

export function toLineCounts({ countedBy }: Pick<LogKind, 'countedBy'>, stats: LineStats): LineCounts {
  const { count, recentCount, lastStallAt } = stats;
  return { count, recentCount, lastStallAt, countedBy, largeCount: findLargeResponses(stats)?.count };
}

/** Since 3.5, etcd logs the total time for serving a request. */
function parseRequestStats({ at, fields }: LogLine): LoggedRequest {
  const [, address = '', port = ''] = /^\[?(.*?)\]?:(\d+)$/.exec(fields.remote ?? '') ?? [];
  return {
    at,
    from: address === '' ? undefined : { address, port: Number(port) },
    method: /[^/]*$/.exec(fields['response type'] ?? '')?.[0] ?? '',
    ...extractKey(fields['request content'] ?? ''),
    seconds: toSeconds(fields['time spent']),
    // etcd logs -1 for calls that it does not measure.
    count: Math.max(0, Number(fields['response count']) || 0),
    bytes: Math.max(0, Number(fields['response size']) || 0),
  };
}

/** Parses a slow apply in the zap or the legacy format. */
function parseSlowApply({ at, message, fields }: LogLine): LoggedRequest | undefined {
  const legacy = /request \\?"(.*?)\\?" (?:with result \\?"(.*?)\\?" )?took too long [([]([^\s)\]]+)/.exec(message);
  if (legacy === null && message !== 'apply request took too long') return undefined;
  const [, request = fields.request ?? '', response = fields.response ?? '', took = fields.took] = legacy ?? [];
  const isRange = /read-only range/.test(`${fields.prefix ?? ''}${message}`);
  const readNumber = (name: string) => Number(new RegExp(`\\b${name}:(\\d+)`).exec(response)?.[1] ?? 0);
  return {
    at,
    method: isRange ? 'Range' : (methods.find(([regex]) => regex.test(request))?.[1] ?? ''),
    ...extractKey(request),
    seconds: toSeconds(took),
    count: readNumber('range_response_count'),
    bytes: readNumber('size'),
  };
}

const methods: readonly (readonly [regex: RegExp, method: string])[] = [
  [/\btxn:|\bcompare:/, 'Txn'],
  [/\bput:/, 'Put'],
  [/\bdelete_range:/, 'DeleteRange'],
];

function extractKey(request: string): Pick<LoggedRequest, 'key' | 'resource'> {
  const key = /\bkey:\s*\\*"((?:[^"\\]|\\[^"])*)/.exec(request)?.[1];
  if (key === undefined) return {};
  // The lowest possible key is a NUL byte, which releases escape in two ways.
  if (/^\\+(?:000|x00)$/.test(key)) return { resource: 'all keys' };
  return { key: shorten(key), resource: parseKeyScope(key).resource || 'no key' };
}

const toSeconds = (text: string | undefined) => (parseDuration(text ?? '') ?? 0) / 1000;

function createGroup(): Group {
  return { count: 0, longestSeconds: 0, longest: undefined, bytes: 0, last: undefined, kinds: new Map() };
}

export function createSlowRequestTally() {
  const groups = new Map<string, Group>();
  return {
    add(groupName: string, { at, seconds, bytes, key, count }: LoggedRequest, kind: string): void {
      const name = groups.has(groupName) || groups.size < maxGroups ? groupName : overflowGroup;
      const group = groups.getOrInsertComputed(name, createGroup);
      group.count += 1;
      if (seconds >= group.longestSeconds) group.longest = key === undefined ? undefined : { key, keys: count };
      group.longestSeconds = Math.max(group.longestSeconds, seconds);
      group.bytes += bytes;
      group.last = Math.max(group.last ?? 0, at ?? 0) || undefined;
      incrementCount(group.kinds, kind);
      dropLightestEntries(group.kinds, maxKindsPerGroup, (requests) => requests);
    },
    /** Sorted by count, descending. */
    groups: (): ReadonlyMap<string, SlowRequests> =>
      new Map(
        [...groups]
          .toSorted(([, a], [, b]) => b.count - a.count)
          .map(([name, { kinds, ...sums }]) => [name, { ...sums, mostly: pickMostFrequent(kinds) }]),
      ),
  };
}

/** Sums the logged reads by resource. */
export function createReaderTally() {
  // etcd logs a slow read when serving it and again when applying it, so these sums must not be added.
  const [served, applied] = [new Map<string, ReaderRow>(), new Map<string, ReaderRow>()];
  return {
    add({ from, method, resource = 'no key', seconds, bytes }: LoggedRequest): void {
      if (method !== 'Range') return;
      const rows = from === undefined ? applied : served;
      const row = rows.get(resource) ?? { resource, count: 0, bytes: 0, seconds: 0 };
      rows.set(resource, { resource, count: row.count + 1, bytes: row.bytes + bytes, seconds: row.seconds + seconds });
      dropLightestEntries(rows, maxKindsPerGroup, (other) => other.bytes);
    },
    list(): readonly ReaderRow[] {
      const larger = [...served.values()].filter(({ resource, bytes }) => bytes > (applied.get(resource)?.bytes ?? -1));
      return [...new Map([...applied, ...larger.map((row) => [row.resource, row] as const)]).values()];
    },
  };
}

const pickMostFrequent = (kinds: ReadonlyMap<string, number>): string =>
  [...kinds].toSorted((a, b) => b[1] - a[1])[0]?.[0] ?? '';
