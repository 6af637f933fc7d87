import { parseKeyScope } from '../../etcd/files/keys.ts';
import type { LogLine } from '../../logs/parse/log-entry.ts';
import { rejectionMessage } from '../../logs/patterns/fallbacks.ts';
import { findRequestError, requestErrors } from '../../model/core/etcd-errors.ts';
import { evaluateConditions } from '../../model/releases/conditions.ts';
import { handledCallsFamily, listPossibleErrors, rejectionKinds } from '../../model/sample/client-errors.ts';
import { sumSeries } from '../../model/sample/series-index.ts';
import { countActiveLeases } from '../../model/view/leases.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { formatDuration, formatInteger, formatPerSecond, formatTimes, joinNames, plural } from '../../util/format.ts';
import { sum, sumBy } from '../../util/math.ts';
import type { Conclusion } from './diagnostic.ts';

/** Rejected requests, from the metrics of all members and from the local server log. */
export type Rejections = { readonly counted: readonly CountedRejection[]; readonly logged: readonly LoggedRejection[] };

/** The calls to one method that a member has rejected with one gRPC code since it started. */
export type CountedRejection = {
  readonly member: string;
  readonly method: string;
  readonly code: string;
  readonly count: number;
  /** The possible error messages, most likely first. */
  readonly messages: readonly string[];
};

/** Logged rejections with the same error, user and resource. */
export type LoggedRejection = {
  readonly message: string;
  readonly user: string | undefined;
  readonly resource: string | undefined;
  readonly count: number;
  /** Epoch ms. */
  readonly last: number | undefined;
};

const maxNotes = 8;
/** etcdoc's own first requests can account for this many rejections. */
const maxOwnCalls = 3;
const minReportedLeases = 500;
/** Users and keys are untrusted input, so the number of groups is capped. */
const maxGroups = 1000;

/** For example, "465 rejected requests since the members started, 7/s now". Undefined if there were none. */
export function summarizeRejections({ counted, logged }: Rejections, view?: ClusterView): string | undefined {
  const formatTotal = (groups: readonly { readonly count: number }[]) =>
    plural(sum(groups.map(({ count }) => count)), '# rejected request');
  if (view === undefined || counted.length === 0)
    return logged.length === 0 ? undefined : `${formatTotal(logged)} in the log`;
  const rates = view.members.map(({ readings }) => readings.refusedPerSecond);
  const calls = sumBy(rates, ({ value = 0, windowSeconds = 0 }) => value * windowSeconds);
  const perSecond = sumBy(rates, ({ value = 0 }) => value);
  return `${formatTotal(counted)} since the members started${calls > maxOwnCalls + 0.5 ? `, ${formatPerSecond(perSecond)} now` : ''}`;
}

export function buildRejectionNotes({ counted, logged }: Rejections, view?: ClusterView): Conclusion<never>['steps'] {
  const hasUsers = view !== undefined && evaluateConditions(view).users !== false;
  const leases = (view && countActiveLeases(view.members)) ?? 0;
  const hasMetrics = view?.members.some(({ sample }) => sample.metrics) ?? false;
  return [
    ...counted.slice(0, maxNotes).map(describeCounted),
    counted.length > maxNotes && `${counted.length - maxNotes} more kinds of rejection are listed in -o json.`,
    hasUsers &&
      counted.some(({ method }) => method === 'Range' || method === 'Authenticate') &&
      'A few per minute can come from etcdoc if its user lacks read access.',
    ...logged.slice(0, maxNotes).map(describeLogged),
    logged.length > maxNotes && `-o json lists ${plural(logged.length - maxNotes, '# more kind')} of logged rejection.`,
    counted.length + logged.length > 0 &&
      'etcd does not record the address of a rejected client. Search the logs of the connected clients for these messages.',
    leases >= minReportedLeases &&
      `At least ${formatInteger(leases)} leases are active. etcd does not record who owns them.`,
    !hasMetrics && 'No metrics were read, so only rejections in the log are known.',
    'Only the client sees "grpc: received message larger than max" (--max-request-bytes), "too_many_pings" (--grpc-keepalive-min-time), and why etcd cancelled a watch.',
  ];
}

function describeCounted({ member, method, count, messages }: CountedRejection): string {
  const quoted = messages.map((message) => `"${message}"`);
  return `${member} rejected ${method} ${formatTimes(count)}: ${joinNames(quoted, 'or')}.`;
}

function describeLogged({ message, user, resource, count, last }: LoggedRejection): string {
  const origin = `${user === undefined ? '' : `, for user ${user}`}${resource === undefined ? '' : `, for ${resource}`}`;
  const when =
    last === undefined ? '' : `; last ${formatDuration(Math.max(0, Math.round((Date.now() - last) / 1000)))} ago`;
  return `In the log ${formatTimes(count)}: "${message}"${origin}${when}.`;
}

export function countRejections(view: ClusterView): readonly CountedRejection[] {
  const { users } = evaluateConditions(view);
  const rejections = view.members.flatMap(({ label: member, sample: { metrics } }) =>
    Object.values(rejectionKinds).flatMap((kind) =>
      kind.where.grpc_method.flatMap((method) => {
        const count = metrics && sumSeries(metrics.set, handledCallsFamily, { ...kind.where, grpc_method: method });
        if (!count) return [];
        const messages = listPossibleErrors(kind, [method], users).errors.map((id) => requestErrors[id].message);
        return { member, method, code: kind.where.grpc_code, count, messages };
      }),
    ),
  );
  return rejections.toSorted((a, b) => b.count - a.count);
}

const extractField = (request: string, name: string): string | undefined =>
  new RegExp(String.raw`\b${name}:\s*\\*"([^"\\]+)`).exec(request)?.[1];

/** etcd logs the token along with some rejections. The tally never stores it. */
export function createRejectionTally() {
  const groups = new Map<string, LoggedRejection>();
  return {
    add({ at, message: text, fields }: LogLine): void {
      if (!rejectionMessage.test(text)) return;
      const error = findRequestError(fields.error ?? text);
      const request = fields.request ?? text;
      // etcd revokes expired leases itself, twice when it is busy. Each API server tries the same compaction.
      if (error === undefined || /\b(?:lease_revoke|compaction):/.test(request)) return;
      const { message } = requestErrors[error];
      const key = extractField(request, 'key');
      const origin = {
        user: fields.user ?? extractField(request, 'username'),
        resource: (key && parseKeyScope(key).resource) || undefined,
      };
      const hasRoom = groups.size < maxGroups || groups.has(JSON.stringify([message, origin.user, origin.resource]));
      const { user, resource } = hasRoom ? origin : { user: undefined, resource: undefined };
      const name = JSON.stringify([message, user, resource]);
      const { count, last } = groups.getOrInsertComputed(name, () => ({ message, user, resource, count: 0, last: at }));
      groups.set(name, { message, user, resource, count: count + 1, last: at ?? last });
    },
    groups: (): readonly LoggedRejection[] => [...groups.values()].toSorted((a, b) => b.count - a.count),
  };
}
