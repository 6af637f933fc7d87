import type { ReadValues } from '../../src/collector/nodes/node-keys.ts';
import { createTokenCache } from '../../src/etcd/transport/grpc/credentials.ts';
import { createEtcdClient } from '../../src/etcd/transport/grpc/etcd-client.ts';
import { openTlsStore } from '../../src/etcd/transport/tls-store.ts';
import { toLabConnection } from './connection.ts';
import type { LabCluster } from './lab-cluster.ts';

/** Reads from the first member without a poller, so tests can use non-loopback member URLs that are never dialed. */
export function openReadValues(cluster: LabCluster): Disposable & { readonly read: ReadValues } {
  const { endpoints, tls, dialTimeoutMs, commandTimeoutMs } = toLabConnection(cluster);
  const client = createEtcdClient(endpoints[0] ?? '', {
    dialTimeoutMs,
    tls: openTlsStore(tls),
    tokens: createTokenCache(undefined),
  });
  return { read: (request) => client.values(request, commandTimeoutMs), [Symbol.dispose]: client.close };
}
