import type { LabCluster } from '../cluster/lab-cluster.ts';
import { moveLeader, pickFollower } from '../cluster/leadership.ts';
import type { LabMember } from '../cluster/member.ts';
import { saveSnapshot } from '../cluster/snapshots.ts';
import { restart, terminate } from '../inject/signals.ts';
import { sleep } from '../wait.ts';
import { defragmentAll } from './data.ts';
import { type Faults, healthyHeadline, listOthers, matchAtRisk, noLoad } from './fault.ts';

const injectNothing = async () => undefined;

export const routineOperations = {
  healthy: {
    description: 'the cluster runs under a light load',
    inject: injectNothing,
    recording: { name: 'healthy-3', seconds: { before: 0, during: 20 } },
  },
  idle: {
    description: 'no client reads or writes',
    load: noLoad,
    inject: injectNothing,
    headline: () => healthyHeadline,
    expected: {},
  },
  busy: {
    description: 'clients send 150 writes/s and 300 reads/s',
    load: { putsPerSecond: 150, rangesPerSecond: 300 },
    inject: injectNothing,
    headline: () => healthyHeadline,
    expected: {},
  },
  'rolling-restart': {
    description: 'every member restarts, the leader last and after a leadership transfer',
    target: 'leader',
    inject: async (cluster, leader) => {
      await restartEach(cluster, listOthers(cluster, leader));
      await moveLeader(cluster, await pickFollower(cluster));
      await restart(cluster, leader);
    },
    expected: {},
  },
  'stalled-restart': {
    description: 'a rolling restart stalls while its last member, the leader, is down',
    aliases: ['restarts'],
    target: 'leader',
    inject: async (cluster, leader) => {
      await restartEach(cluster, listOthers(cluster, leader));
      await terminate(leader);
      return { recover: () => restart(cluster, leader) };
    },
    headline: matchAtRisk,
  },
  'rolling-upgrade': {
    description: 'the members are upgraded from etcd 3.4 to 3.5, one at a time',
    cluster: { version: '3.4' },
    inject: async (cluster) => void (await restartEach(cluster, cluster.members, '3.5')),
    expected: { cause: 'upgrade-in-progress', allowsInfo: true },
    recording: { name: 'rolling-upgrade-3.4-3.5', seconds: { before: 6, during: 8 } },
  },
  'leader-moved': {
    description: 'leadership is transferred to a follower',
    inject: async (cluster, follower) => void (await moveLeader(cluster, follower)),
    expected: {},
    recording: { name: 'five-members', cluster: { members: 5 }, seconds: { before: 10, during: 15 } },
  },
  'leader-moved-often': {
    description: 'leadership is transferred six times, two seconds apart',
    inject: async (cluster) => {
      for (let round = 0; round < 6; round += 1) {
        await moveLeader(cluster, await pickFollower(cluster));
        await sleep(2_000);
      }
    },
    expected: {},
  },
  'snapshot-taken': {
    description: 'a client saves a snapshot',
    inject: async (cluster) => void (await saveSnapshot(cluster, 'taken.db')),
    expected: {},
  },
  'defrag-under-way': {
    description: 'the members are defragmented, one at a time',
    inject: async (cluster) => void (await defragmentAll(cluster)),
    expected: {},
  },
} satisfies Faults;

async function restartEach(cluster: LabCluster, members: readonly LabMember[], version?: '3.5'): Promise<void> {
  for (const member of members) {
    await restart(cluster, member, { version });
    await sleep(5_000);
  }
}
