import type { MemberClients } from '../../etcd/transport/member-clients.ts';
import { explainIneligibility } from '../../model/maintenance/voter-problems.ts';
import { metricRegistry } from '../../model/metrics/registry.ts';
import { hasIssue, setIssue } from '../../model/view/members/member-state.ts';
import { isVoter } from '../../model/view/quorum.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { errorMessage } from '../../text/errors.ts';
import { getElapsedSeconds } from './action-context.ts';

/** The result of the write test for each tested voter, by id. */
export type WriteProbe = ReadonlyMap<string, ProbeResult>;

/** `slow` has the duration of the faster write. */
type ProbeResult = 'stored' | { readonly error: string } | { readonly slow: number };

type ProbeContext = Pick<MemberClients, 'writer'> & { readonly deadlineMs: number };

/** The default threshold of a read. A voter that is slower would delay every write once the quorum needs it. */
const slowWriteSeconds = metricRegistry.linearizableReadSeconds.levels?.warning ?? 0;

/**
 * The write test: commits two large entries that change no data through each voter. That takes the path of a client's
 * write, to the leader and back. A voter can apply an entry while it is still writing it, so only the second one proves
 * that the first reached its disk.
 */
export async function probeWrites(members: readonly MemberView[], context: ProbeContext): Promise<WriteProbe> {
  const probe = async ({ id, sample }: MemberView): Promise<[string, ProbeResult]> => {
    try {
      const write = async () => {
        const started = performance.now();
        await context.writer(id).commitNoop(context.deadlineMs);
        return getElapsedSeconds(started);
      };
      // The first write includes the connection and the login, and either can meet a stray slow fsync.
      const seconds = Math.min(await write(), await write());
      // A write through a distant member takes the same round trips as a read, and more for its size.
      const allowedSeconds = slowWriteSeconds + 2 * (sample.linearizable?.seconds ?? 0);
      return [id, seconds > allowedSeconds ? { slow: seconds } : 'stored'];
    } catch (error) {
      return [id, { error: errorMessage(error) }];
    }
  };
  const voters = members.filter(
    (member) => isVoter(member) && member.sample.status && !hasIssue(member, 'not-serving'),
  );
  return new Map(await Promise.all(voters.map(probe)));
}

export const ignoreSlowWrites = (probe: WriteProbe): WriteProbe =>
  new Map([...probe].map(([id, result]) => [id, typeof result === 'object' && 'slow' in result ? 'stored' : result]));

/**
 * The members that a drain relies on. A write through a failed one would only delay the answer. If one cannot be
 * called, the write goes through the leaving member, which replicates it.
 */
export function listRemainingMembers({ members }: ClusterView, leavingId: string | undefined): readonly MemberView[] {
  const needsLeaving = members.some(({ id, indirect }) => id !== leavingId && indirect);
  return members.filter((member) => (member.id !== leavingId || needsLeaving) && !explainIneligibility(member));
}

/** Replaces the evidence from earlier samples by the result of a probe. A member without an API cannot be probed. */
export const applyProbe = (view: ClusterView, probe: WriteProbe): ClusterView => ({
  ...view,
  members: view.members.map((member) => {
    const result = probe.get(member.id);
    if (result === undefined && member.sample.status === undefined) return member;
    const slowWriteSeconds = typeof result === 'object' && 'slow' in result ? result.slow : undefined;
    return {
      ...member,
      state: setIssue(member.state, 'slow-test-write', slowWriteSeconds !== undefined),
      isDiskUnverified: result !== 'stored',
      writeError: typeof result === 'object' && 'error' in result ? result.error : undefined,
      slowWriteSeconds,
    };
  }),
});

/** Returns the view as if every voter had passed a probe. Probing is pointless unless this view allows the drain. */
export const assumeProbePasses = (view: ClusterView): ClusterView => ({
  ...view,
  members: view.members.map((member) => ({ ...member, isDiskUnverified: false })),
});
