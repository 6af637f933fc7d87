import type { LabCluster } from '../cluster/lab-cluster.ts';
import { waitForLeader } from '../cluster/leadership.ts';
import type { LabMember } from '../cluster/member.ts';
import { addLearner } from '../cluster/membership.ts';
import type { PeerLinks } from '../inject/peer-links.ts';
import { eventually, sleep } from '../wait.ts';
import { type Fault, type Faults, listOthers } from './fault.ts';

/** These entries are larger than the packets that still get through. */
const largeWrites = { putsPerSecond: 2, valueBytes: 4096 };

export const networkFaults = {
  'slow-network': {
    description: 'the links of a follower have 150 ms of latency in each direction',
    ...breakLinks((links, member, cluster) => {
      for (const other of listOthers(cluster, member)) {
        links.link(member, other).delay(150);
        links.link(other, member).delay(150);
      }
    }),
    // etcd smooths peer RTT and updates it every 30 seconds.
    expected: { cause: 'slow-network', settleSeconds: 55 },
    timing: { watchSeconds: 65, recoveredSeconds: 100 },
  },
  'one-way-partition': {
    description: 'a follower can send to its peers, but receives nothing',
    ...breakLinks(cutInbound),
    expected: { cause: 'partition' },
    timing: { watchSeconds: 12 },
  },
  'partition-healed': {
    description: 'a follower is partitioned from both peers',
    load: { putsPerSecond: 2 },
    ...breakLinks(isolate),
    expected: { cause: 'partition' },
    // The peer probers report stale RTTs for minutes after recovery.
    timing: { intervalSeconds: 3, watchSeconds: 45, recoveredSeconds: 180 },
  },
  'followers-apart': {
    description: 'the two followers are partitioned from each other',
    load: { putsPerSecond: 2 },
    ...breakLinks(separateFollowers),
    expected: { cause: 'partition' },
    timing: { intervalSeconds: 3, watchSeconds: 45 },
  },
  'partitions-in-a-row': {
    description: 'three partitions isolate a follower, separate the followers, and isolate the leader',
    load: { putsPerSecond: 2 },
    ...breakLinks(async (links, member, cluster) => {
      isolate(links, member, cluster);
      await sleep(38_000);
      links.healAll();
      await sleep(18_000);
      await separateFollowers(links, member, cluster);
      await sleep(20_000);
      links.healAll();
      await sleep(6_000);
      isolate(links, await waitForLeader(cluster), cluster);
    }),
    expected: { cause: 'partition' },
    // etcd updates peer RTT every 30 seconds. With this baseline, one update comes soon after the first partition
    // and one during the second.
    timing: { intervalSeconds: 3, baselineSeconds: 19, watchSeconds: 11, recoveredSeconds: 120 },
  },
  'flapping-leader': {
    description: 'six leaders in a row are cut off until another is elected',
    ...breakLinks(async (links, _, cluster) => {
      for (let round = 0; round < 6; round += 1) {
        const leader = await waitForLeader(cluster);
        isolate(links, leader, cluster);
        await eventually(async () => (await waitForLeader(cluster)) !== leader, { label: 'another leader' });
        links.healAll();
        await sleep(4_000);
      }
    }),
    // Leadership counts as stable after a minute without a change.
    expected: { cause: 'leader-flapping', precededBy: ['partition'], settleSeconds: 65 },
  },
  'small-packets-only': {
    description: 'only small packets reach one follower',
    aliases: ['large-packets-to-one'],
    reports: ['kubernetes/kubeadm#1353'],
    load: largeWrites,
    ...breakLinks((links, member) => links.dropLargePackets([member])),
    headline: ({ name }) => new RegExp(`^AT RISK ${name} has stored no new entry.*MTU`),
    expected: { cause: 'entries-not-stored', precededBy: ['not-serving'] },
    timing: { watchSeconds: 30 },
  },
  'nothing-committed': {
    description: 'only small packets reach the followers, so nothing is committed',
    aliases: ['large-packets-to-all'],
    reports: ['hcloud-k8s/terraform-hcloud-kubernetes#450'],
    load: largeWrites,
    target: 'leader',
    ...breakLinks((links, leader, cluster) => links.dropLargePackets(listOthers(cluster, leader))),
    headline: () => /^NO WRITES No writes are committed/,
    expected: { cause: 'entries-not-stored' },
    timing: { watchSeconds: 30 },
  },
  'stalled-learner': {
    description: 'a new learner stops receiving entries',
    load: { putsPerSecond: 60 },
    ...breakLinks(async (links, _, cluster) => {
      const learner = await addLearner(cluster, 'cp-4');
      await sleep(4_000);
      cutInbound(links, learner, cluster);
    }),
    expected: { cause: 'learner-stalled' },
    timing: { watchSeconds: 25 },
  },
} satisfies Faults;

/** Puts proxies between the peers, injects by calling `change`, and recovers by restoring every link. */
function breakLinks(
  change: (links: PeerLinks, target: LabMember, cluster: LabCluster) => unknown,
): Pick<Fault, 'cluster' | 'inject'> {
  return {
    cluster: { proxyPeers: true },
    inject: async (cluster, target) => {
      if (cluster.links === undefined) throw new Error('the cluster has no peer proxies');
      await change(cluster.links, target, cluster);
      return { recover: cluster.links.healAll };
    },
  };
}

function isolate(links: PeerLinks, member: LabMember, cluster: LabCluster): void {
  links.partition([member], listOthers(cluster, member));
}

function cutInbound(links: PeerLinks, member: LabMember, cluster: LabCluster): void {
  for (const other of listOthers(cluster, member)) links.link(other, member).cut();
}

async function separateFollowers(links: PeerLinks, _: LabMember, cluster: LabCluster): Promise<void> {
  const followers = listOthers(cluster, await waitForLeader(cluster));
  links.partition(followers.slice(0, 1), followers.slice(1));
}
