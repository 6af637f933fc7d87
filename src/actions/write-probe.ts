import type { MemberClients } from '../collector/transport/member-clients.ts';
import { explainIneligibility } from '../model/maintenance/voter-problems.ts';
import { isVoter } from '../model/view/quorum.ts';
import type { ClusterView, MemberView } from '../model/view/view.ts';
import { errorMessage } from '../text/errors.ts';

/** The result of the write test for each tested voter, by id. */
export type WriteProbe = ReadonlyMap<string, ProbeResult>;

type ProbeResult = 'stored' | { readonly error: string };

type ProbeContext = Pick<MemberClients, 'writer'> & { readonly deadlineMs: number };

/**
 * The write test: commits two large entries that change no data through each voter. That takes the path of a client's
 * write, to the leader and back. A voter can apply an entry while it is still writing it, so only the second one proves
 * that the first reached its disk.
 */
export async function probeWrites(members: readonly MemberView[], context: ProbeContext): Promise<WriteProbe> {
  const probe = async ({ id }: MemberView): Promise<[string, ProbeResult]> => {
    try {
      for (let entries = 0; entries < 2; entries += 1) await context.writer(id).commitNoop(context.deadlineMs);
      return [id, 'stored'];
    } catch (error) {
      return [id, { error: errorMessage(error) }];
    }
  };
  return new Map(await Promise.all(members.filter((member) => isVoter(member) && member.sample.status).map(probe)));
}

/** The members that a drain relies on. A write through a failed one would only delay the answer. */
export const listRemainingMembers = ({ members }: ClusterView, leavingId: string | undefined): readonly MemberView[] =>
  members.filter((member) => member.id !== leavingId && explainIneligibility(member) === undefined);

/** Replaces the evidence from earlier samples by the result of a probe. A member without an API cannot be probed. */
export const applyProbe = (view: ClusterView, probe: WriteProbe): ClusterView => ({
  ...view,
  members: view.members.map((member) => {
    const result = probe.get(member.id);
    if (result === undefined && member.sample.status === undefined) return member;
    return {
      ...member,
      isDiskUnverified: result !== 'stored',
      leaderContact: result === 'stored' ? 'proven' : member.leaderContact,
      writeError: result === 'stored' ? undefined : result?.error,
    };
  }),
});

/** Returns the view as if every voter had passed a probe. Probing is pointless unless this view allows the drain. */
export const assumeProbePasses = (view: ClusterView): ClusterView => ({
  ...view,
  members: view.members.map((member) => ({ ...member, isDiskUnverified: false, leaderContact: 'proven' })),
});
