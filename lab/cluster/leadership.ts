import { eventually } from '../wait.ts';
import type { LabCluster } from './lab-cluster.ts';
import type { LabMember } from './member.ts';

/** Waits for a member that reports itself as leader. If several do, the highest term wins. */
export function waitForLeader(cluster: LabCluster, timeoutMs = 60_000): Promise<LabMember> {
  return eventually(
    async () => {
      const results = await Promise.allSettled(cluster.members.map((member) => member.api.status(1_000)));
      const statuses = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
      const claims = statuses.filter((status) => status.leader === status.memberId);
      // A partitioned leader keeps claiming leadership for a while, in an older term.
      const newest = claims.sort((a, b) => Number(b.term - a.term))[0];
      return cluster.members.find((member) => member.id === newest?.memberId);
    },
    { timeoutMs, label: 'a leader' },
  );
}

/** Waits for a reachable voter that is not the leader. */
export function pickFollower(cluster: LabCluster): Promise<LabMember> {
  const findFollower = async () => {
    const leader = await waitForLeader(cluster);
    for (const member of cluster.members) {
      if (member === leader) continue;
      const status = await member.api.status(1_000).catch(() => undefined);
      if (status?.isLearner === false) return member;
    }
    return undefined;
  };
  return eventually(findFollower, { label: 'a reachable follower' });
}

/** Transfers leadership and waits until the transfer is complete. */
export async function moveLeader(cluster: LabCluster, to: LabMember): Promise<void> {
  const leader = await waitForLeader(cluster);
  if (leader !== to) await leader.api.moveLeader(to.id);
  await eventually(async () => (await waitForLeader(cluster)) === to, { label: `${to.name} as the leader` });
}
