import type { Connection } from '../collector/wire/connection.ts';
import { createEtcdClient } from '../collector/wire/grpc/etcd-client.ts';
import { clientContextOf, createMemberClients } from '../collector/wire/member-clients.ts';
import { type Asked, ask } from '../diagnostics/each-member.ts';
import type { ChosenMembers } from '../model/actions/defrag.ts';
import type { MemberHealth } from '../model/actions/outcome.ts';
import { labelById, refusesStatus } from '../model/sample/access.ts';
import { alarmWords } from '../model/view/alarms.ts';
import type { ClusterView, MemberView } from '../model/view/view.ts';
import { closing } from '../system/closing.ts';
import { errorMessage } from '../text/errors.ts';
import { watchCluster } from './watch-cluster.ts';

/** Checks each member with a status request and a read. Returns undefined if canceled. */
export async function memberStates(
  connection: Connection,
  signal: AbortSignal,
): Promise<readonly MemberHealth[] | undefined> {
  if (signal.aborted) return undefined;
  using watch = closing(watchCluster(connection, signal));
  const view = await watch.now();
  if (view === undefined) return undefined;
  using clients = closing(createMemberClients(view, connection));
  const deadlineMs = connection.commandTimeoutMs;
  const read = async ({ id, role }: MemberView) =>
    (await clients.client(id).read(role === 'learner' ? 'serializable' : 'linearizable', deadlineMs, signal)).seconds;
  const states = await Promise.all(
    view.members.map(async (member) => {
      const { status, statusError } = member.sample;
      // Skip the read if the status request has just failed, to avoid a second timeout.
      const failure = { error: statusError?.text ?? 'no response', refused: refusesStatus(member.sample) };
      return toMemberHealth(member, status ? await ask({ deadlineMs, signal }, () => read(member)) : failure, view);
    }),
  );
  return signal.aborted ? undefined : states;
}

function toMemberHealth(
  { id, label, sample: { status } }: MemberView,
  read: Asked<number>,
  view: ClusterView,
): MemberHealth {
  const reported = (status?.errors ?? []).map((text) => alarmWords(text, view.members));
  const problems = read.error === undefined ? reported : [read.error, ...reported];
  const isOnlyRefused = read.refused === true && reported.length === 0;
  return {
    id,
    label,
    health: problems.length === 0 ? 'healthy' : isOnlyRefused ? 'unknown' : 'unhealthy',
    problem: problems.join('; ') || undefined,
    seconds: read.value,
    status,
    leader: status?.leaderId && labelById(view.members, status.leaderId),
  };
}

/** Identifies the members behind the connection's endpoints. */
export async function membersAt(connection: Connection): Promise<ChosenMembers> {
  const { endpoints, commandTimeoutMs } = connection;
  const context = clientContextOf(connection);
  const responses = await Promise.all(
    endpoints.map(async (endpoint) => {
      using client = closing(createEtcdClient(endpoint, context));
      try {
        return { endpoint, from: (await client.status(commandTimeoutMs)).from, problem: undefined };
      } catch (error) {
        return { endpoint, from: undefined, problem: `${endpoint}: ${errorMessage(error)}` };
      }
    }),
  );
  const cluster = responses.find(({ from }) => from !== undefined)?.from?.clusterId;
  return {
    ids: responses.flatMap(({ from }) => from?.memberId ?? []),
    problems: responses.flatMap(({ endpoint, from, problem }) => {
      if (from === undefined || from.clusterId === cluster) return problem ?? [];
      return `${endpoint} belongs to another cluster (${from.clusterId}, the first one is ${cluster})`;
    }),
  };
}
