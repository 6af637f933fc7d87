import { rmSync } from 'node:fs';
import { startCluster } from '../../test/lab/cluster.ts';
import { kill9, restart, terminate } from '../../test/lab/faults.ts';
import type { LabCluster } from '../../test/lab/lab-cluster.ts';
import { currentLeader, someFollower } from '../../test/lab/leadership.ts';
import { type LabMember, launchMember, untilReady } from '../../test/lab/member.ts';
import { addLearner, addMember, promote, removeMember } from '../../test/lab/membership.ts';
import { eventually } from '../../test/lab/wait.ts';
import type { Troubles } from './trouble.ts';

/** Every write and every consistent read is a heartbeat, too. */
const idle = { putsPerSecond: 0, rangesPerSecond: 0 };

export const membership: Troubles = {
  'uneven-timeouts': {
    words: 'one member has a shorter election timeout than the heartbeat interval of the others',
    reports: ['etcd-io/etcd#2618'],
    cause: 'timeouts-differ',
    cluster: { heartbeatMs: 2_200, electionMs: 11_000 },
    load: idle,
    begin: async (cluster) => {
      const member = await someFollower(cluster);
      const { flags } = member;
      const restartWith = (more: readonly string[]) => {
        member.flags = [...flags, ...more];
        return restart(cluster, member);
      };
      await restartWith(['--heartbeat-interval=100', '--election-timeout=1000']);
      return { headline: /(losing|lose) the leader: the timeouts differ/, heal: () => restartWith([]) };
    },
  },
  'never-started-learner': {
    words: 'a learner was added and never started',
    reports: ['k3s-io/k3s#2329', 'kubernetes/kubeadm#3287'],
    cause: 'never-started',
    isFound: true,
    begin: async (cluster) => {
      const endpoints = [...cluster.endpoints];
      const learner = await addLearner(cluster, 'cp-4', { start: false });
      const headline = new RegExp(`DEGRADED +Learner ${learner.id} was added, but has never started`);
      return { headline, endpoints, heal: () => removeMember(cluster, learner) };
    },
  },
  'forgotten-learner': {
    words: 'a learner has caught up, and nobody promotes it',
    reports: ['siderolabs/talos#13710', 'deckhouse/deckhouse#11934'],
    cause: 'learner-not-promoted',
    calm: true,
    begin: async (cluster) => {
      const learner = await addLearner(cluster, 'cp-4');
      return { headline: /NOTICE +The learner cp-4 has caught up/, heal: () => promote(cluster, learner) };
    },
  },
  'force-new-cluster': {
    words: 'a member was started with --force-new-cluster, and the others have ended',
    reports: ['etcd-io/etcd#14009', 'gardener/etcd-druid#1022'],
    cause: 'endpoints-unlisted',
    isFound: true,
    load: idle,
    begin: async (cluster) => {
      const forced = await someFollower(cluster);
      const others = cluster.members.filter((member) => member !== forced);
      await Promise.all(others.map(kill9));
      await forceNewCluster(cluster, forced);
      return {
        headline: /UNHEALTHY +\S+ is alone: 2 of 3 given endpoints lead to no member/,
        endpoints: cluster.endpoints,
        heal: async () => {
          await restart(cluster, forced);
          for (const [at, member] of others.entries()) await addAnew(cluster, member, [forced, ...others.slice(0, at)]);
        },
      };
    },
  },
  'new-instead-of-existing': {
    words: 'a member was added, and started as a cluster of its own',
    reports: ['etcd-io/etcd#15787', 'etcd-io/etcd#13462'],
    cause: 'cluster-mismatch',
    isFound: true,
    load: idle,
    begin: async (cluster) => {
      await (await currentLeader(cluster)).api.put('a', '1');
      const late = await addMember(cluster, 'cp-4', { start: false });
      await launchMember(late, { initialCluster: `${late.name}=${late.peerUrl}`, state: 'new' });
      await untilReady([late]);
      return {
        headline: /cp-4 was added, but runs as a cluster of its own/,
        endpoints: cluster.endpoints,
        heal: async () => {
          await empty(late);
          await restart(cluster, late);
        },
      };
    },
  },
  'stray-endpoint-first': {
    words: 'an empty etcd of its own stands first among the endpoints',
    reports: ['gardener/etcd-backup-restore#847'],
    cause: 'cluster-mismatch',
    isFound: true,
    begin: async (cluster) => {
      await (await currentLeader(cluster)).api.put('a', '1');
      const stray = await startCluster({ version: cluster.options.version, names: ['cp-4'] });
      return {
        headline: /UNHEALTHY +\S+ belongs to another cluster/,
        endpoints: [...stray.endpoints, ...cluster.endpoints],
        heal: async () => {
          for (const member of stray.members) await addAnew(cluster, member, cluster.members);
        },
        close: stray.stop,
      };
    },
  },
};

/** Starts a member once with --force-new-cluster. */
export async function forceNewCluster(cluster: LabCluster, member: LabMember): Promise<void> {
  const { flags } = member;
  member.flags = [...flags, '--force-new-cluster'];
  await restart(cluster, member);
  member.flags = flags;
}

async function empty(member: LabMember): Promise<void> {
  await terminate(member);
  rmSync(member.dataDir, { recursive: true });
}

/** Makes an etcd a member beside these voters, without the data that it had: first a learner, then a voter. */
async function addAnew(cluster: LabCluster, member: LabMember, voters: readonly LabMember[]): Promise<void> {
  await empty(member);
  const joined = { ...cluster, members: [...voters] };
  // Refused as "unhealthy cluster" until the peers have been connected for five seconds.
  const add = async () => (await currentLeader(joined)).api.memberAdd(member.peerUrl, true);
  await eventually(add, { timeoutMs: 30_000, everyMs: 250, what: `adding ${member.name}` });
  await restart({ ...cluster, members: [...voters, member] }, member);
  await promote(joined, member);
}
