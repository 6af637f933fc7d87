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
  type HostPlace,
  type HostSubject,
  type LoadChoice,
  type LogChoice,
  notKnown,
  withResult,
} from './diagnostic.ts';
import type { EarlierKeys } from './keyspace/earlier.ts';

/** What a run is about. */
export type Subject = {
  /** Undefined while nothing is known of the cluster. */
  readonly view: ClusterView | undefined;
  readonly connection: ConnectionHere;
  readonly log?: LogChoice | undefined;
  readonly load?: LoadChoice | undefined;
  readonly backups?: string | undefined;
  readonly earlier?: EarlierKeys | undefined;
};

/** Runs a diagnostic on the members of a view, or on this host. It opens its own connections and closes them at the end. */
export type DiagnosticRun = (signal: AbortSignal) => AsyncGenerator<DiagnosticEvent>;

/** The only way to run a diagnostic: asks what it has to ask first. Undefined when the person does not agree. */
export async function prepareDiagnostic(
  diagnostic: Diagnostic,
  subject: Subject,
  ask: Ask,
): Promise<DiagnosticRun | undefined> {
  return agreeTo(await planOf(diagnostic, subject), ask);
}

async function planOf(
  diagnostic: Diagnostic,
  { view: seen, connection, log = {}, load = {}, backups, earlier }: Subject,
): Promise<Plan<DiagnosticRun>> {
  if (diagnostic.needs === 'nothing')
    return { question: undefined, run: (signal) => withResult(diagnostic, diagnostic.run({ signal })) };
  const view = seen !== undefined && seen.members.length > 0 ? seen : undefined;
  if (diagnostic.needs === 'host') {
    const place = await placeOf(connection, view?.clusterId);
    // What a person names is read wherever etcd is.
    if (place.why !== undefined && log.files === undefined && backups === undefined) {
      const told = view && diagnostic.effect === 'read' ? diagnostic.elsewhere?.(view, place.why) : undefined;
      const result = Promise.resolve(told ?? notKnown(place.why));
      return { question: undefined, run: () => withResult(diagnostic, result) };
    }
    const subject: HostSubject = { view, place, log, backups };
    const text = await diagnostic.asks?.(subject);
    const agreed = text !== undefined;
    const run: DiagnosticRun = (signal) => withResult(diagnostic, diagnostic.run({ ...subject, agreed, signal }));
    return { question: questionOf(text), run };
  }
  if (view === undefined) throw new Error('no member is known yet');
  const subject = { view, connection, load };
  const text = await diagnostic.asks?.(subject);
  const agreed = text !== undefined;
  return {
    question: questionOf(text),
    async *run(signal) {
      using clients = closing(createMemberClients(view, connection));
      const { client, writer } = clients;
      const context = { ...subject, agreed, client, signal, deadlineMs: connection.commandTimeoutMs, earlier };
      const running = diagnostic.effect === 'write' ? diagnostic.run({ ...context, writer }) : diagnostic.run(context);
      yield* withResult(diagnostic, running);
    },
  };
}

const questionOf = (text: string | undefined): Question | undefined => (text === undefined ? undefined : { text });

/** Where the etcd that is asked is on this host. */
async function placeOf(connection: ConnectionHere, clusterId: string | undefined): Promise<HostPlace> {
  const { hostRoot: root = '/', distribution, endpoints } = connection;
  const { found, why } = await etcdBehind(connection, clusterId);
  const [one, ...others] = found;
  if (why !== undefined && (one === undefined || others.length > 0)) return { root, clientPorts: [], why };
  const asked = endpoints.map(parseEndpoint).map(portOf);
  const clientPorts = one?.clientPorts ?? (asked.length === 0 ? [usualClientPort] : [...new Set(asked)]);
  const isUnchecked =
    one !== undefined && connection.dataDir === undefined && (await logOwnerIn(placeIn(one))) === undefined;
  // Diagnostics read these directories with blocking calls.
  const hung = await runBlockingReads(() => [one?.dataDir, one?.walDir].find((path) => path && !canBlockOn(path)));
  if (hung !== undefined) {
    const why = `the file system of ${hung} is not responding`;
    return { root, distribution, ...one, clientPorts, dataDir: undefined, walDir: undefined, why };
  }
  return { root, distribution, ...one, clientPorts, isUnchecked };
}

const usualClientPort = 2379;
