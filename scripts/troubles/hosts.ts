import { rmSync } from 'node:fs';
import { createCpuLimit } from '../../test/lab/cpu-limit.ts';
import { kill9 } from '../../test/lab/faults.ts';
import { someFollower } from '../../test/lab/leadership.ts';
import { freePort } from '../../test/lab/ports.ts';
import { joinAnew, restoreAlone } from '../../test/lab/restore.ts';
import type { Troubles } from './trouble.ts';

/** Troubles of the hosts of the members, and of the shell of who looks at them. */
export const hosts: Troubles = {
  'cpu-limit': {
    words: 'all members under one CPU limit of 3 % of a processor',
    reports: ['sapcc/kubernikus#442'],
    cause: 'busy-host',
    load: { putsPerSecond: 10 },
    lingers: [65, 'etcd smooths round trips, and late heartbeats are counted over a minute'],
    begin: async ({ members }) => {
      const limit = createCpuLimit(0.03);
      if (limit === undefined) throw new Error('no control group can be made (needs root)');
      for (const member of members) limit.putOn(member);
      return {
        headline: /(DEGRADED|UNHEALTHY|AT RISK|NO ANSWER) +All 3 members get too little CPU time/,
        heal: async () => limit.lift(),
        close: async () => limit.remove(),
      };
    },
  },
  'lost-for-good': {
    words: 'two of three members lost with their disks',
    reports: ['canonical/k8s-snap#1696', 'etcd-io/etcd#13765'],
    cause: 'quorum-lost',
    begin: async (cluster) => {
      const left = await someFollower(cluster);
      const gone = cluster.members.filter((member) => member !== left);
      await Promise.all(gone.map(kill9));
      for (const { dataDir } of gone) rmSync(dataDir, { recursive: true });
      const heal = async () => {
        await restoreAlone(cluster, left);
        for (const member of gone) await joinAnew(cluster, member);
      };
      return { headline: /NO WRITES +Quorum is lost: 2 of 3 voters are down/, heal };
    },
  },
  'proxy-in-environment': {
    words: 'a proxy in the environment of the shell',
    reports: ['etcd-io/etcd#9763', 'siderolabs/sidero#922'],
    cluster: { members: 1 },
    isFound: true,
    begin: async ({ endpoints }) => ({
      headline: /NOTICE +etcdctl in this shell goes through a proxy/,
      // Go asks no loopback address through a proxy, but this one, which leads to the same place.
      endpoints: endpoints.map((endpoint) => endpoint.replace('127.0.0.1', '0.0.0.0')),
      env: { HTTPS_PROXY: `http://127.0.0.1:${await freePort()}` },
      // The advice changes the shell, and not a program that runs in it already.
      heal: async () => {},
    }),
  },
};
