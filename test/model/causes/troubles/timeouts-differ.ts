import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { pageAfter } from '../../samples.ts';
import { samplesUntil } from '../views.ts';

export const timeoutsDiffer: readonly (readonly ClusterSample[])[] = [
  samplesUntil(10, (at) => ({ c: { page: pageAfter(at, { etcd_server_leader_changes_seen_total: 1 + at / 2 }) } })),
];
