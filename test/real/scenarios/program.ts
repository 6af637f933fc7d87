import { type Ended, runProgram } from '../../cli/program.ts';
import type { LabCluster } from '../../lab/lab-cluster.ts';

export function connectionFlags({ endpoints, tls }: Pick<LabCluster, 'endpoints' | 'tls'>): string[] {
  const files = tls === undefined ? [] : ['--cacert', tls.ca, '--cert', tls.cert, '--key', tls.key];
  return ['--endpoints', endpoints.join(','), ...files];
}

/** Appends `extraFlags` to the connection flags. Their --endpoints replaces the cluster's, or etcdoc would use both. */
export const flagsWith = (cluster: LabCluster, extraFlags: readonly string[]): string[] => [
  ...connectionFlags(cluster).slice(extraFlags.includes('--endpoints') ? 2 : 0),
  ...extraFlags,
];

/** Runs the bundled program on a lab cluster without a terminal. */
export function runOn(cluster: LabCluster, command: string, flags: readonly string[] = []): Promise<Ended> {
  return runProgram([command, ...flagsWith(cluster, flags)]);
}
