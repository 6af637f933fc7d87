import { makePage } from '../../../../lab/samples/samples.ts';
import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { simulateSamples } from '../views.ts';

export const timeoutsDiffer: readonly (readonly ClusterSample[])[] = [
  simulateSamples(10, (at) => ({ c: { page: makePage(at, { etcd_server_leader_changes_seen_total: 1 + at / 2 }) } })),
];
