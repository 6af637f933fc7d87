import { kill9, pause, restart, resume, terminate } from '../../test/lab/faults.ts';
import { runawayWriting, startKubernetesLoad } from '../../test/lab/kubernetes-load.ts';
import { currentLeader, someFollower } from '../../test/lab/leadership.ts';
import { type LabMember, untilReady } from '../../test/lab/member.ts';
import { addLearner, promote } from '../../test/lab/membership.ts';
import { fillQuota, recoverQuota } from '../../test/lab/quota.ts';
import { slowDisk } from '../../test/lab/slow-disk.ts';
import { sleep } from '../../test/lab/wait.ts';
import { troubles } from '../troubles/troubles.ts';
import type { State } from './state.ts';

export const healthy = /^HEALTHY /;
const nothing: State['begin'] = async () => ({ headline: healthy, heal: async () => {} });

/** ★ The states, in the order in which they are played. */
export const states: Readonly<Record<string, State>> = {
  idle: { words: 'nobody reads or writes', load: { putsPerSecond: 0, rangesPerSecond: 0 }, begin: nothing },
  busy: {
    words: '150 writes and 300 reads a second',
    load: { putsPerSecond: 150, rangesPerSecond: 300 },
    begin: nothing,
  },
  runaway: {
    words: 'a client writes the same 50 objects 120 times a second',
    begin: async (cluster) => {
      const { stop } = startKubernetesLoad(cluster, [runawayWriting]);
      return { headline: /^DEGRADED label-sync writes configmaps in ci/, heal: stop };
    },
  },
  killed: {
    words: 'a follower is killed, and started again',
    begin: async (cluster) => {
      const member = await someFollower(cluster);
      await kill9(member);
      return { headline: naming('AT RISK', member), heal: () => restart(cluster, member) };
    },
  },
  frozen: {
    words: 'a follower hangs (SIGSTOP), and goes on',
    begin: async (cluster) => {
      const member = await someFollower(cluster);
      pause(member);
      return { headline: naming('AT RISK', member), heal: async () => resume(member) };
    },
  },
  'slow-disk': {
    words: 'the disk of a follower takes 80 ms more for each fdatasync',
    begin: async (cluster) => {
      const member = await someFollower(cluster);
      const heal = await slowDisk(member, 80);
      return { headline: new RegExp(`^(DEGRADED|UNHEALTHY) .*\\b${member.name}\\b.* disk`), heal };
    },
  },
  'hung-disk': {
    words: 'the disk of a follower finishes no fdatasync for a while',
    begin: async (cluster) => {
      const member = await someFollower(cluster);
      const heal = await slowDisk(member, 600_000);
      return { headline: naming('AT RISK', member), heal };
    },
  },
  'quorum-lost': {
    words: 'the leader and a follower are killed, and started again',
    begin: async (cluster) => {
      const lost = [await currentLeader(cluster), await someFollower(cluster)];
      for (const member of lost) await kill9(member);
      const heal = async () => {
        for (const member of lost) await restart(cluster, member, { wait: false });
        await untilReady(lost);
      };
      return { headline: /^NO WRITES .*quorum/i, heal };
    },
  },
  full: {
    words: 'the database fills its quota of 16 MB, is emptied, defragmented and disarmed',
    cluster: { quotaBytes: 16 * 1024 * 1024 },
    begin: async (cluster) => {
      await fillQuota(cluster);
      return { headline: /^NO WRITES .*(full|space|quota)/i, heal: () => recoverQuota(cluster) };
    },
  },
  corrupt: {
    words: 'etcd finds that members have different data, and refuses writes until its alarm is ended',
    begin: async (cluster) => {
      const { api } = await currentLeader(cluster);
      // etcd names no member in this alarm.
      await api.raiseAlarm('0', 'CORRUPT');
      return {
        headline: /^NO WRITES .*different data/,
        heal: async () => void (await api.disarmAlarm('0', 'CORRUPT')),
      };
    },
  },
  restarts: {
    words: 'every member is restarted, the leader last: of it the times tell',
    begin: async (cluster) => {
      const leader = await currentLeader(cluster);
      for (const member of cluster.members) {
        if (member === leader) continue;
        await terminate(member);
        await sleep(3_000);
        await restart(cluster, member);
        await sleep(5_000);
      }
      await terminate(leader);
      return { headline: naming('AT RISK', leader), heal: () => restart(cluster, leader) };
    },
  },
  learner: {
    words: 'a learner comes, and becomes a voter',
    begin: async (cluster) => {
      const member = await addLearner(cluster, 'cp-4');
      return { headline: /^NOTICE /, heal: () => promote(cluster, member) };
    },
  },
  'two-of-five': {
    words: 'two followers of five members are killed, and started again',
    cluster: { members: 5 },
    begin: async (cluster) => {
      const lost: LabMember[] = [];
      for (let turn = 0; turn < 2; turn += 1) {
        const member = await someFollower(cluster);
        await kill9(member);
        lost.push(member);
      }
      const heal = async () => {
        for (const member of lost) await restart(cluster, member);
      };
      return { headline: naming('AT RISK', ...lost), heal };
    },
  },
  ...troubles,
};

/** The badge, and each of these members by its name. */
function naming(badge: string, ...members: readonly LabMember[]): RegExp {
  return new RegExp(`^${badge} ${members.map(({ name }) => `(?=.*\\b${name}\\b)`).join('')}`);
}
