import type { ConnectionHere } from '../../src/collector/write-log/connection-here.ts';
import type { LabCluster } from './lab-cluster.ts';

export function connectionTo(
  cluster: Pick<LabCluster, 'endpoints' | 'tls'>,
  overrides: Partial<ConnectionHere> = {},
): ConnectionHere {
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
