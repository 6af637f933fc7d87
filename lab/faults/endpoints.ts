import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { advertiseClientUrls, pickClosedUrl, startLoadBalancer } from '../cluster/addresses.ts';
import { startCluster } from '../cluster/cluster.ts';
import type { LabCluster } from '../cluster/lab-cluster.ts';
import { waitForLeader } from '../cluster/leadership.ts';
import { findFreePort } from '../cluster/ports.ts';
import { startTcpProxy } from '../inject/forward.ts';
import { moveToOtherHost } from '../inject/startup-faults.ts';
import { resolveEtcdBinary } from '../servers/binaries.ts';
import type { Faults } from './fault.ts';

export const endpointFaults = {
  'localhost-advertised': {
    description: 'all members advertise the same URL on localhost',
    reports: ['etcd-io/etcd#7588', 'apache/apisix#6576'],
    isPreexisting: true,
    inject: async (cluster) => {
      const [first = ''] = cluster.endpoints;
      await advertiseClientUrls(cluster, () => first.replace('127.0.0.1', 'localhost'));
      return { endpoints: [first], recover: () => advertiseOwnUrls(cluster) };
    },
    headline: () => /^DEGRADED .* all advertise http:..localhost/,
    expected: { cause: 'address-unknown' },
  },
  'load-balancer': {
    description: 'the members are reachable only through a round-robin load balancer',
    reports: ['etcd-io/etcd#13097', 'patroni/patroni#523'],
    isPreexisting: true,
    inject: async (cluster) => {
      await advertiseClientUrls(cluster, pickClosedUrl);
      const { url, close } = await startLoadBalancer(cluster.endpoints);
      return { endpoints: [url], recover: () => advertiseOwnUrls(cluster), close };
    },
    headline: () => /^NOTICE .* alternates between .*/,
    expected: { cause: 'address-unknown', allowsInfo: true },
  },
  'foreign-endpoint': {
    description: 'one endpoint points to another cluster, as a stale DNS record does',
    isPreexisting: true,
    inject: async (cluster) => {
      const other = await startCluster({ members: 1, version: '3.5' });
      const address = await startTcpProxy(other.endpoints[0] ?? '');
      return {
        endpoints: [...cluster.endpoints, address.url],
        recover: () => address.retarget(cluster.endpoints[0] ?? ''),
        close: () => Promise.all([address.close(), other.stop()]),
      };
    },
    expected: { cause: 'cluster-mismatch' },
  },
  'moved-address': {
    description: 'a member restarts on a peer address that differs from the member list',
    reports: ['k3s-io/k3s#5991', 'rancher/rke2#5651'],
    inject: async (cluster, member) => {
      const peerUrl = await moveToOtherHost(member);
      const recover = async () => {
        const [{ etcdctl }, { clientUrl }] = await Promise.all([resolveEtcdBinary('3.5'), waitForLeader(cluster)]);
        const args = [`--endpoints=${clientUrl}`, 'member', 'update', member.id, `--peer-urls=${peerUrl}`];
        await promisify(execFile)(etcdctl, args);
      };
      return { recover };
    },
    headline: ({ name }) => new RegExp(`DEGRADED.*${name} is running but not listening on its peer URL`),
    expected: { cause: 'partition' },
  },
  'proxy-in-environment': {
    description: 'the shell has HTTPS_PROXY set',
    reports: ['etcd-io/etcd#9763', 'siderolabs/sidero#922'],
    cluster: { members: 1 },
    isPreexisting: true,
    target: 'leader',
    // There is no recovery, because the environment of a running process cannot be changed.
    inject: async ({ endpoints }) => ({
      // Go bypasses the proxy for loopback addresses, but not for 0.0.0.0, which reaches the same listener.
      endpoints: endpoints.map((endpoint) => endpoint.replace('127.0.0.1', '0.0.0.0')),
      env: { HTTPS_PROXY: `http://127.0.0.1:${await findFreePort()}` },
    }),
    headline: () => /NOTICE +etcdctl in this shell goes through a proxy/,
    expected: {},
  },
} satisfies Faults;

function advertiseOwnUrls(cluster: LabCluster): Promise<void> {
  return advertiseClientUrls(cluster, ({ clientUrl }) => clientUrl);
}
