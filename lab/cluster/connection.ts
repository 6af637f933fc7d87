import type { LocalConnection } from '../../src/etcd/wal/local-connection.ts';
import type { LabCluster } from './lab-cluster.ts';

export function toLabConnection(
  cluster: Pick<LabCluster, 'endpoints' | 'tls'>,
  overrides: Partial<LocalConnection> = {},
): LocalConnection {
  return {
    endpoints: cluster.endpoints,
    tls: { ...cluster.tls, insecureSkipVerify: false },
    dialTimeoutMs: 2_000,
    commandTimeoutMs: 5_000,
    metricsUrls: [],
    expand: true,
    ...overrides,
  };
}
