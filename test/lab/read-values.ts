import type { ReadValues } from '../../src/collector/nodes/node-keys.ts';
import { createEtcdClient } from '../../src/collector/wire/grpc/etcd-client.ts';
import { createTokens } from '../../src/collector/wire/grpc/tokens.ts';
import { openTlsStore } from '../../src/collector/wire/tls-store.ts';
import { connectionTo } from './connection-to.ts';
import type { LabCluster } from './lab-cluster.ts';

/** Reads from the first member without a poller, so tests can use non-loopback member URLs that are never dialed. */
export function openReadValues(cluster: LabCluster): Disposable & { readonly read: ReadValues } {
  const { endpoints, tls, dialTimeoutMs, commandTimeoutMs } = connectionTo(cluster);
  const client = createEtcdClient(endpoints[0] ?? '', {
    dialTimeoutMs,
    tls: openTlsStore(tls),
    tokens: createTokens(undefined),
  });
  return { read: (request) => client.values(request, commandTimeoutMs), [Symbol.dispose]: client.close };
}
