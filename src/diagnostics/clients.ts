import { formatBytes, formatInteger, formatSeconds, plural } from '../model/basics/format.ts';
import { compareVersions } from '../model/sample/versions.ts';
import type { ClusterView } from '../model/view/view.ts';
import { countedRefusals } from './clients/counted-refusals.ts';
import { createRefusalTally } from './clients/logged-refusals.ts';
import { type Refusals, refusalNotes, refusedSummary } from './clients/refusal-words.ts';
import { type Conclusion, type Diagnostic, type HostContext, type HostPlace, progress } from './diagnostic.ts';
import { type ClientConnection, clientConnections } from './host/connections.ts';
import { hostWithProcesses } from './host/processes.ts';
import { nowLine } from './now-line.ts';
import {
  type ApiServerRead,
  apiServerData,
  apiServerNotes,
  createApiServerLog,
  nameOf,
} from './server-log/api-server.ts';
import type { LogLine } from './server-log/line.ts';
import { type LogRead, readServerLog } from './server-log/read.ts';
import {
  endOf,
  isOfCluster,
  isRecent,
  missingNotes,
  missingText,
  noLineText,
  readingData,
  readingNotes,
  recentWords,
} from './server-log/reading-words.ts';
import { createTally, requestIn, type SlowRequests } from './server-log/request.ts';

/** Who is connected to the etcd of this host, whose requests are slow or heavy by etcd's own log, and what is refused. */
export const clients: Diagnostic = {
  id: 'clients',
  title: 'Connected clients, slow and rejected requests',
  effect: 'read',
  needs: 'host',
  help: "Reads the connections to the client port from this host's kernel, and slow requests from the logs of etcd and the API server. Shows rejected requests from the metrics. Sends no request to etcd.",
  async *run(context) {
    const { place, signal } = context;
    yield progress(0, 1, 'listing connections');
    const all = await clientConnections(hostWithProcesses(place.root), place, signal);
    if (signal.aborted) return undefined;
    const connections = all?.filter((one) => !isGateway(one, place));
    const nameAt = (one: ClientConnection) => (isGateway(one, place) ? '(over HTTP)' : one.process?.name);
    const processes = new Map(all?.map((one) => [`${one.from.address} ${one.from.port}`, nameAt(one)]));
    const refused = createRefusalTally();
    const byClient = createTally();
    // A line for each request to a member, and one for each that the member was slow to apply: they are not added up.
    const [served, applied] = [createTally(), createTally()];
    const apiServerLog = createApiServerLog(context);
    const take = (line: LogLine) => {
      refused.take(line);
      const request = requestIn(line);
      if (request === undefined) return;
      const { from, method } = request;
      const resource = request.resource ?? (method === 'Authenticate' ? logins : 'no key');
      const client = from && clientName(from.address, processes.get(`${from.address} ${from.port}`));
      if (client !== undefined) byClient.add(client, request, resource === logins ? method : `${method} ${resource}`);
      (client === undefined ? applied : served).add(
        resource,
        request,
        client === undefined ? method : `${method} by ${client}`,
      );
    };
    const read = yield* readServerLog(context, { line: take, trace: apiServerLog.take });
    const apiServer = yield* apiServerLog.finish();
    if (read === undefined || signal.aborted) return undefined;
    const byResource = served.groups().size > 0 ? served.groups() : applied.groups();
    const isOwn = isOfCluster(read, context);
    const view = isOwn ? context.view : undefined;
    const refusals = { counted: view ? countedRefusals(view) : [], logged: refused.groups() };
    const evidence = { connections, byClient: byClient.groups(), byResource, apiServer, refusals, read, isOwn };
    return conclude(evidence, { ...context, view });
  },
  elsewhere(view, why) {
    const refusals = { counted: countedRefusals(view), logged: [] };
    const refused = refusedSummary(refusals, view);
    if (refused === undefined) return undefined;
    return {
      verdict: 'unknown',
      summary: `${refused}; connections are unknown: ${why}`,
      notes: refusalNotes(refusals, view),
      data: { refused: refusals.counted },
    };
  },
};

/** etcd connects to itself, to pass on the requests that come as JSON. In K3s that process is the API server too, which is a client. */
const isGateway = ({ process }: ClientConnection, { pid }: HostPlace): boolean =>
  process?.name === 'etcd' && (pid === undefined || pid === process.pid);

const clientName = (address: string, process: string | undefined) =>
  process === undefined ? address : `${address} ${process}`;

type Evidence = {
  readonly connections: readonly ClientConnection[] | undefined;
  readonly byClient: ReadonlyMap<string, SlowRequests>;
  readonly byResource: ReadonlyMap<string, SlowRequests>;
  readonly apiServer: ApiServerRead;
  readonly refusals: Refusals;
  readonly read: LogRead;
  /** Whether the log is of the cluster that was asked. */
  readonly isOwn: boolean;
};

const logins = 'logins';
const loginAdvice =
  'Each login runs bcrypt, which is CPU-intensive. Make the client reuse its token, or use client certificates.';
const listAdvice = 'Paginate large lists, or replace them with a watch.';

const mostRows = 30;
const mostResources = 8;

function conclude(
  { connections, byClient, byResource, apiServer, refusals, read, isOwn }: Evidence,
  { view, place, log }: HostContext,
): Conclusion {
  const known = Map.groupBy(connections ?? [], ({ from, process }) => clientName(from.address, process?.name));
  const countOf = (name: string) => known.get(name)?.length ?? 0;
  const rows = [...new Set([...byClient.keys(), ...[...known.keys()].toSorted((a, b) => countOf(b) - countOf(a))])].map(
    (name) => ({ name, connections: countOf(name), slow: byClient.get(name) }),
  );
  const lasts = [...byResource.values(), ...apiServer.slow].map(({ last }) => last);
  const end = endOf(read, log, lasts);
  const isSlowNow = lasts.some((last) => isRecent(last, end));
  const ports = place.clientPorts.join(', ');
  const missing = missingText(read);
  return {
    verdict: isSlowNow ? 'warning' : read.lines === 0 || missing !== undefined ? 'unknown' : 'ok',
    summary: [
      ...(connections === undefined && log.files !== undefined ? [] : [connectedText(connections, known.size, ports)]),
      ...[refusedSummary(refusals, view) ?? []].flat(),
      read.lines === 0 ? noLineText(read) : slowText(byClient, byResource),
      ...(missing === undefined || read.lines === 0 ? [] : [missing]),
      ...apiServer.slow.slice(0, 1).map((most) => `most slow API server requests are ${nameOf(most)}`),
    ].join('; '),
    table: {
      columns: ['CLIENT', 'CONNECTIONS', 'SLOW', 'LONGEST', 'ANSWERS', 'MOSTLY'],
      rows: rows
        .slice(0, mostRows)
        .map(({ name, connections: count, slow }) => [
          name,
          connections === undefined ? '-' : String(count),
          String(slow?.count ?? 0),
          slow === undefined ? '-' : formatSeconds(slow.longestSeconds),
          slow === undefined ? '-' : formatBytes(slow.bytes),
          slow?.mostly ?? '',
        ]),
    },
    notes: [
      ...missingNotes(read),
      rows.length > mostRows && `${rows.length - mostRows} more clients are not shown.`,
      ...[...byResource].slice(0, mostResources).map(resourceText),
      byClient.size === 0 && byResource.size > 0 && `This log does not name the clients: ${whyNoClient(view)}.`,
      ...apiServerNotes(apiServer),
      isSlowNow &&
        `Slow requests are from ${recentWords}. ${byResource.keys().next().value === logins ? loginAdvice : listAdvice}`,
      ...refusalNotes(refusals, view),
      ...readingNotes(
        read,
        read.members.map(({ label }) => label),
        log,
      ),
      isOwn && nowLine(view),
    ],
    data: {
      connections: connections?.length ?? null,
      clients: rows.map(({ name, connections: count, slow }) => ({ name, connections: count, slow: slow ?? null })),
      resources: [...byResource].map(([name, slow]) => ({ name, ...slow })),
      apiServer: apiServerData(apiServer),
      refused: refusals.counted,
      refusedInLog: refusals.logged,
      ...readingData(read),
    },
  };
}

function whyNoClient(view: ClusterView | undefined): string {
  const versions = view?.versions ?? [];
  const older = versions.filter((version) => compareVersions(version, '3.5.0') < 0);
  if (older.length > 0 && older.length === versions.length) return 'etcd logs the client address since 3.5';
  const when = 'etcd names the client only for requests that it served for more than 300 ms';
  return older.length === 0 && versions.length > 0 ? when : `${when}, and only since 3.5`;
}

function connectedText(connections: readonly ClientConnection[] | undefined, clients: number, ports: string): string {
  if (connections === undefined) return `nothing is listening on port ${ports} on this host`;
  if (connections.length === 0) return `no client is connected to port ${ports}`;
  return `${plural(connections, '# connection')} from ${plural(clients, '# client')}`;
}

function slowText(byClient: ReadonlyMap<string, SlowRequests>, byResource: ReadonlyMap<string, SlowRequests>): string {
  const count = [...byResource.values()].reduce((sum, slow) => sum + slow.count, 0);
  if (count === 0) return 'no slow requests in the log';
  const [client] = byClient.keys();
  const [resource] = byResource.keys();
  return `${plural(count, '# slow request')} in the log, most ${client === undefined ? '' : `from ${client}, most `}for ${resource}`;
}

function resourceText([name, slow]: readonly [string, SlowRequests]): string {
  const { count, longestSeconds, longest, bytes, mostly } = slow;
  const keys = longest?.keys ? ` returning ${formatInteger(longest.keys)} keys` : '';
  const from = longest === undefined ? '' : ` from ${longest.key}${keys}`;
  const returned = name === logins ? '' : `${formatBytes(bytes)} returned in total, `;
  return `${name}: ${count} slow, longest ${formatSeconds(longestSeconds)}${from}; ${returned}mostly ${mostly}`;
}
