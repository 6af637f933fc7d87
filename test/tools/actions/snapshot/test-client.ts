import type { Connection } from '../../../../src/etcd/transport/connection.ts';
import { createTokenCache } from '../../../../src/etcd/transport/grpc/credentials.ts';
import { createEtcdClient, type EtcdClient } from '../../../../src/etcd/transport/grpc/etcd-client.ts';
import { openTlsStore } from '../../../../src/etcd/transport/tls-store.ts';

/** Creates a client for one member in the same way as a command does. */
export function createTestClient(endpoint: string, { tls, user }: Partial<Connection> = {}): EtcdClient {
  const store = openTlsStore({ insecureSkipVerify: false, ...tls });
  return createEtcdClient(endpoint, { dialTimeoutMs: 2_000, tls: store, tokens: createTokenCache(user) });
}
