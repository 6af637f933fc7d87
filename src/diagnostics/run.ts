import { parseEndpoint } from '../collector/wire/endpoint.ts';
import { createMemberClients } from '../collector/wire/member-clients.ts';
import { type ConnectionHere, etcdBehind, placeIn } from '../collector/write-log/connection-here.ts';
import { logOwnerIn } from '../collector/write-log/log-owner.ts';
import { type Ask, agreeTo, type Plan, type Question } from '../model/basics/consent.ts';
import type { DiagnosticEvent } from '../model/basics/diagnostic.ts';
import type { ClusterView } from '../model/view/view.ts';
import { closing } from '../system/closing.ts';
import { canBlockOn, runBlockingReads } from '../system/guarded-fs/blocking-reads.ts';
import { portOf } from '../text/host.ts';
import {
  type Diagnostic,
  type DiagnosticContext,
  type HostPlace,
  type HostSubject,
  type LoadChoice,
  type LogChoice,
  notKnown,
  withResult,
} from './diagnostic.ts';
import type { EarlierKeys } from './keyspace/earlier.ts';

export type Subject = {
  /** Undefined if nothing is known about the cluster. */
  readonly view: ClusterView | undefined;
  readonly connection: ConnectionHere;
  readonly log?: LogChoice | undefined;
  readonly load?: LoadChoice | undefined;
  readonly backups?: string | undefined;
  readonly earlier?: EarlierKeys | undefined;
};

/** A run opens and closes its own connections. */
export type DiagnosticRun = (signal: AbortSignal) => AsyncGenerator<DiagnosticEvent>;

/** The only way to run a diagnostic, so that no prompt can be skipped. Returns undefined if the user declines. */
export async function prepareDiagnostic(
  diagnostic: Diagnostic,
  input: Subject,
  confirm: Ask,
): Promise<DiagnosticRun | undefined> {
  return agreeTo(await planRun(diagnostic, input), confirm);
}

async function planRun(
  diagnostic: Diagnostic,
  { view: inputView, connection, log = {}, load = {}, backups, earlier }: Subject,
): Promise<Plan<DiagnosticRun>> {
  if (diagnostic.needs === 'nothing')
    return { question: undefined, run: (signal) => withResult(diagnostic, diagnostic.run({ signal })) };
  const view = inputView !== undefined && inputView.members.length > 0 ? inputView : undefined;
  if (diagnostic.needs === 'host') {
    const location = await locateEtcd(connection, view?.clusterId);
    // Explicitly named files can be read even if etcd is not local.
    if (location.why !== undefined && log.files === undefined && backups === undefined) {
      const partial = view && diagnostic.effect === 'read' ? diagnostic.elsewhere?.(view, location.why) : undefined;
      const result = Promise.resolve(partial ?? notKnown(location.why));
      return { question: undefined, run: () => withResult(diagnostic, result) };
    }
    const input: HostSubject = { view, place: location, log, backups };
    const text = await diagnostic.asks?.(input);
    const confirmed = text !== undefined;
    const run: DiagnosticRun = (signal) =>
      withResult(diagnostic, diagnostic.run({ ...input, agreed: confirmed, signal }));
    return { question: toPrompt(text), run };
  }
  if (view === undefined) throw new Error('no member is known yet');
  const input = { view, connection, load };
  const text = await diagnostic.asks?.(input);
  const confirmed = text !== undefined;
  return {
    question: toPrompt(text),
    async *run(signal) {
      using clients = closing(createMemberClients(view, connection));
      const { client, writer } = clients;
      const deadlineMs = connection.commandTimeoutMs;
      const context: DiagnosticContext = { ...input, agreed: confirmed, client, signal, deadlineMs, earlier };
      const running = diagnostic.effect === 'write' ? diagnostic.run({ ...context, writer }) : diagnostic.run(context);
      yield* withResult(diagnostic, running);
    },
  };
}

const toPrompt = (text: string | undefined): Question | undefined => (text === undefined ? undefined : { text });

async function locateEtcd(connection: ConnectionHere, clusterId: string | undefined): Promise<HostPlace> {
  const { hostRoot: root = '/', distribution, endpoints } = connection;
  const { found, why: problem } = await etcdBehind(connection, clusterId);
  const [server, ...others] = found;
  if (problem !== undefined && (server === undefined || others.length > 0))
    return { root, clientPorts: [], why: problem };
  const endpointPorts = endpoints.map(parseEndpoint).map(portOf);
  const clientPorts =
    server?.clientPorts ?? (endpointPorts.length === 0 ? [defaultClientPort] : [...new Set(endpointPorts)]);
  const isUnverified =
    server !== undefined && connection.dataDir === undefined && (await logOwnerIn(placeIn(server))) === undefined;
  // Diagnostics read these directories with blocking calls.
  const hung = await runBlockingReads(() =>
    [server?.dataDir, server?.walDir].find((path) => path && !canBlockOn(path)),
  );
  if (hung !== undefined) {
    const problem = `the file system of ${hung} is not responding`;
    return { root, distribution, ...server, clientPorts, dataDir: undefined, walDir: undefined, why: problem };
  }
  return { root, distribution, ...server, clientPorts, isUnchecked: isUnverified };
}

const defaultClientPort = 2379;
