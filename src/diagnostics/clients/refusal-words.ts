import {
  formatDuration,
  formatInteger,
  formatPerSecond,
  howOften,
  joinNames,
  plural,
} from '../../model/basics/format.ts';
import { conditionsOf } from '../../model/checks/conditions.ts';
import { leasesHeld } from '../../model/view/leases.ts';
import type { ClusterView } from '../../model/view/view.ts';
import type { Conclusion } from '../diagnostic.ts';
import type { CountedRefusal } from './counted-refusals.ts';
import type { LoggedRefusal } from './logged-refusals.ts';

/** What is known of refused requests, from the metrics of all members and from the log of this one. */
export type Refusals = { readonly counted: readonly CountedRefusal[]; readonly logged: readonly LoggedRefusal[] };

const mostLines = 8;
/** So many refused calls may be those of etcdoc itself, which has just begun to look. */
const ownCalls = 3;
/** Fewer leases are not worth a word. */
const manyLeases = 500;

/** "465 requests were refused since the start, 7/s now"; undefined when none was. */
export function refusedSummary({ counted, logged }: Refusals, view: ClusterView | undefined): string | undefined {
  const sum = (all: readonly { readonly count: number }[]) => all.reduce((count, one) => count + one.count, 0);
  const requests = (count: number) => plural(count, '# rejected request');
  if (view === undefined || counted.length === 0)
    return logged.length === 0 ? undefined : `${requests(sum(logged))} in the log`;
  const rates = view.members.map(({ readings }) => readings.refusedPerSecond);
  const calls = rates.reduce((count, { value = 0, windowSeconds = 0 }) => count + value * windowSeconds, 0);
  const now = rates.reduce((rate, { value = 0 }) => rate + value, 0);
  return `${requests(sum(counted))} since the members started${calls > ownCalls + 0.5 ? `, ${formatPerSecond(now)} now` : ''}`;
}

/** Each kind of refusal in a sentence, the leases where they are many, and what nobody can see from here. */
export function refusalNotes({ counted, logged }: Refusals, view: ClusterView | undefined): Conclusion['notes'] {
  const hasUsers = view !== undefined && conditionsOf(view).users !== false;
  const leases = (view && leasesHeld(view.members)) ?? 0;
  const hasMetrics = view?.members.some(({ sample }) => sample.metrics) ?? false;
  return [
    ...counted.slice(0, mostLines).map(countedText),
    counted.length > mostLines && `${counted.length - mostLines} more kinds of rejection are listed in -o json.`,
    hasUsers &&
      counted.some(({ method }) => method === 'Range' || method === 'Authenticate') &&
      'A few per minute can come from etcdoc if its user lacks read access.',
    ...logged.slice(0, mostLines).map(loggedText),
    counted.length + logged.length > 0 &&
      'etcd does not record the address of a rejected client. Search the logs of the connected clients for these messages.',
    leases >= manyLeases && `At least ${formatInteger(leases)} leases are active. etcd does not record who owns them.`,
    !hasMetrics && 'No metrics were read, so only rejections in the log are known.',
    'Only the client sees "grpc: received message larger than max" (--max-request-bytes), "too_many_pings" (--grpc-keepalive-min-time), and why etcd cancelled a watch.',
  ];
}

function countedText({ member, method, count, messages }: CountedRefusal): string {
  const quoted = messages.map((message) => `"${message}"`);
  return `${member} rejected ${method} ${howOften(count)}: ${joinNames(quoted, 'or')}.`;
}

function loggedText({ message, user, resource, count, last }: LoggedRefusal): string {
  const who = `${user === undefined ? '' : `, for user ${user}`}${resource === undefined ? '' : `, for ${resource}`}`;
  const when =
    last === undefined ? '' : `; last ${formatDuration(Math.max(0, Math.round((Date.now() - last) / 1000)))} ago`;
  return `In the log ${howOften(count)}: "${message}"${who}${when}.`;
}
