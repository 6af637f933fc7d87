import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { type Page, pageAfter } from '../../samples.ts';
import { all, samplesUntil } from '../views.ts';

/** Builds the lease counters of a member. Every lease has the same TTL. */
export const leasesPage = (granted: number, revoked: number, ttlSeconds: number): Page => ({
  etcd_debugging_lease_granted_total: granted,
  etcd_debugging_lease_revoked_total: revoked,
  etcd_debugging_lease_ttl_total_sum: granted * ttlSeconds,
});

export const leaseLeak: readonly (readonly ClusterSample[])[] = [
  samplesUntil(
    30,
    all((at) => ({ page: pageAfter(at, leasesPage(at * 380, 0, 36_000)) })),
  ),
];
