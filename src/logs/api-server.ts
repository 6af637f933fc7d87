import { parseKeyScope } from '../etcd/files/keys.ts';
import type { Progress } from '../system/progress.ts';
import { parseDuration } from '../util/duration.ts';
import { formatSeconds } from '../util/format.ts';
import { formatDayTime, toIsoOrNull } from '../util/time.ts';
import type { OtherLine } from './exits.ts';
import { copyString } from './parse/line-meta.ts';
import { type OtherEntry, parseLogTime } from './parse/log-entry.ts';
import { canBeApiTrace } from './parse/programs.ts';
import { type LogReadOptions, type OtherLogRead, readOtherLog } from './read.ts';
import { readsClientLogs } from './sources/log-selection.ts';

/** A slow operation from the kube-apiserver log. Never contains an object name. */
export type ApiTrace = {
  readonly at: number | undefined;
  /** Older releases log the etcd call of a request as a separate `storage` trace. */
  readonly kind: 'request' | 'storage';
  /** For example, `List` or `Update`. */
  readonly verb: string;
  readonly resource: string;
  /** From the user agent, which releases before 2019 do not log. */
  readonly client: string | undefined;
  readonly seconds: number;
};

/** Slow requests with the same client, verb and resource. */
type SlowApiRequests = Pick<ApiTrace, 'verb' | 'resource' | 'client'> & {
  readonly count: number;
  readonly longestSeconds: number;
  readonly first: number | undefined;
  readonly last: number | undefined;
};

/** `slow` is sorted by count, descending. */
export type ApiServerSummary = OtherLogRead & { readonly slow: readonly SlowApiRequests[] };

const maxListed = 8;
/** Names are untrusted input, so the number of groups is capped. */
const maxGroups = 1000;
const overflowGroup = { verb: 'other', resource: 'requests', client: undefined };
const unknownResource = 'unknown';

/** K3s and k0s are not listed, because their API server shares etcd's log. */
const logFiles = [
  '/var/log/pods/kube-system_kube-apiserver-*/kube-apiserver/*.log*',
  '/var/log/pods/openshift-kube-apiserver_kube-apiserver-*/kube-apiserver/*.log*',
  '/var/log/kube-apiserver.log',
];

/** Aggregates API server traces. Unless log files were passed, `finish` also reads the local API server log. */
export function createApiServerLog(options: LogReadOptions) {
  const groups = { request: new Map<string, SlowApiRequests>(), storage: new Map<string, SlowApiRequests>() };
  const addLine = (line: OtherLine): void => {
    const trace = parseTrace(line.text);
    if (trace === undefined) return;
    const { at: traceAt, seconds, kind, ...identity } = trace;
    const at = line.at ?? traceAt;
    const byName = groups[kind];
    const group = byName.size < maxGroups || byName.has(formatApiRequest(identity)) ? identity : overflowGroup;
    const { count = 0, longestSeconds = 0, first = at, last = at } = byName.get(formatApiRequest(group)) ?? {};
    byName.set(formatApiRequest(group), {
      ...group,
      count: count + 1,
      longestSeconds: Math.max(longestSeconds, seconds),
      first: first && Math.min(first, at ?? first),
      last: last && Math.max(last, at ?? last),
    });
  };
  return {
    addLine,
    async *finish(onEntry?: (entry: OtherEntry) => void): AsyncGenerator<Progress, ApiServerSummary> {
      const readsLocalLog = options.log.files === undefined && readsClientLogs(options.log);
      const addEntry = (entry: OtherEntry) => {
        addLine(entry);
        onEntry?.(entry);
      };
      const read = readsLocalLog ? yield* readOtherLog(logFiles, options, addEntry) : { names: [], notes: [] };
      // A request and its storage call must not be counted twice.
      const slow = [...(groups.request.size > 0 ? groups.request : groups.storage).values()];
      return { ...read, slow: slow.toSorted((a, b) => b.count - a.count || b.longestSeconds - a.longestSeconds) };
    },
  };
}

/** For example, `List pods by kubectl`. */
export const formatApiRequest = ({ verb, resource, client }: Pick<ApiTrace, 'verb' | 'resource' | 'client'>): string =>
  `${verb} ${resource}${client === undefined ? '' : ` by ${client}`}`;

export function buildApiServerNotes({ slow, names, notes }: ApiServerSummary): readonly string[] {
  const lines = slow.slice(0, maxListed).map((group) => {
    const when = group.last === undefined ? '' : `, last at ${formatDayTime(group.last)}`;
    return `API server: ${formatApiRequest(group)}: ${group.count} slow, longest ${formatSeconds(group.longestSeconds)}${when}`;
  });
  const more = slow.length > maxListed ? [`API server: ${slow.length - maxListed} more are listed in -o json.`] : [];
  const none = slow.length === 0 ? ': no slow requests; newer releases log them only with --v=2 or higher' : '';
  const read = names.length === 0 ? [] : [`API server logs read: ${names.join(', ')}${none}.`];
  return [...lines, ...more, ...notes, ...read];
}

export const toApiServerData = ({ slow }: ApiServerSummary) =>
  slow.map(({ client, first, last, ...rest }) => ({
    ...rest,
    client: client ?? null,
    first: toIsoOrNull(first),
    last: toIsoOrNull(last),
  }));

/** Captures the name, fields, start and duration of a trace. The quotes are escaped if the line is inside JSON. */
const traceHeader =
  /Trace\[\d{1,20}\]: \\*"([^"\\]{1,2000})\\*" (.{0,8000}?)\(([^()]{1,99})\) \(total time: ([^()]{1,30})\)/;

const requestVerbs = new Set(['Get', 'List', 'Create', 'Update', 'Patch', 'Delete', 'DeleteCollection']);

/** Parses the first line of a request or storage trace. Returns undefined for anything else, such as a webhook. */
export function parseTrace(text: string): ApiTrace | undefined {
  const match = canBeApiTrace(text) ? traceHeader.exec(text) : null;
  if (match === null) return undefined;
  const [, name = '', fields = '', started = '', total = ''] = match;
  const ms = parseDuration(total);
  if (ms === undefined) return undefined;
  const getField = (key: string) => new RegExp(`(?:^|,)${key}:(.*?)(?=,[a-zA-Z-]+:|\\s*$)`).exec(fields)?.[1]?.trim();
  const [verb = '', rest = ''] = name.split(/[ (]/, 2);
  const at = parseLogTime(text.slice(0, match.index)) ?? parseStartTime(started);
  const common = { at, verb: truncate(verb), seconds: ms / 1000 };
  if (/\betcd3?\b/.test(name.split(/[:/]/, 1)[0] ?? '')) {
    const target = getField('key') ?? getField('type') ?? name.split(': ')[1];
    const resource = truncate(getField('resource') || parseStorageResource(target));
    return { ...common, kind: 'storage', resource, client: undefined };
  }
  const url = getField('url') ?? (rest.startsWith('/') ? rest : undefined);
  if (!requestVerbs.has(verb) || url === undefined) return undefined;
  const client = parseUserAgent(getField('user-agent'));
  return { ...common, kind: 'request', resource: truncate(parseUrlResource(url)), client };
}

/** Accepts `started: 2019-12-26 10:25:24.498 +0000 UTC` and the newer `26-Dec-2019 10:25:24.498`. */
function parseStartTime(text: string): number | undefined {
  const [, day, month, year, time] = /^(\d\d)-(\w{3})-(\d{4}) (\S+)$/.exec(text) ?? [];
  if (day === undefined) return parseLogTime(text.replace(/ (?=[+-]\d{4})/, ''));
  return Date.parse(`${month} ${day}, ${year} ${time}`) || undefined;
}

/** `/api/v1/[namespaces/NAME/]RESOURCE/...`, or the same below `/apis/GROUP/VERSION`. */
function parseUrlResource(url: string): string {
  const [, root, ...parts] = (url.split('?', 1)[0] ?? '').split('/');
  const [first, , inNamespace] = parts.slice(root === 'apis' ? 2 : 1);
  const isNamespaced = first === 'namespaces' && inNamespace && !['status', 'finalize'].includes(inNamespace);
  return (isNamespaced ? inNamespace : first) || unknownResource;
}

/** Accepts a key without its /registry prefix, or a Go type name. */
function parseStorageResource(target: string | undefined): string {
  if (!target) return unknownResource;
  const resource = target.startsWith('/')
    ? parseKeyScope(`/registry${target}`).resource
    : target.replace(/^.*[.*]/, '');
  return resource || unknownResource;
}

/** Drops the version and platform, but keeps the controller name that kube-controller-manager appends. */
function parseUserAgent(agent: string | undefined): string | undefined {
  if (!agent) return undefined;
  const [program = ''] = agent.split(/[/ ]/, 1);
  const controller = / kubernetes\/[^/]+\/(?:.*:)?([^:]+)$/.exec(agent)?.[1];
  return truncate(controller === undefined ? program : `${program} (${controller})`);
}

/** User agents are untrusted input. */
const truncate = (text: string): string => copyString(text.slice(0, 80));
