import { type Ended, runProgram } from '../../cli/program.ts';
import type { LabCluster } from '../../lab/lab-cluster.ts';

/** Connection flags for a lab cluster. */
export function connectionFlags({ endpoints, tls }: Pick<LabCluster, 'endpoints' | 'tls'>): string[] {
  const files = tls === undefined ? [] : ['--cacert', tls.ca, '--cert', tls.cert, '--key', tls.key];
  return ['--endpoints', endpoints.join(','), ...files];
}

/** Those and more, which win: their endpoints stand in place of the cluster's, to which the program would add them. */
export const flagsWith = (cluster: LabCluster, more: readonly string[]): string[] => [
  ...connectionFlags(cluster).slice(more.includes('--endpoints') ? 2 : 0),
  ...more,
];

/** Runs the bundled program on a lab cluster without a terminal. */
export function runOn(cluster: LabCluster, command: string, flags: readonly string[] = []): Promise<Ended> {
  return runProgram([command, ...flagsWith(cluster, flags)]);
}
