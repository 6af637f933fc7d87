import type { EtcdLocation } from '../../etcd/discovery/etcd-location.ts';
import { canSeeProcesses } from '../../etcd/discovery/visibility.ts';
import { openHostWithProc } from '../../etcd/host/kernel-files.ts';
import {
  type ApiServerSummary,
  buildApiServerNotes,
  createApiServerLog,
  formatApiRequest,
  toApiServerData,
} from '../../logs/api-server.ts';
import { type LineStats, mergeLineStats, toLineStats } from '../../logs/line-stats.ts';
import type { LogLine } from '../../logs/parse/log-entry.ts';
import { type LogReadResult, readServerLog } from '../../logs/read.ts';
import {
  buildLogGapNotes,
  buildLogReadNotes,
  explainEmptyLog,
  findLogEnd,
  isLogFromCluster,
  isNearLogEnd,
  type LogReadData,
  recentLogLabel,
  summarizeLogGaps,
  toLogReadData,
} from '../../logs/read-summary.ts';
import {
  createReaderTally,
  createSlowRequestTally,
  parseSlowRequest,
  readLargeResponse,
  type SlowRequests,
  toLineCounts,
} from '../../logs/slow-requests.ts';
import { listAdvice } from '../../model/commands/log-advice.ts';
import { isPresent } from '../../model/core/step.ts';
import { compareVersions } from '../../model/sample/versions.ts';
import { areLinesUsual } from '../../model/summary/usual-lines.ts';
import { type ReaderSource, toLogReaders } from '../../model/view/readers.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { createProgress } from '../../system/progress.ts';
import { formatBytes, formatInteger, formatSeconds, orDash, plural } from '../../util/format.ts';
import { sumBy } from '../../util/math.ts';
import { formatDayTime } from '../../util/time.ts';
import { describeClusterNow, describeUnloggedReads, summarizeApiServerGap } from './cluster-notes.ts';
import { type ClientConnection, listClientConnections } from './connections.ts';
import { type Conclusion, concludeUnknown, type Diagnostic, type HostContext } from './diagnostic.ts';
import {
  buildRejectionNotes,
  countRejections,
  createRejectionTally,
  type Rejections,
  summarizeRejections,
} from './rejections.ts';
import { buildReaderNotes, scrapeApiReaders, summarizeReaders, toReaderData } from './top-readers.ts';

type SlowGroups = ReadonlyMap<string, SlowRequests>;

type ClientEvidence = {
  readonly connections: readonly ClientConnection[] | undefined;
  readonly byClient: SlowGroups;
  readonly byResource: SlowGroups;
  readonly apiServer: ApiServerSummary;
  readonly readers: readonly ReaderSource[];
  readonly rejections: Rejections;
  readonly read: LogReadResult;
  readonly isSameCluster: boolean;
  /** The cluster always has about this many slow requests, as `diagnose logs` would say. */
  readonly areSlowUsual: boolean;
};

const maxRows = 30;
const maxResources = 8;
const loginResource = 'logins';
const loginAdvice =
  'Each login runs bcrypt, which is CPU-intensive. Make the client reuse its token, or use client certificates.';

type ClientRow = { readonly name: string; readonly connections: number; readonly slow: SlowRequests | null };

type LocalClientsData = LogReadData & {
  readonly connections: number | null;
  readonly clients: readonly ClientRow[];
  readonly resources: readonly (SlowRequests & { readonly name: string })[];
  readonly apiServer: ReturnType<typeof toApiServerData>;
  readonly readers: ReturnType<typeof toReaderData>;
  readonly refused: Rejections['counted'];
  readonly refusedInLog: Rejections['logged'];
};

/** Away from etcd's host, only the metrics are available. */
type ClientsData = LocalClientsData | Pick<LocalClientsData, 'refused' | 'readers'>;

export const clientsDiagnostic: Diagnostic<ClientsData> = {
  id: 'clients',
  title: 'Connected clients, slow and rejected requests',
  summary: 'list connected clients, and slow and rejected requests',
  effect: 'read',
  needs: 'host',
  usesRates: true,
  help: "Reads the connections to the client port from this host's kernel, and slow requests from the logs of etcd and the API server. Shows rejected requests from the metrics. With a kubeconfig, it scrapes the API server for the top readers. Sends no request to etcd.",
  flags: ['--log-file', '--since'],
  examples: [['List the clients of the member on this host', 'sudo etcdoc diagnose clients']],
  hasNamedFiles: ({ log }) => log.files !== undefined,
  async *run(context) {
    const { location, signal } = context;
    const scraping = scrapeApiReaders(context);
    yield createProgress(0, 1, 'listing connections');
    const allConnections = await listClientConnections(openHostWithProc(location.root), location, signal);
    if (signal.aborted) return undefined;
    const connections = allConnections?.filter((connection) => !isGateway(connection, location));
    const getName = (peer: ClientConnection) => (isGateway(peer, location) ? '(over HTTP)' : peer.process?.name);
    const processes = new Map(allConnections?.map((peer) => [`${peer.from.address} ${peer.from.port}`, getName(peer)]));
    const rejected = createRejectionTally();
    const byClient = createSlowRequestTally();
    // etcd logs a slow request when serving it and again when applying it, so these counts must not be added.
    const [served, applied] = [createSlowRequestTally(), createSlowRequestTally()];
    const apiServerLog = createApiServerLog(context);
    const logReaders = createReaderTally();
    const slowLines = new Map<string, LineStats>();
    const addLine = (line: LogLine) => {
      rejected.add(line);
      const request = parseSlowRequest(line);
      if (request === undefined) return;
      logReaders.add(request);
      const { from, method, seconds, bytes } = request;
      const kind = from === undefined ? 'applied' : 'served';
      const large = readLargeResponse(line) === undefined ? undefined : { count: 1, bytes, line };
      slowLines.set(kind, mergeLineStats(slowLines.get(kind), toLineStats(line, seconds, large)));
      const resource = request.resource ?? (method === 'Authenticate' ? loginResource : 'no key');
      const client = from && formatClient(from.address, processes.get(`${from.address} ${from.port}`));
      if (client !== undefined)
        byClient.add(client, request, resource === loginResource ? method : `${method} ${resource}`);
      if (client === undefined) applied.add(resource, request, method);
      else served.add(resource, request, `${method} by ${client}`);
    };
    const read = yield* readServerLog(context, { onLine: addLine, onTrace: apiServerLog.addLine });
    const apiServer = yield* apiServerLog.finish();
    const apiReaders = await scraping;
    if (read === undefined || signal.aborted) return undefined;
    const period = read.from === undefined ? 'all lines' : `since ${formatDayTime(read.from)}`;
    const readers = [toLogReaders(logReaders.list(), period), ...apiReaders];
    const byResource = served.groups().size > 0 ? served.groups() : applied.groups();
    const isSameCluster = isLogFromCluster(read, context.view, context.log);
    const view = isSameCluster ? context.view : undefined;
    const rejections = { counted: view ? countRejections(view) : [], logged: rejected.groups() };
    const evidence = { connections, byClient: byClient.groups(), byResource, apiServer, readers, rejections, read };
    const isUsual = (stats: LineStats) => areLinesUsual(toLineCounts({ countedBy: 'slowApplyPerSecond' }, stats), view);
    const areSlowUsual = slowLines.size > 0 && [...slowLines.values()].every(isUsual);
    return conclude({ ...evidence, isSameCluster, areSlowUsual }, { ...context, view });
  },
  async runRemote(context, reason) {
    const { view } = context;
    const rejections = { counted: countRejections(view), logged: [] };
    const rejected = summarizeRejections(rejections, view);
    const readers = await scrapeApiReaders(context);
    if (rejected === undefined && readers.length === 0) return concludeUnknown(reason);
    return {
      level: 'unknown',
      headline: [rejected, summarizeReaders(readers), `connections are unknown: ${reason}`]
        .filter(isPresent)
        .join('; '),
      steps: [...buildReaderNotes(readers), ...buildRejectionNotes(rejections, view)],
      data: { refused: rejections.counted, readers: toReaderData(readers) },
    };
  },
};

/** etcd's gRPC gateway connects to etcd itself. In K3s, the same process is also the API server, a real client. */
const isGateway = ({ process }: ClientConnection, { pid }: EtcdLocation): boolean =>
  process?.name === 'etcd' && (pid === undefined || pid === process.pid);

const formatClient = (address: string, process: string | undefined) =>
  process === undefined ? address : `${address} ${process}`;

function conclude(evidence: ClientEvidence, { view, location, log }: HostContext): Conclusion<ClientsData> {
  const { connections, byClient, byResource, apiServer, readers, rejections, read, isSameCluster, areSlowUsual } =
    evidence;
  const byName = Map.groupBy(connections ?? [], ({ from, process }) => formatClient(from.address, process?.name));
  const countConnections = (name: string) => byName.get(name)?.length ?? 0;
  const connected = [...byName.keys()].toSorted((a, b) => countConnections(b) - countConnections(a));
  const names = [...new Set([...byClient.keys(), ...connected])];
  const rows = names.map((name) => ({ name, connections: countConnections(name), slow: byClient.get(name) }));
  const lastTimes = [...byResource.values(), ...apiServer.slow].map(({ last }) => last);
  const end = findLogEnd(read, log, lastTimes);
  const unusual = [...(areSlowUsual ? [] : byResource.values()), ...apiServer.slow];
  const isSlowNow = unusual.some(({ last }) => isNearLogEnd(last, end));
  const missing = summarizeLogGaps(read);
  const areConnectionsHidden =
    connections === undefined && log.files === undefined && !canSeeProcesses(location.visibility);
  const apiServerGap = summarizeApiServerGap(apiServer);
  return {
    level: isSlowNow ? 'warning' : 'ok',
    isIncomplete: read.lines === 0 || areConnectionsHidden || (missing ?? apiServerGap) !== undefined,
    headline: [
      (connections !== undefined || log.files === undefined) && describeConnections(connections, byName.size, location),
      summarizeRejections(rejections, view),
      read.lines === 0 ? explainEmptyLog(read) : summarizeSlowRequests(byClient, byResource),
      areSlowUsual && 'that is usual for this cluster',
      summarizeReaders(readers),
      read.lines > 0 && missing,
      apiServerGap,
      ...apiServer.slow.slice(0, 1).map((top) => `most slow API server requests are ${formatApiRequest(top)}`),
    ]
      .filter(isPresent)
      .join('; '),
    table: {
      columns: ['CLIENT', 'CONNECTIONS', 'SLOW', 'LONGEST', 'RETURNED', 'TOP REQUEST'],
      rows: rows
        .slice(0, maxRows)
        .map(({ name, connections: count, slow }) => [
          name,
          connections === undefined ? '-' : String(count),
          String(slow?.count ?? 0),
          orDash(slow?.longestSeconds, formatSeconds),
          orDash(slow?.bytes, formatBytes),
          slow?.mostly ?? '',
        ]),
    },
    steps: [
      ...buildLogGapNotes(read),
      byName.size > 0 &&
        !canSeeProcesses(location.visibility) &&
        "Local clients are not named, because this pod cannot see the host's processes.",
      rows.length > maxRows && `${rows.length - maxRows} more clients are not shown.`,
      ...buildReaderNotes(readers),
      ...[...byResource].slice(0, maxResources).map(describeResource),
      byResource.size > maxResources &&
        `-o json lists ${plural(byResource.size - maxResources, '# more resource')} with slow requests.`,
      byClient.size === 0 && byResource.size > 0 && `This log does not name the clients: ${explainNoClient(view)}.`,
      ...buildApiServerNotes(apiServer),
      isSlowNow &&
        `Slow requests are from ${recentLogLabel}. ${byResource.keys().next().value === loginResource ? loginAdvice : listAdvice}`,
      ...buildRejectionNotes(rejections, view),
      describeUnloggedReads(view),
      ...buildLogReadNotes(read, read.members, log),
      isSameCluster && describeClusterNow(view),
    ],
    data: {
      connections: connections?.length ?? null,
      clients: rows.map((row) => ({ ...row, slow: row.slow ?? null })),
      resources: [...byResource].map(([name, slow]) => ({ name, ...slow })),
      apiServer: toApiServerData(apiServer),
      readers: toReaderData(readers),
      refused: rejections.counted,
      refusedInLog: rejections.logged,
      ...toLogReadData(read),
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

function describeConnections(
  connections: ClientEvidence['connections'],
  count: number,
  location: EtcdLocation,
): string {
  const ports = location.clientPorts.join(', ');
  if (connections === undefined)
    return canSeeProcesses(location.visibility)
      ? `nothing is listening on port ${ports} on this host`
      : `connections are unknown: nothing is listening on port ${ports} in this pod's network`;
  if (connections.length === 0) return `no client is connected to port ${ports}`;
  return `${plural(connections, '# connection')} from ${plural(count, '# client')}`;
}

function summarizeSlowRequests(byClient: SlowGroups, byResource: SlowGroups): string {
  const count = sumBy([...byResource.values()], (slow) => slow.count);
  if (count === 0) return 'no slow requests in the log';
  const [client] = byClient.keys();
  const [resource] = byResource.keys();
  return `${plural(count, '# slow request')} in the log, most ${client === undefined ? '' : `from ${client}, most `}for ${resource}`;
}

function describeResource([name, slow]: readonly [string, SlowRequests]): string {
  const { count, longestSeconds, longest, bytes, mostly } = slow;
  const keys = longest?.keys ? ` returning ${formatInteger(longest.keys)} keys` : '';
  const from = longest === undefined ? '' : ` from ${longest.key}${keys}`;
  const returned = name === loginResource ? '' : `${formatBytes(bytes)} returned in total, `;
  return `${name}: ${count} slow, longest ${formatSeconds(longestSeconds)}${from}; ${returned}mostly ${mostly}`;
}
