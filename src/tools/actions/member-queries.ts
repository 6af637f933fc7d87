import type { Connection } from '../../etcd/transport/connection.ts';
import { createEtcdClient } from '../../etcd/transport/grpc/etcd-client.ts';
import { createClientContext, createMemberClients } from '../../etcd/transport/member-clients.ts';
import type { ChosenMembers } from '../../model/actions/defrag.ts';
import type { MemberHealth } from '../../model/actions/outcome.ts';
import { findLabelById, isOutOfReach, isStatusDenied } from '../../model/sample/access.ts';
import { formatStatusError } from '../../model/view/alarms.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { toDisposable } from '../../system/disposable.ts';
import { errorMessage } from '../../text/errors.ts';
import { type CallResult, tryCall } from '../diagnostics/member-calls.ts';
import { watchCluster } from './watch-cluster.ts';

/** Checks each member with a status request and a read. Returns undefined if canceled. */
export async function checkMemberHealth(
  connection: Connection,
  signal: AbortSignal,
): Promise<readonly MemberHealth[] | undefined> {
  if (signal.aborted) return undefined;
  using watch = toDisposable(watchCluster(connection, signal));
  const view = await watch.sampleNow();
  if (view === undefined) return undefined;
  using clients = toDisposable(createMemberClients(view, connection));
  const deadlineMs = connection.commandTimeoutMs;
  const read = async ({ id, role }: MemberView) =>
    (await clients.client(id).read(role === 'learner' ? 'serializable' : 'linearizable', deadlineMs, signal)).seconds;
  const states = await Promise.all(
    view.members.map(async (member) => {
      const { status, statusError } = member.sample;
      // Skip the read if the status request has just failed, to avoid a second timeout.
      const failure = {
        error: statusError?.text ?? 'no response',
        isDenied: isStatusDenied(member.sample) || isOutOfReach(member.sample),
      };
      return toMemberHealth(member, status ? await tryCall({ deadlineMs, signal }, () => read(member)) : failure, view);
    }),
  );
  return signal.aborted ? undefined : states;
}

function toMemberHealth(
  { id, label, sample: { status } }: MemberView,
  read: CallResult<number>,
  view: ClusterView,
): MemberHealth {
  const reported = (status?.errors ?? []).map((text) => formatStatusError(text, view.members));
  const problems = read.error === undefined ? reported : [read.error, ...reported];
  const isOnlyDenied = read.isDenied === true && reported.length === 0;
  return {
    id,
    label,
    health: decideHealth(problems.length, isOnlyDenied),
    problem: problems.join('; ') || undefined,
    seconds: read.value,
    status,
    leader: status?.leaderId && findLabelById(view.members, status.leaderId),
  };
}

/** Identifies the members behind the connection's endpoints. */
export async function identifyMembers(connection: Connection): Promise<ChosenMembers> {
  const { endpoints, commandTimeoutMs } = connection;
  const context = createClientContext(connection);
  const responses = await Promise.all(
    endpoints.map(async (endpoint) => {
      using client = toDisposable(createEtcdClient(endpoint, context));
      try {
        return { endpoint, from: (await client.status(commandTimeoutMs)).from, problem: undefined };
      } catch (error) {
        return { endpoint, from: undefined, problem: `${endpoint}: ${errorMessage(error)}` };
      }
    }),
  );
  const clusterId = responses.find(({ from }) => from !== undefined)?.from?.clusterId;
  return {
    ids: responses.flatMap(({ from }) => from?.memberId ?? []),
    problems: responses.flatMap(({ endpoint, from, problem }) => {
      if (from === undefined || from.clusterId === clusterId) return problem ?? [];
      return `${endpoint} belongs to another cluster (${from.clusterId}, the first one is ${clusterId})`;
    }),
  };
}

function decideHealth(problems: number, isOnlyDenied: boolean): 'healthy' | 'unknown' | 'unhealthy' {
  if (problems === 0) return 'healthy';
  return isOnlyDenied ? 'unknown' : 'unhealthy';
}
