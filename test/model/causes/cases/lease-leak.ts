import { makePage, type Page } from '../../../../lab/samples/samples.ts';
import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { planAll, simulateSamples } from '../views.ts';

/** Builds the lease counters of a member. Every lease has the same TTL. */
export const makeLeasesPage = (granted: number, revoked: number, ttlSeconds: number): Page => ({
  etcd_debugging_lease_granted_total: granted,
  etcd_debugging_lease_revoked_total: revoked,
  etcd_debugging_lease_ttl_total_sum: granted * ttlSeconds,
});

export const leaseLeak: readonly (readonly ClusterSample[])[] = [
  simulateSamples(
    30,
    planAll((at) => ({ page: makePage(at, makeLeasesPage(at * 380, 0, 36_000)) })),
  ),
];
