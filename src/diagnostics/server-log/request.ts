import { placeOf } from '../../collector/etcd-files/key-place.ts';
import { getOrCreate } from '../../model/basics/get-or-create.ts';
import { parseDuration } from '../../text/duration.ts';
import { shorten } from '../../text/shorten.ts';
import type { LogLine } from './line.ts';

/** A slow request, as etcd tells of it in its log. */
export type LoggedRequest = {
  readonly at?: number | undefined;
  /** The address of the client; only the lines of 3.5 and later that count it as a whole have one. */
  readonly from?: { readonly address: string; readonly port: number } | undefined;
  /** `Range`, `Txn`, `Put`. */
  readonly method: string;
  /** Its first key, and what that belongs to; undefined when it has none. */
  readonly key?: string | undefined;
  readonly resource?: string | undefined;
  readonly seconds: number;
  /** How many keys and bytes the answer had. */
  readonly count: number;
  readonly bytes: number;
};

/** From here on etcd itself calls a request slow. */
const slowSeconds = 0.3;

/** The slow request that a line tells of. Of the text of the request only its first key is kept. */
export function requestIn(line: LogLine): LoggedRequest | undefined {
  if (line.message !== 'request stats') return appliedRequest(line);
  const request = servedRequest(line);
  // At level debug etcd writes down all of them.
  return line.level === 'debug' && request.seconds < slowSeconds ? undefined : request;
}

/** A request from its beginning to its answer, since 3.5. */
function servedRequest({ at, fields }: LogLine): LoggedRequest {
  const [, address = '', port = ''] = /^\[?(.*?)\]?:(\d+)$/.exec(fields.remote ?? '') ?? [];
  return {
    at,
    from: address === '' ? undefined : { address, port: Number(port) },
    method: /[^/]*$/.exec(fields['response type'] ?? '')?.[0] ?? '',
    ...keyIn(fields['request content'] ?? ''),
    seconds: secondsOf(fields['time spent']),
    // etcd logs -1 for calls that it does not measure.
    count: Math.max(0, Number(fields['response count']) || 0),
    bytes: Math.max(0, Number(fields['response size']) || 0),
  };
}

/** What applying it took, in the form of 3.4 and later or in the older one. */
function appliedRequest({ at, message, fields }: LogLine): LoggedRequest | undefined {
  const older = /request \\?"(.*?)\\?" (?:with result \\?"(.*?)\\?" )?took too long [([]([^\s)\]]+)/.exec(message);
  if (older === null && message !== 'apply request took too long') return undefined;
  const [, request = fields.request ?? '', answer = fields.response ?? '', took = fields.took] = older ?? [];
  const isRange = /read-only range/.test(`${fields.prefix ?? ''}${message}`);
  const number = (name: string) => Number(new RegExp(`\\b${name}:(\\d+)`).exec(answer)?.[1] ?? 0);
  return {
    at,
    method: isRange ? 'Range' : (methods.find(([sign]) => sign.test(request))?.[1] ?? ''),
    ...keyIn(request),
    seconds: secondsOf(took),
    count: number('range_response_count'),
    bytes: number('size'),
  };
}

const methods: readonly (readonly [sign: RegExp, method: string])[] = [
  [/\btxn:|\bcompare:/, 'Txn'],
  [/\bput:/, 'Put'],
  [/\bdelete_range:/, 'DeleteRange'],
];

function keyIn(request: string): Pick<LoggedRequest, 'key' | 'resource'> {
  const key = /\bkey:\s*\\*"((?:[^"\\]|\\[^"])*)/.exec(request)?.[1];
  if (key === undefined) return {};
  // A range from the lowest key there is: a zero byte, which releases write in two ways.
  if (/^\\+(?:000|x00)$/.test(key)) return { resource: 'all keys' };
  return { key: shorten(key), resource: placeOf(key).resource || 'no key' };
}

const secondsOf = (text: string | undefined) => (parseDuration(text ?? '') ?? 0) / 1000;

/** Slow requests that have something in common: a client, or a resource. */
export type SlowRequests = {
  readonly count: number;
  readonly longestSeconds: number;
  /** The first key of the one that took longest, and how many keys its answer had. */
  readonly longest?: { readonly key: string; readonly keys: number } | undefined;
  /** Of all answers together. */
  readonly bytes: number;
  readonly last: number | undefined;
  /** What most of them are. */
  readonly mostly: string;
};

type Group = { -readonly [Name in keyof Omit<SlowRequests, 'mostly'>]: SlowRequests[Name] } & {
  readonly kinds: Map<string, number>;
};

/** Names of clients and keys come from outside, so their number is bounded. */
const mostNames = 1000;
const others = '(others)';

const newGroup = (): Group => ({
  count: 0,
  longestSeconds: 0,
  longest: undefined,
  bytes: 0,
  last: undefined,
  kinds: new Map(),
});

/** Sums up slow requests by a name, and counts of what kind they are. */
export function createTally() {
  const groups = new Map<string, Group>();
  return {
    add(wanted: string, { at, seconds, bytes, key, count }: LoggedRequest, kind: string): void {
      const name = groups.has(wanted) || groups.size < mostNames ? wanted : others;
      const group = getOrCreate(groups, name, newGroup);
      group.count += 1;
      if (seconds >= group.longestSeconds) group.longest = key === undefined ? undefined : { key, keys: count };
      group.longestSeconds = Math.max(group.longestSeconds, seconds);
      group.bytes += bytes;
      group.last = Math.max(group.last ?? 0, at ?? 0) || undefined;
      if (group.kinds.has(kind) || group.kinds.size < mostNames)
        group.kinds.set(kind, (group.kinds.get(kind) ?? 0) + 1);
    },
    /** By name, those with most requests first. */
    groups: (): ReadonlyMap<string, SlowRequests> =>
      new Map(
        [...groups]
          .toSorted(([, a], [, b]) => b.count - a.count)
          .map(([name, { kinds, ...sums }]) => [name, { ...sums, mostly: mostOf(kinds) }]),
      ),
  };
}

const mostOf = (kinds: ReadonlyMap<string, number>): string => [...kinds].toSorted((a, b) => b[1] - a[1])[0]?.[0] ?? '';
