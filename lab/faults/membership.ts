import { rmSync } from 'node:fs';
import { startCluster } from '../cluster/cluster.ts';
import type { LabCluster } from '../cluster/lab-cluster.ts';
import { pickFollower, waitForLeader } from '../cluster/leadership.ts';
import { type LabMember, launchMember, waitUntilReady } from '../cluster/member.ts';
import { addLearner, addMember, promote, removeMember } from '../cluster/membership.ts';
import { kill9, restart, terminate } from '../inject/signals.ts';
import { eventually, sleep } from '../wait.ts';
import { type Faults, listOthers, noLoad } from './fault.ts';

export const membershipFaults = {
  'learner-catching-up': {
    description: 'a learner joins under load',
    load: { putsPerSecond: 100 },
    inject: async (cluster) => void (await addLearner(cluster, 'cp-4')),
    expected: {},
  },
  'member-added': {
    description: 'a learner joins and is promoted, then a voter joins',
    inject: async (cluster) => {
      const learner = await addLearner(cluster, 'cp-4');
      await sleep(3_000);
      await promote(cluster, learner);
      await sleep(5_000);
      await addMember(cluster, 'cp-5');
    },
    expected: {},
  },
  'forgotten-learner': {
    description: 'a learner has caught up, but is not promoted',
    aliases: ['learner'],
    reports: ['siderolabs/talos#13710', 'deckhouse/deckhouse#11934'],
    inject: async (cluster) => {
      const learner = await addLearner(cluster, 'cp-4');
      return { recover: () => promote(cluster, learner) };
    },
    headline: () => /NOTICE +Learner cp-4 has caught up/,
    expected: { cause: 'learner-not-promoted', allowsInfo: true },
    recording: { name: 'learner', seconds: { before: 6, during: 12, after: 8 } },
  },
  'never-started-learner': {
    description: 'a learner was added and never started',
    reports: ['k3s-io/k3s#2329', 'kubernetes/kubeadm#3287'],
    isPreexisting: true,
    inject: async (cluster) => {
      const endpoints = [...cluster.endpoints];
      const learner = await addLearner(cluster, 'cp-4', { start: false });
      return { affected: [learner], endpoints, recover: () => removeMember(cluster, learner) };
    },
    headline: ({ id }) => new RegExp(`DEGRADED +Learner ${id} was added but never started`),
    expected: { cause: 'never-started' },
  },
  'uneven-timeouts': {
    description: 'one member has a shorter election timeout than the heartbeat interval of the others',
    reports: ['etcd-io/etcd#2618'],
    cluster: { heartbeatMs: 2_200, electionMs: 11_000 },
    // Every write and every linearizable read also acts as a heartbeat.
    load: noLoad,
    inject: async (cluster, member) => {
      const { flags } = member;
      const restartWith = (extraFlags: readonly string[]) => {
        member.flags = [...flags, ...extraFlags];
        return restart(cluster, member);
      };
      await restartWith(['--heartbeat-interval=100', '--election-timeout=1000']);
      return { recover: () => restartWith([]) };
    },
    // Its flags show the cause at once, but it loses the leader only later.
    timing: { lastingSeconds: 20 },
    headline: () => /(losing|lose) the leader: the timeouts differ/,
    expected: { cause: 'timeouts-differ' },
  },
  'force-new-cluster': {
    description: 'a member was started with --force-new-cluster, and the others are down',
    reports: ['etcd-io/etcd#14009', 'gardener/etcd-druid#1022'],
    load: noLoad,
    isPreexisting: true,
    inject: async (cluster, forced) => {
      const others = listOthers(cluster, forced);
      await Promise.all(others.map(kill9));
      await forceNewCluster(cluster, forced);
      const recover = async () => {
        await restart(cluster, forced);
        for (const [index, member] of others.entries())
          await rejoin(cluster, member, [forced, ...others.slice(0, index)]);
      };
      return { endpoints: cluster.endpoints, recover };
    },
    headline: () => /UNHEALTHY +\S+ is the only member: 2 of 3 endpoints are not in the member list/,
    expected: { cause: 'endpoints-unlisted' },
  },
  'new-instead-of-existing': {
    description: 'a member was added, and started as a cluster of its own',
    reports: ['etcd-io/etcd#15787', 'etcd-io/etcd#13462'],
    load: noLoad,
    isPreexisting: true,
    target: 'leader',
    inject: async (cluster, leader) => {
      await leader.api.put('a', '1');
      const added = await addMember(cluster, 'cp-4', { start: false });
      await launchMember(added, { initialCluster: `${added.name}=${added.peerUrl}`, state: 'new' });
      await waitUntilReady([added]);
      return { endpoints: cluster.endpoints, recover: () => wipeMember(added).then(() => restart(cluster, added)) };
    },
    headline: () => /cp-4 was added, but is running as a separate cluster/,
    expected: { cause: 'cluster-mismatch' },
  },
  'stray-endpoint-first': {
    description: 'the first endpoint is an empty standalone etcd',
    reports: ['gardener/etcd-backup-restore#847'],
    isPreexisting: true,
    target: 'leader',
    inject: async (cluster, leader) => {
      await leader.api.put('a', '1');
      const stray = await startCluster({ version: cluster.options.version, names: ['cp-4'] });
      const recover = async () => {
        for (const member of stray.members) await rejoin(cluster, member, cluster.members);
      };
      return { endpoints: [...stray.endpoints, ...cluster.endpoints], recover, close: stray.stop };
    },
    headline: () => /UNHEALTHY +\S+ belongs to another cluster/,
    expected: { cause: 'cluster-mismatch' },
  },
  'same-name': {
    description: 'all members have the same name, and one of them is down',
    reports: ['etcd-io/etcd#5244'],
    isPreexisting: true,
    inject: async (cluster) => {
      await renameMembers(cluster, () => 'default');
      // The restarts have moved the leader.
      const member = await pickFollower(cluster);
      await kill9(member);
      const recover = () => restart(cluster, member).then(() => renameMembers(cluster, ({ name }) => name));
      return { affected: [member], endpoints: cluster.endpoints, recover };
    },
    headline: ({ id }) => new RegExp(`^AT RISK default:${id.slice(0, 4)} is down`),
    expected: { cause: 'member-down' },
  },
} satisfies Faults;

/** Starts a member once with --force-new-cluster. */
export async function forceNewCluster(cluster: LabCluster, member: LabMember): Promise<void> {
  const { flags } = member;
  member.flags = [...flags, '--force-new-cluster'];
  await restart(cluster, member);
  member.flags = flags;
}

async function wipeMember(member: LabMember): Promise<void> {
  await terminate(member);
  rmSync(member.dataDir, { recursive: true });
}

/** Deletes a member's data, adds it to these voters as a learner, and promotes it. */
async function rejoin(cluster: LabCluster, member: LabMember, voters: readonly LabMember[]): Promise<void> {
  await wipeMember(member);
  const joined = { ...cluster, members: [...voters] };
  // etcd rejects this with "unhealthy cluster" until the peers have been connected for five seconds.
  const add = async () => (await waitForLeader(joined)).api.memberAdd(member.peerUrl, true);
  await eventually(add, { timeoutMs: 30_000, intervalMs: 250, label: `adding ${member.name}` });
  await restart({ ...cluster, members: [...voters, member] }, member);
  await promote(joined, member);
}

async function renameMembers(cluster: LabCluster, pickName: (member: LabMember) => string): Promise<void> {
  for (const member of cluster.members) {
    member.flags = [...member.flags, `--name=${pickName(member)}`];
    await restart(cluster, member);
  }
}
