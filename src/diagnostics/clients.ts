import { formatBytes, formatInteger, formatSeconds, plural } from '../model/basics/format.ts';
import { compareVersions } from '../model/sample/versions.ts';
import type { ClusterView } from '../model/view/view.ts';
import {
  countedRefusals,
  createRefusalTally,
  type Refusals,
  refusalNotes,
  refusedSummary,
} from './clients/refusal-words.ts';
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
import type { LogLine } from './server-log/parse/log-entry.ts';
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

export const clients: Diagnostic = {
  id: 'clients',
  title: 'Connected clients, slow and rejected requests',
  effect: 'read',
  needs: 'host',
  help: "Reads the connections to the client port from this host's kernel, and slow requests from the logs of etcd and the API server. Shows rejected requests from the metrics. Sends no request to etcd.",
  async *run(context) {
    const { place, signal } = context;
    yield progress(0, 1, 'listing connections');
    const allConnections = await clientConnections(hostWithProcesses(place.root), place, signal);
    if (signal.aborted) return undefined;
    const connections = allConnections?.filter((connection) => !isGateway(connection, place));
    const getName = (peer: ClientConnection) => (isGateway(peer, place) ? '(over HTTP)' : peer.process?.name);
    const processes = new Map(allConnections?.map((peer) => [`${peer.from.address} ${peer.from.port}`, getName(peer)]));
    const rejected = createRefusalTally();
    const byClient = createTally();
    // etcd logs a slow request when serving it and again when applying it, so these counts must not be added.
    const [served, applied] = [createTally(), createTally()];
    const apiServerLog = createApiServerLog(context);
    const addLine = (line: LogLine) => {
      rejected.take(line);
      const request = requestIn(line);
      if (request === undefined) return;
      const { from, method } = request;
      const resource = request.resource ?? (method === 'Authenticate' ? logins : 'no key');
      const client = from && formatClient(from.address, processes.get(`${from.address} ${from.port}`));
      if (client !== undefined) byClient.add(client, request, resource === logins ? method : `${method} ${resource}`);
      if (client === undefined) applied.add(resource, request, method);
      else served.add(resource, request, `${method} by ${client}`);
    };
    const read = yield* readServerLog(context, { line: addLine, trace: apiServerLog.addLine });
    const apiServer = yield* apiServerLog.finish();
    if (read === undefined || signal.aborted) return undefined;
    const byResource = served.groups().size > 0 ? served.groups() : applied.groups();
    const isSameCluster = isOfCluster(read, context);
    const view = isSameCluster ? context.view : undefined;
    const rejections = { counted: view ? countedRefusals(view) : [], logged: rejected.groups() };
    const evidence = { connections, byClient: byClient.groups(), byResource, apiServer, rejections, read };
    return conclude({ ...evidence, isOwn: isSameCluster }, { ...context, view });
  },
  elsewhere(view, reason) {
    const rejections = { counted: countedRefusals(view), logged: [] };
    const rejected = refusedSummary(rejections, view);
    if (rejected === undefined) return undefined;
    return {
      verdict: 'unknown',
      summary: `${rejected}; connections are unknown: ${reason}`,
      notes: refusalNotes(rejections, view),
      data: { refused: rejections.counted },
    };
  },
};

/** etcd's gRPC gateway connects to etcd itself. In K3s, the same process is also the API server, a real client. */
const isGateway = ({ process }: ClientConnection, { pid }: HostPlace): boolean =>
  process?.name === 'etcd' && (pid === undefined || pid === process.pid);

const formatClient = (address: string, process: string | undefined) =>
  process === undefined ? address : `${address} ${process}`;

type SlowGroups = ReadonlyMap<string, SlowRequests>;

type ClientEvidence = {
  readonly connections: readonly ClientConnection[] | undefined;
  readonly byClient: SlowGroups;
  readonly byResource: SlowGroups;
  readonly apiServer: ApiServerRead;
  readonly rejections: Refusals;
  readonly read: LogRead;
  /** Whether the log belongs to the monitored cluster. */
  readonly isOwn: boolean;
};

const logins = 'logins';
const loginAdvice =
  'Each login runs bcrypt, which is CPU-intensive. Make the client reuse its token, or use client certificates.';
const listAdvice = 'Paginate large lists, or replace them with a watch.';

const maxRows = 30;
const maxResources = 8;

function conclude(
  { connections, byClient, byResource, apiServer, rejections, read, isOwn: isSameCluster }: ClientEvidence,
  { view, place, log }: HostContext,
): Conclusion {
  const byName = Map.groupBy(connections ?? [], ({ from, process }) => formatClient(from.address, process?.name));
  const countConnections = (name: string) => byName.get(name)?.length ?? 0;
  const connected = [...byName.keys()].toSorted((a, b) => countConnections(b) - countConnections(a));
  const names = [...new Set([...byClient.keys(), ...connected])];
  const rows = names.map((name) => ({ name, connections: countConnections(name), slow: byClient.get(name) }));
  const lastTimes = [...byResource.values(), ...apiServer.slow].map(({ last }) => last);
  const end = endOf(read, log, lastTimes);
  const isSlowNow = lastTimes.some((last) => isRecent(last, end));
  const ports = place.clientPorts.join(', ');
  const missing = missingText(read);
  return {
    verdict: isSlowNow ? 'warning' : read.lines === 0 || missing !== undefined ? 'unknown' : 'ok',
    summary: [
      ...(connections === undefined && log.files !== undefined
        ? []
        : [describeConnections(connections, byName.size, ports)]),
      ...[refusedSummary(rejections, view) ?? []].flat(),
      read.lines === 0 ? noLineText(read) : summarizeSlowRequests(byClient, byResource),
      ...(missing === undefined || read.lines === 0 ? [] : [missing]),
      ...apiServer.slow.slice(0, 1).map((top) => `most slow API server requests are ${nameOf(top)}`),
    ].join('; '),
    table: {
      columns: ['CLIENT', 'CONNECTIONS', 'SLOW', 'LONGEST', 'ANSWERS', 'MOSTLY'],
      rows: rows
        .slice(0, maxRows)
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
      rows.length > maxRows && `${rows.length - maxRows} more clients are not shown.`,
      ...[...byResource].slice(0, maxResources).map(describeResource),
      byClient.size === 0 && byResource.size > 0 && `This log does not name the clients: ${explainNoClient(view)}.`,
      ...apiServerNotes(apiServer),
      isSlowNow &&
        `Slow requests are from ${recentWords}. ${byResource.keys().next().value === logins ? loginAdvice : listAdvice}`,
      ...refusalNotes(rejections, view),
      ...readingNotes(read, read.members, log),
      isSameCluster && nowLine(view),
    ],
    data: {
      connections: connections?.length ?? null,
      clients: rows.map(({ name, connections: count, slow }) => ({ name, connections: count, slow: slow ?? null })),
      resources: [...byResource].map(([name, slow]) => ({ name, ...slow })),
      apiServer: apiServerData(apiServer),
      refused: rejections.counted,
      refusedInLog: rejections.logged,
      ...readingData(read),
    },
  };
}

function explainNoClient(view: ClusterView | undefined): string {
  const versions = view?.versions ?? [];
  const older = versions.filter((version) => compareVersions(version, '3.5.0') < 0);
  if (older.length > 0 && older.length === versions.length) return 'etcd logs the client address since 3.5';
  const condition = 'etcd names the client only for requests that it served for more than 300 ms';
  return older.length === 0 && versions.length > 0 ? condition : `${condition}, and only since 3.5`;
}

function describeConnections(connections: ClientEvidence['connections'], count: number, ports: string): string {
  if (connections === undefined) return `nothing is listening on port ${ports} on this host`;
  if (connections.length === 0) return `no client is connected to port ${ports}`;
  return `${plural(connections, '# connection')} from ${plural(count, '# client')}`;
}

function summarizeSlowRequests(byClient: SlowGroups, byResource: SlowGroups): string {
  const count = [...byResource.values()].reduce((sum, slow) => sum + slow.count, 0);
  if (count === 0) return 'no slow requests in the log';
  const [client] = byClient.keys();
  const [resource] = byResource.keys();
  return `${plural(count, '# slow request')} in the log, most ${client === undefined ? '' : `from ${client}, most `}for ${resource}`;
}

function describeResource([name, slow]: readonly [string, SlowRequests]): string {
  const { count, longestSeconds, longest, bytes, mostly } = slow;
  const keys = longest?.keys ? ` returning ${formatInteger(longest.keys)} keys` : '';
  const from = longest === undefined ? '' : ` from ${longest.key}${keys}`;
  const returned = name === logins ? '' : `${formatBytes(bytes)} returned in total, `;
  return `${name}: ${count} slow, longest ${formatSeconds(longestSeconds)}${from}; ${returned}mostly ${mostly}`;
}
