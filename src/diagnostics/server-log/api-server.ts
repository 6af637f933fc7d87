import { dayTime } from '../../model/basics/clock.ts';
import { formatSeconds } from '../../model/basics/format.ts';
import type { Progress } from '../diagnostic.ts';
import { type ApiTrace, traceIn } from './api-trace.ts';
import { type OtherLogRead, type Reading, readOtherLog } from './read.ts';
import type { OtherLine } from './witness.ts';

/** Slow requests of one client, with one verb, for one resource. */
type SlowInApi = Pick<ApiTrace, 'verb' | 'resource' | 'client'> & {
  readonly count: number;
  readonly longestSeconds: number;
  readonly first: number | undefined;
  readonly last: number | undefined;
};

/** What the log of the API server tells; those with most requests first. */
export type ApiServerRead = OtherLogRead & { readonly slow: readonly SlowInApi[] };

/** ★ Where it has a log of its own. That of K3s and k0s is the one that etcd writes to. */
const logFiles = [
  '/var/log/pods/kube-system_kube-apiserver-*/kube-apiserver/*.log*',
  '/var/log/pods/openshift-kube-apiserver_kube-apiserver-*/kube-apiserver/*.log*',
  '/var/log/kube-apiserver.log',
];

/** Names come from outside, so their number is bounded. */
const mostGroups = 1000;
const others = { verb: 'other', resource: 'requests', client: undefined };

/** Sums up the traces of the API server: those among the lines that `take` gets, and unless a file is named, those in its log on this host. */
export function createApiServerLog(reading: Reading) {
  const groups = { request: new Map<string, SlowInApi>(), storage: new Map<string, SlowInApi>() };
  const take = (line: OtherLine): void => {
    const trace = traceIn(line.text);
    if (trace === undefined) return;
    const { at: own, seconds, of, ...named } = trace;
    const at = line.at ?? own;
    const all = groups[of];
    const what = all.size < mostGroups || all.has(nameOf(named)) ? named : others;
    const { count = 0, longestSeconds = 0, first = at, last = at } = all.get(nameOf(what)) ?? {};
    all.set(nameOf(what), {
      ...what,
      count: count + 1,
      longestSeconds: Math.max(longestSeconds, seconds),
      first: first && Math.min(first, at ?? first),
      last: last && Math.max(last, at ?? last),
    });
  };
  return {
    take,
    async *finish(): AsyncGenerator<Progress, ApiServerRead> {
      const isOfHost = reading.log.files === undefined;
      const read =
        isOfHost && reading.log.tail === undefined
          ? yield* readOtherLog(logFiles, reading, take)
          : { names: [], notes: [] };
      // A request and its call to etcd are not added up.
      const slow = [...(groups.request.size > 0 ? groups.request : groups.storage).values()];
      return { ...read, slow: slow.toSorted((a, b) => b.count - a.count || b.longestSeconds - a.longestSeconds) };
    },
  };
}

/** `List pods by kubectl`. */
export const nameOf = ({ verb, resource, client }: Pick<ApiTrace, 'verb' | 'resource' | 'client'>): string =>
  `${verb} ${resource}${client === undefined ? '' : ` by ${client}`}`;

const mostTold = 8;

/** A line for each of the most frequent, and what was read. */
export function apiServerNotes({ slow, names, notes }: ApiServerRead): readonly string[] {
  const lines = slow.slice(0, mostTold).map((one) => {
    const when = one.last === undefined ? '' : `, last at ${dayTime(one.last)}`;
    return `API server: ${nameOf(one)}: ${one.count} slow, longest ${formatSeconds(one.longestSeconds)}${when}`;
  });
  const more = slow.length > mostTold ? [`API server: ${slow.length - mostTold} more are listed in -o json.`] : [];
  const none = slow.length === 0 ? ': no slow requests; newer releases log them only with --v=2 or higher' : '';
  const read = names.length === 0 ? [] : [`API server logs read: ${names.join(', ')}${none}.`];
  return [...lines, ...more, ...notes, ...read];
}

/** The same for scripts. */
export const apiServerData = ({ slow }: ApiServerRead) =>
  slow.map(({ client, first, last, ...rest }) => ({
    ...rest,
    client: client ?? null,
    first: isoTime(first),
    last: isoTime(last),
  }));

export const isoTime = (at: number | undefined): string | null =>
  at === undefined ? null : new Date(at).toISOString();
