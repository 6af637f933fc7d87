import { setTimeout as sleep } from 'node:timers/promises';
import { createLocalServers, type LocalServer, pickAnyServer } from '../../../collector/background/local-servers.ts';
import { getOwnKubernetes } from '../../../etcd/transport/connection.ts';
import type { LocalConnection } from '../../../etcd/wal/local-connection.ts';
import { createReaderTally, parseSlowRequest } from '../../../logs/slow-requests.ts';
import { createCommands } from '../../../model/commands/commands.ts';
import type { Step } from '../../../model/core/step.ts';
import { getUniqueLabel } from '../../../model/sample/access.ts';
import { lookBackSeconds } from '../../../model/sample/past-sample.ts';
import type { ClusterSample } from '../../../model/sample/sample.ts';
import { type ReaderSource, toLogReaders } from '../../../model/view/readers.ts';
import type { ServerLogPage, ServerLogRequest } from '../../../model/view/server-log.ts';
import { plural } from '../../../util/format.ts';
import { createLogFolder } from './fold-log.ts';
import { type LogListener, streamLog } from './stream-log.ts';

// What the screen reads only while the user is looking. Each generator runs until its signal aborts it.

export type LogViewContext = {
  readonly connection: LocalConnection;
  readonly sample: ClusterSample;
  readonly signal: AbortSignal;
};

export async function* followServerLog(
  context: LogViewContext,
  request: ServerLogRequest,
): AsyncGenerator<ServerLogPage> {
  const server = await findLogOwner(context, request.memberId);
  const empty = { status: 'unavailable', lines: 0, messages: [] } as const;
  if (server === undefined) {
    yield { ...empty, notes: explainRemoteLog(context, request.memberId) };
    return;
  }
  const { location, memberId } = server;
  const period = request.period ?? { from: Date.now() - lookBackSeconds * 1000 };
  const folder = createLogFolder(location);
  for await (const { source, gaps } of streamLog(location, period, folder.add, context.signal)) {
    const { dropped, ...folded } = folder.list();
    const notes = [
      ...gaps,
      ...(dropped > 0 ? [`${plural(dropped, '# older message is', '# older messages are')} not shown.`] : []),
    ];
    if (source === undefined) yield { ...empty, notes };
    else
      yield { status: period.to === undefined ? 'following' : 'read', memberId, source, ...period, ...folded, notes };
  }
}

async function findLogOwner(
  { connection, sample }: LogViewContext,
  memberId?: string,
): Promise<LocalServer | undefined> {
  const servers = await createLocalServers(connection).findServers(sample);
  return (
    servers.find((server) => memberId !== undefined && server.memberId === memberId) ?? pickAnyServer(servers, sample)
  );
}

function explainRemoteLog({ connection, sample }: LogViewContext, memberId: string | undefined): readonly Step[] {
  const member = sample.members.find(({ id }) => id === memberId) ?? sample.members[0];
  const advice = "No member's log is readable from here. Run etcdoc top as root on an etcd node, and press E there.";
  if (member === undefined) return [advice];
  const label = getUniqueLabel(sample.members, member);
  return [advice, createCommands(connection.distribution).logs({ label, sample: member })];
}

/** The slow reads in the local member's log, from 15 minutes before the call on. */
export async function* followLogReaders(context: LogViewContext): AsyncGenerator<readonly ReaderSource[]> {
  const server = await findLogOwner(context);
  const unavailable = { id: 'etcd-log', label: "etcd's log", rows: [], note: 'needs etcdoc on an etcd node' } as const;
  if (server === undefined) {
    yield [unavailable];
    return;
  }
  const from = Date.now() - lookBackSeconds * 1000;
  const tally = createReaderTally();
  const addEntry: LogListener = (entry) => {
    const request = entry.kind === 'etcd' ? parseSlowRequest(entry.line) : undefined;
    if (request !== undefined) tally.add(request);
  };
  for await (const { source, gaps } of streamLog(server.location, { from }, addEntry, context.signal)) {
    const period = gaps.length > 0 ? 'partly read' : `last ${Math.round((Date.now() - from) / 60_000)}m`;
    yield [
      source === undefined ? { ...unavailable, note: 'not found on this host' } : toLogReaders(tally.list(), period),
    ];
  }
}

/** A scrape costs the API server more than most requests do. The second one comes sooner, to show the present. */
const scrapeMs = { second: 3000, later: 10_000 };

export async function* followApiReaders({
  connection,
  signal,
}: LogViewContext): AsyncGenerator<readonly ReaderSource[]> {
  const access = getOwnKubernetes(connection);
  if (access === undefined) {
    yield [{ id: 'api-server', label: 'API server', rows: [], note: 'needs a kubeconfig (ETCDOC_KUBECONFIG)' }];
    return;
  }
  const { createApiReadCounter } = await import('../../../etcd/kubernetes/api-reads.ts');
  const scrape = createApiReadCounter(access, signal);
  for (let waitMs = scrapeMs.second; ; waitMs = scrapeMs.later) {
    yield await scrape();
    await sleep(waitMs, undefined, { signal });
  }
}
