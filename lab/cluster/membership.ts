import { killChild } from '../children.ts';
import type { EtcdVersion } from '../servers/binaries.ts';
import { eventually } from '../wait.ts';
import type { LabCluster } from './lab-cluster.ts';
import { waitForLeader } from './leadership.ts';
import { joinCluster, type LabMember } from './member.ts';
import { prepareMember } from './prepare.ts';

export type AddOptions = {
  readonly learner?: boolean | undefined;
  readonly version?: EtcdVersion | undefined;
  /** If false, the member is added but never started, so it has no name in the member list. */
  readonly start?: boolean | undefined;
};

/** Adds a member and starts it. */
export async function addMember(cluster: LabCluster, name: string, options: AddOptions = {}): Promise<LabMember> {
  const existing = cluster.members.map((member) => `${member.name}=${member.peerUrl}`);
  const member = await prepareMember(cluster, name, options.version ?? cluster.members[0]?.version ?? '3.4');
  const added = await eventually(
    // etcd rejects this with "unhealthy cluster" until the peers have been connected for five seconds.
    async () => (await waitForLeader(cluster)).api.memberAdd(member.peerUrl, options.learner === true),
    { intervalMs: 250, label: `adding ${JSON.stringify(name)}` },
  );
  member.id = added.id;
  if (options.start !== false) await joinCluster(member, [...existing, `${name}=${member.peerUrl}`].join(','));
  return member;
}

/** Adds a learner and starts it. */
export function addLearner(cluster: LabCluster, name: string, options: AddOptions = {}): Promise<LabMember> {
  return addMember(cluster, name, { ...options, learner: true });
}

/** Promotes a learner as soon as it has caught up. */
export async function promote(cluster: LabCluster, member: LabMember): Promise<void> {
  await eventually(async () => (await waitForLeader(cluster)).api.memberPromote(member.id), {
    intervalMs: 250,
    label: `promoting ${JSON.stringify(member.name)}`,
  });
}

/** Removes a member from the cluster and kills its process. */
export async function removeMember(cluster: LabCluster, member: LabMember): Promise<void> {
  await eventually(async () => (await waitForLeader(cluster)).api.memberRemove(member.id), {
    intervalMs: 250,
    label: `removing ${JSON.stringify(member.name)}`,
  });
  await killRemovedMember(cluster, member);
}

/** Kills a member that is no longer in etcd's member list, and drops it from `cluster.members`. */
export async function killRemovedMember(cluster: LabCluster, member: LabMember): Promise<void> {
  member.api.close();
  if (member.child !== undefined) await killChild(member.child);
  cluster.members.splice(cluster.members.indexOf(member), 1);
}
