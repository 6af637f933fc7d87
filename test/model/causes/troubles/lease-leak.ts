import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { type Page, pageAfter } from '../../samples.ts';
import { all, samplesUntil } from '../views.ts';

/** The counters of a member after so many leases that live so long. */
export const leasesPage = (granted: number, ended: number, liveSeconds: number): Page => ({
  etcd_debugging_lease_granted_total: granted,
  etcd_debugging_lease_revoked_total: ended,
  etcd_debugging_lease_ttl_total_sum: granted * liveSeconds,
});

export const leaseLeak: readonly (readonly ClusterSample[])[] = [
  samplesUntil(
    30,
    all((at) => ({ page: pageAfter(at, leasesPage(at * 380, 0, 36_000)) })),
  ),
];
