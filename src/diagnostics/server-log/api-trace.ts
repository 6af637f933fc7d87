import { placeOf } from '../../collector/etcd-files/key-place.ts';
import { parseDuration } from '../../text/duration.ts';
import { timeOf } from './line.ts';

/** Something that took long, as the API server of Kubernetes tells of it in its log. It has no name of an object. */
export type ApiTrace = {
  readonly at: number | undefined;
  /** `request`: of a client. `storage`: the call to etcd for one, which older releases write as a trace of its own. */
  readonly of: 'request' | 'storage';
  /** `List`, `Update`. */
  readonly verb: string;
  readonly resource: string;
  /** The program that asked, by its user agent; releases before 2019 do not write it. */
  readonly client: string | undefined;
  readonly seconds: number;
};

/** The first line of a trace: name, fields, start and time. Its quotes are escaped where the line stands in JSON. */
const heading =
  /Trace\[\d{1,20}\]: \\*"([^"\\]{1,2000})\\*" (.{0,8000}?)\(([^()]{1,99})\) \(total time: ([^()]{1,30})\)/;

const requestVerbs = new Set(['Get', 'List', 'Create', 'Update', 'Patch', 'Delete', 'DeleteCollection']);

export const mayBeTrace = (text: string): boolean => text.includes(' (total time: ');

/** The trace that begins in this line; undefined for all other lines, and for traces of other work, such as a webhook. */
export function traceIn(text: string): ApiTrace | undefined {
  const match = mayBeTrace(text) ? heading.exec(text) : null;
  if (match === null) return undefined;
  const [, name = '', fields = '', started = '', total = ''] = match;
  const ms = parseDuration(total);
  if (ms === undefined) return undefined;
  const field = (key: string) => new RegExp(`(?:^|,)${key}:(.*?)(?=,[a-zA-Z-]+:|\\s*$)`).exec(fields)?.[1]?.trim();
  const [verb = '', rest = ''] = name.split(/[ (]/, 2);
  const common = { at: timeOf(text.slice(0, match.index)) ?? startOf(started), verb: cut(verb), seconds: ms / 1000 };
  if (/\betcd3?\b/.test(name.split(/[:/]/, 1)[0] ?? '')) {
    const what = field('key') ?? field('type') ?? name.split(': ')[1];
    return { ...common, of: 'storage', resource: cut(field('resource') || storedAs(what)), client: undefined };
  }
  const url = field('url') ?? (rest.startsWith('/') ? rest : undefined);
  if (!requestVerbs.has(verb) || url === undefined) return undefined;
  return { ...common, of: 'request', resource: cut(resourceAt(url)), client: programOf(field('user-agent')) };
}

/** `started: 2019-12-26 10:25:24.498 +0000 UTC`, or later `26-Dec-2019 10:25:24.498`. */
function startOf(text: string): number | undefined {
  const [, day, month, year, time] = /^(\d\d)-(\w{3})-(\d{4}) (\S+)$/.exec(text) ?? [];
  if (day === undefined) return timeOf(text.replace(/ (?=[+-]\d{4})/, ''));
  return Date.parse(`${month} ${day}, ${year} ${time}`) || undefined;
}

/** `/api/v1/[namespaces/NAME/]RESOURCE/...`, or the same below `/apis/GROUP/VERSION`. */
function resourceAt(url: string): string {
  const [, root, ...parts] = (url.split('?', 1)[0] ?? '').split('/');
  const [first, , inNamespace] = parts.slice(root === 'apis' ? 2 : 1);
  const isNamespaced = first === 'namespaces' && inNamespace && !['status', 'finalize'].includes(inNamespace);
  return (isNamespaced ? inNamespace : first) || unknown;
}

/** By a key without its prefix, or by the type of Go. */
function storedAs(what: string | undefined): string {
  if (!what) return unknown;
  return (what.startsWith('/') ? placeOf(`/registry${what}`).resource : what.replace(/^.*[.*]/, '')) || unknown;
}

const unknown = 'unknown';

/** Without version and system. Behind them the controller manager names the controller that asks. */
function programOf(agent: string | undefined): string | undefined {
  if (!agent) return undefined;
  const [program = ''] = agent.split(/[/ ]/, 1);
  const part = / kubernetes\/[^/]+\/(?:.*:)?([^:]+)$/.exec(agent)?.[1];
  return cut(part === undefined ? program : `${program} (${part})`);
}

/** Anybody can send any user agent. The copy does not keep the whole line in memory. */
const cut = (text: string): string => Buffer.from(text.slice(0, 80)).toString();
