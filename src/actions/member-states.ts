import type { Connection } from '../collector/wire/connection.ts';
import { createMemberClients } from '../collector/wire/member-clients.ts';
import { type Asked, ask } from '../diagnostics/each-member.ts';
import type { MemberHealth } from '../model/actions/member-health.ts';
import { labelById, refusesStatus } from '../model/sample/access.ts';
import { alarmWords } from '../model/view/alarms.ts';
import type { ClusterView, MemberView } from '../model/view/view.ts';
import { closing } from '../system/closing.ts';
import { watchCluster } from './watch-cluster.ts';

/** Asks each member for its status and a read. Undefined when it is cancelled. */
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
      // Who has not answered a moment ago is not waited for a second time.
      const silent = { error: statusError?.text ?? 'no response', refused: refusesStatus(member.sample) };
      return stateOf(member, status ? await ask({ deadlineMs, signal }, () => read(member)) : silent, view);
    }),
  );
  return signal.aborted ? undefined : states;
}

function stateOf({ id, label, sample: { status } }: MemberView, read: Asked<number>, view: ClusterView): MemberHealth {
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
