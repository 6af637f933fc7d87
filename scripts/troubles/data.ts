import { kill9, restart } from '../../test/lab/faults.ts';
import type { LabCluster } from '../../test/lab/lab-cluster.ts';
import { currentLeader, someFollower } from '../../test/lab/leadership.ts';
import type { LabMember } from '../../test/lab/member.ts';
import { restoreSnapshot, saveSnapshot } from '../../test/lab/snapshots.ts';
import { sleep } from '../../test/lab/wait.ts';
import type { Troubles } from './trouble.ts';

const largeWrites = { cluster: { proxyPeers: true }, load: { putsPerSecond: 2, valueBytes: 4096 } } as const;

/** Entries that do not arrive, data that goes back, and names that tell nothing. */
export const data: Troubles = {
  'large-packets-to-one': {
    words: 'only small packets reach one follower',
    reports: ['kubernetes/kubeadm#1353'],
    sameAs: 'small-packets-only',
    ...largeWrites,
    begin: async (cluster) => {
      const member = await someFollower(cluster);
      cluster.links?.loseLargePackets([member]);
      const headline = new RegExp(`^AT RISK ${member.name} stores no new entry.*MTU`);
      return { headline, heal: async () => cluster.links?.healAll() };
    },
  },
  'large-packets-to-all': {
    words: 'only small packets reach the followers: nothing is committed',
    reports: ['hcloud-k8s/terraform-hcloud-kubernetes#450'],
    sameAs: 'nothing-committed',
    ...largeWrites,
    begin: async (cluster) => {
      const leader = await currentLeader(cluster);
      cluster.links?.loseLargePackets(cluster.members.filter((member) => member !== leader));
      return { headline: /^NO WRITES No write is committed/, heal: async () => cluster.links?.healAll() };
    },
  },
  'older-snapshot': {
    words: 'an older snapshot is restored, and then the newest one',
    reports: ['kubernetes/kubernetes#118501', 'etcd-io/etcd#16028'],
    cause: 'went-back',
    // Nobody answers while it is restored, and then a cluster with another id does.
    before: ['no-answer', 'quorum-lost', 'cluster-mismatch'],
    load: { putsPerSecond: 0, rangesPerSecond: 20 },
    begin: async (cluster) => {
      await putKeys(cluster, 'old', 20);
      const older = await saveSnapshot(cluster, 'older.db');
      await putKeys(cluster, 'new', 150);
      const newest = await saveSnapshot(cluster, 'newest.db');
      // So that a sample has the newest revision.
      await sleep(3_000);
      await restoreSnapshot(cluster, older);
      const headline = /^UNHEALTHY The data went back from revision 171 to 21: an older snapshot/;
      return { headline, heal: () => restoreSnapshot(cluster, newest) };
    },
  },
  'same-name': {
    words: 'three members have one name, and one of them is stopped',
    reports: ['etcd-io/etcd#5244'],
    cause: 'member-down',
    isFound: true,
    begin: async (cluster) => {
      await rename(cluster, () => 'default');
      const member = await someFollower(cluster);
      await kill9(member);
      const heal = async () => {
        await restart(cluster, member);
        await rename(cluster, ({ name }) => name);
      };
      const headline = new RegExp(`^AT RISK default:${member.id.slice(0, 4)} is down`);
      return { headline, endpoints: cluster.endpoints, heal };
    },
  },
};

async function putKeys(cluster: LabCluster, prefix: string, count: number): Promise<void> {
  const { api } = await currentLeader(cluster);
  for (let key = 0; key < count; key += 1) await api.put(`/${prefix}/${key}`, 'v');
}

async function rename(cluster: LabCluster, nameOf: (member: LabMember) => string): Promise<void> {
  for (const member of cluster.members) {
    member.flags = [...member.flags, `--name=${nameOf(member)}`];
    await restart(cluster, member);
  }
}
