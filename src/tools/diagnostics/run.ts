import type { EtcdLocation } from '../../etcd/discovery/etcd-location.ts';
import { canSeePath, detectVisibility, explainInvisible, hasNoAddress } from '../../etcd/discovery/visibility.ts';
import { getOwnKubernetes } from '../../etcd/transport/connection.ts';
import { parseEndpoint } from '../../etcd/transport/endpoint.ts';
import { createMemberClients, type MemberClients } from '../../etcd/transport/member-clients.ts';
import { findQueriedEtcd, type LocalConnection, toDataLocation } from '../../etcd/wal/local-connection.ts';
import { findWalOwner, resolveWalDirectory } from '../../etcd/wal/wal-files.ts';
import type { LogSelection } from '../../logs/sources/log-selection.ts';
import { type AskUser, type ConsentPrompt, type GuardedRun, requireConsent } from '../../model/core/consent.ts';
import type { DiagnosticEvent, DiagnosticResult } from '../../model/core/diagnostic.ts';
import type { CheckThresholds } from '../../model/metrics/thresholds.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { toDisposable } from '../../system/disposable.ts';
import { runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import { findHungPath, guardedFs } from '../../system/guarded-fs/guarded-fs.ts';
import { getUrlPort } from '../../util/address.ts';
import {
  concludeUnknown,
  type Diagnostic,
  type DiagnosticContext,
  type HostInput,
  type LoadOptions,
  streamEvents,
} from './diagnostic.ts';
import type { KeyspaceBaseline } from './keyspace/baseline.ts';

export type DiagnosticInput = {
  /** Undefined if nothing is known about the cluster. */
  readonly view: ClusterView | undefined;
  readonly connection: LocalConnection;
  readonly log?: LogSelection | undefined;
  readonly load?: LoadOptions | undefined;
  readonly backups?: string | undefined;
  /** Defaults to those of the view. */
  readonly backupThresholds?: CheckThresholds | undefined;
  readonly verifySeconds?: HostInput['verifySeconds'];
  readonly baseline?: KeyspaceBaseline | undefined;
};

/** A run opens and closes its own connections. */
export type DiagnosticRun<Data = unknown> = (signal: AbortSignal) => AsyncGenerator<DiagnosticEvent<Data>>;

const defaultClientPort = 2379;

/** The only way to run a diagnostic, so that no prompt can be skipped. Returns undefined if the user declines. */
export async function prepareDiagnostic<Data>(
  diagnostic: Diagnostic<Data>,
  input: DiagnosticInput,
  confirm: AskUser,
): Promise<DiagnosticRun<Data> | undefined> {
  return requireConsent(await planRun(diagnostic, input), confirm);
}

/** Runs a diagnostic that needs no confirmation, and discards its progress. */
export async function collectDiagnosticResult<Data>(
  diagnostic: Diagnostic<Data>,
  input: DiagnosticInput,
  signal: AbortSignal,
): Promise<DiagnosticResult<Data>> {
  const run = await prepareDiagnostic(diagnostic, input, async () => false);
  for await (const event of run?.(signal) ?? []) if (event.kind === 'result') return event.result;
  signal.throwIfAborted();
  throw new Error(`${diagnostic.id} returned no result`);
}

async function planRun<Data>(
  diagnostic: Diagnostic<Data>,
  options: DiagnosticInput,
): Promise<GuardedRun<DiagnosticRun<Data>>> {
  const {
    connection,
    log = {},
    load = {},
    backups,
    backupThresholds = options.view?.backupThresholds,
    baseline,
  } = options;
  if (diagnostic.needs === 'nothing')
    return { prompt: undefined, run: (signal) => streamEvents(diagnostic, diagnostic.run({ signal })) };
  const view = options.view?.members.length ? options.view : undefined;
  if (diagnostic.needs === 'host') {
    const location = await locateEtcd(connection, view);
    const input: HostInput = {
      view,
      location,
      log,
      kubernetes: getOwnKubernetes(connection),
      backups,
      backupThresholds,
      verifySeconds: options.verifySeconds,
    };
    const reader = diagnostic.effect === 'read' ? diagnostic : undefined;
    if (location.problem !== undefined && !reader?.hasNamedFiles?.(input)) {
      const { problem } = location;
      const runRemote = (signal: AbortSignal) =>
        (view && reader?.runRemote?.({ ...input, view, signal }, problem)) ?? Promise.resolve(concludeUnknown(problem));
      return { prompt: undefined, run: (signal) => streamEvents(diagnostic, runRemote(signal)) };
    }
    const text = await diagnostic.getPrompt?.(input);
    const confirmed = text !== undefined;
    const run: DiagnosticRun<Data> = async function* (signal) {
      using clients = openClientsLazily(view, connection);
      yield* streamEvents(diagnostic, diagnostic.run({ ...input, confirmed, signal, client: clients.client }));
    };
    return { prompt: toPrompt(text), run };
  }
  if (connection.kubernetes?.isOnlySource) {
    const result = concludeUnknown("a kubeconfig does not reach etcd's API: run etcdoc in a shell on an etcd node");
    return { prompt: undefined, run: () => streamEvents(diagnostic, Promise.resolve(result)) };
  }
  if (view === undefined) throw new Error('no member is known yet');
  const input = { view, connection, load };
  const text = await diagnostic.getPrompt?.(input);
  const confirmed = text !== undefined;
  return {
    prompt: toPrompt(text),
    async *run(signal) {
      using clients = toDisposable(createMemberClients(view, connection));
      const { client, writer } = clients;
      const deadlineMs = connection.commandTimeoutMs;
      const context: DiagnosticContext = { ...input, confirmed, client, signal, deadlineMs, baseline };
      const running = diagnostic.effect === 'write' ? diagnostic.run({ ...context, writer }) : diagnostic.run(context);
      yield* streamEvents(diagnostic, running);
    },
  };
}

/** A host diagnostic must also run while no member is known, or the certificates are unusable. */
function openClientsLazily(view: ClusterView | undefined, connection: LocalConnection) {
  let clients: MemberClients | undefined;
  const client = (memberId: string) => {
    clients ??= createMemberClients(view ?? { members: [] }, connection);
    return clients.client(memberId);
  };
  return toDisposable({ client, close: () => clients?.close() });
}

const toPrompt = (text: string | undefined): ConsentPrompt | undefined => (text === undefined ? undefined : { text });

export async function locateEtcd(connection: LocalConnection, view: ClusterView | undefined): Promise<EtcdLocation> {
  const { hostRoot: root = '/', distribution, endpoints } = connection;
  const { found, reason, couldBeLocal } = await findQueriedEtcd(connection, view?.clusterId);
  const [server, ...others] = found;
  const isAbsent = server === undefined ? !couldBeLocal : await isUnusedInstallation(server, connection, view);
  const visibility = await runDeferredReads(() =>
    detectVisibility(connection, { isElsewhere: isAbsent && isServedElsewhere(view?.members) }),
  );
  const invisible = explainInvisible(visibility, "etcd's host");
  if (visibility.kind === 'remote' || (reason !== undefined && (server === undefined || others.length > 0))) {
    const isSearchBlind = visibility.kind === 'pod' && !couldBeLocal && !canSeePath(visibility, root);
    const problem = reason === undefined || isSearchBlind || hasNoAddress(connection) ? invisible : reason;
    return { root, visibility, clientPorts: [], problem };
  }
  const endpointPorts = endpoints.map(parseEndpoint).map(getUrlPort);
  const clientPorts =
    server?.clientPorts ?? (endpointPorts.length === 0 ? [defaultClientPort] : [...new Set(endpointPorts)]);
  const location = { root, visibility, distribution, ...server, clientPorts };
  const withoutDirectories = { ...location, dataDir: undefined, walDir: undefined };
  const data = server && toDataLocation(server);
  const needsOwner = server !== undefined && (connection.dataDir === undefined || visibility.kind === 'pod');
  const lacksOwner = needsOwner && (await findWalOwner(data)) === undefined;
  const hung = await findHungPath([server?.dataDir, server?.walDir]);
  if (hung !== undefined) return { ...withoutDirectories, problem: `the file system of ${hung} is not responding` };
  // The directory can exist in the container only as the parent of a mounted file.
  if (data && lacksOwner && !canSeePath(visibility, await resolveWalDirectory(data))) return withoutDirectories;
  return { ...location, isUnverified: lacksOwner && connection.dataDir === undefined };
}

/** An etcd package can be installed without ever running. If its address responds all the same, that is a tunnel. */
async function isUnusedInstallation(
  { pid, dataDir }: Pick<EtcdLocation, 'pid' | 'dataDir'>,
  { endpoints }: LocalConnection,
  view: ClusterView | undefined,
): Promise<boolean> {
  const responds = view?.members.some(({ sample }) => sample.status && endpoints.includes(sample.endpoint));
  return responds === true && pid === undefined && dataDir !== undefined && (await guardedFs.exists(dataDir)) === false;
}

/** A local address can be a tunnel. Only a member with a local process has host metrics that no daemon relayed. */
const isServedElsewhere = (members: ClusterView['members'] = []): boolean =>
  members.some(({ access }) => access !== 'down') &&
  members.every(({ sample: { host } }) => host === undefined || host.from !== undefined);
