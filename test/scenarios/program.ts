import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { type ProcessResult, runProgram } from '../../lab/program/program.ts';

export function buildConnectionFlags({ endpoints, tls }: Pick<LabCluster, 'endpoints' | 'tls'>): string[] {
  const files = tls === undefined ? [] : ['--cacert', tls.ca, '--cert', tls.cert, '--key', tls.key];
  return ['--endpoints', endpoints.join(','), ...files];
}

/** Appends `extraFlags` to the connection flags. Their --endpoints replaces the cluster's, or etcdoc would use both. */
export const buildClusterFlags = (cluster: LabCluster, extraFlags: readonly string[]): string[] => [
  ...buildConnectionFlags(cluster).slice(extraFlags.includes('--endpoints') ? 2 : 0),
  ...extraFlags,
];

/** Runs the bundled program on a lab cluster without a terminal. */
export function runOnCluster(
  cluster: LabCluster,
  command: string,
  flags: readonly string[] = [],
): Promise<ProcessResult> {
  return runProgram([command, ...buildClusterFlags(cluster, flags)]);
}
