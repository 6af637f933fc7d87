import type { LabCluster } from '../cluster/lab-cluster.ts';
import { waitForLeader } from '../cluster/leadership.ts';
import type { LabMember } from '../cluster/member.ts';
import { setFailpoint } from '../inject/failpoints.ts';
import { restart, terminate } from '../inject/signals.ts';
import { eventually } from '../wait.ts';
import type { ScheduledFault } from './record-run.ts';

const seconds = 24;
const hang = `1*sleep(${seconds * 1000})`;

/** With these, a member that misses 100 entries needs a snapshot. */
export const failpointFlags = ['--snapshot-count=50', '--snapshot-catchup-entries=10'];

const at = (name: string, term: string, more: Partial<ScheduledFault> = {}): ScheduledFault => ({
  kind: 'failpoint',
  detail: `${name}=${term}`,
  seconds,
  inject: (_, member) => setFailpoint(member, name, term),
  ...more,
});

const onBothRoles = (name: string, term: string): readonly ScheduledFault[] => [
  at(name, term, { role: 'leader' }),
  at(name, term, { role: 'follower' }),
];

/** etcd's own failpoints for raft, apply, commit, compaction, snapshots and watches. */
export const failpointSchedule: readonly ScheduledFault[] = [
  ...onBothRoles('raftBeforeSave', hang),
  ...onBothRoles('raftAfterSave', 'sleep(700)'),
  ...onBothRoles('beforeApplyOneEntryNormal', hang),
  at('beforeApplyOneEntryNormal', 'sleep(500)'),
  ...onBothRoles('beforeCommit', hang),
  at('afterCommit', 'sleep(500)', { role: 'leader' }),
  at('beforeWritebackBuf', hang),
  duringCompaction('compactBeforeCommitScheduledCompact'),
  duringCompaction('compactBeforeSetFinishedCompact'),
  duringSnapshot('applyBeforeOpenSnapshot'),
  duringSnapshot('raftBeforeApplySnap'),
  at('beforeSendWatchResponse', '1*sleep(130000)', { seconds: 130 }),
];

function duringCompaction(name: string): ScheduledFault {
  const inject = async (cluster: LabCluster, member: LabMember) => {
    const remove = await setFailpoint(member, name, hang);
    const { api } = findOther(cluster, member);
    await api.compact((await api.status()).revision);
    return remove;
  };
  return at(name, hang, { inject });
}

function duringSnapshot(name: string): ScheduledFault {
  const inject = async (cluster: LabCluster, member: LabMember) => {
    await terminate(member);
    const { api } = await waitForLeader(cluster);
    for (let round = 0; round < 10; round += 1)
      await Promise.all(Array.from({ length: 20 }, (_, index) => api.put(`/filler/${index}`, 'x')));
    // The snapshot arrives sooner than a request could set the failpoint.
    const { launcher } = member;
    member.launcher = ['env', `GOFAIL_FAILPOINTS=${name}=${hang}`, ...(launcher ?? [])];
    await restart(cluster, member, { wait: false });
    member.launcher = launcher;
    return () => eventually(() => member.api.status(1000));
  };
  return at(name, hang, { inject, role: 'follower' });
}

function findOther({ members }: LabCluster, member: LabMember): LabMember {
  const other = members.find((candidate) => candidate !== member);
  if (other === undefined) throw new Error('the cluster has only one member');
  return other;
}
