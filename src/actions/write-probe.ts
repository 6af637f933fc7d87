import { setTimeout as sleep } from 'node:timers/promises';
import type { MemberClients } from '../collector/transport/member-clients.ts';
import { isVoter } from '../model/view/quorum.ts';
import type { ClusterView } from '../model/view/view.ts';
import { errorMessage } from '../text/errors.ts';

/** `storedBy` holds the IDs of the voters that stored the write. */
export type WriteProbe = { readonly storedBy: ReadonlySet<string>; readonly error?: string | undefined };

type ProbeContext = Pick<MemberClients, 'client' | 'writer'> & { readonly deadlineMs: number };

/** A voter that takes longer than this shows as stalled in the next samples. */
const replicationTimeoutMs = 3000;
const pollMs = 50;

/**
 * Commits two entries that change no data, and waits for each voter to get them. A voter can report an entry as
 * committed while it is still writing it, so only the second entry proves that the first one reached its disk.
 */
export async function probeWrites(
  view: ClusterView,
  { client, writer, deadlineMs }: ProbeContext,
): Promise<WriteProbe> {
  const readIndex = async (id: string, timeoutMs: number) => (await client(id).status(timeoutMs)).status.raftIndex;
  const waitForIndex = async (id: string, index: bigint) => {
    for (const giveUpAt = performance.now() + replicationTimeoutMs; performance.now() < giveUpAt; await sleep(pollMs))
      if ((await readIndex(id, replicationTimeoutMs).catch(() => 0n)) >= index) return true;
    return false;
  };
  let voters = view.members.filter((member) => isVoter(member) && member.sample.status).map(({ id }) => id);
  const leaderId = voters.find((id) => id === view.leader.id) ?? voters[0] ?? '';
  try {
    for (let entries = 0; entries < 2; entries += 1) {
      await writer(leaderId).commitNoop(deadlineMs);
      const index = await readIndex(leaderId, deadlineMs);
      const hasEntry = await Promise.all(voters.map((id) => waitForIndex(id, index)));
      voters = voters.filter((_, i) => hasEntry[i]);
    }
    return { storedBy: new Set(voters) };
  } catch (error) {
    return { storedBy: new Set(), error: `the write test failed: ${errorMessage(error)}` };
  }
}

/** Replaces the evidence from earlier samples by the result of a probe. A member without an API cannot be probed. */
export const applyProbe = (view: ClusterView, { storedBy }: WriteProbe): ClusterView => ({
  ...view,
  members: view.members.map((member) =>
    member.sample.status ? { ...member, isDiskUnverified: !storedBy.has(member.id) } : member,
  ),
});

/** Returns the view as if every voter had passed a probe. Probing is pointless unless this view allows the drain. */
export const assumeProbePasses = (view: ClusterView): ClusterView => ({
  ...view,
  members: view.members.map((member) => ({ ...member, isDiskUnverified: false })),
});
