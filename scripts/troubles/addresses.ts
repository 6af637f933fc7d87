import { advertise, balance, closedUrl } from '../../test/lab/addresses.ts';
import type { LabCluster } from '../../test/lab/lab-cluster.ts';
import type { Troubles } from './trouble.ts';

const advertiseOwn = (cluster: LabCluster) => () => advertise(cluster, ({ clientUrl }) => clientUrl);

/** Clusters that are well, and whose member list does not lead to the members. */
export const addresses: Troubles = {
  'localhost-advertised': {
    words: 'all members advertise the same URL on localhost',
    reports: ['etcd-io/etcd#7588', 'apache/apisix#6576'],
    cause: 'address-unknown',
    isFound: true,
    begin: async (cluster) => {
      const [first = ''] = cluster.endpoints;
      await advertise(cluster, () => first.replace('127.0.0.1', 'localhost'));
      return {
        headline: /^DEGRADED .* all advertise http:..localhost/,
        endpoints: [first],
        heal: advertiseOwn(cluster),
      };
    },
  },
  'load-balancer': {
    words: 'one address leads to all members in turn, and their own cannot be reached',
    reports: ['etcd-io/etcd#13097', 'patroni/patroni#523'],
    cause: 'address-unknown',
    calm: true,
    isFound: true,
    begin: async (cluster) => {
      await advertise(cluster, closedUrl);
      const { url, close } = await balance(cluster.endpoints);
      return { headline: /^NOTICE .* leads to .* in turn/, endpoints: [url], heal: advertiseOwn(cluster), close };
    },
  },
};
