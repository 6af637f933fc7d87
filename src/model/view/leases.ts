import type { MemberSample } from '../sample/sample.ts';
import { sumSeries } from '../sample/series-index.ts';
import type { MemberView } from './view.ts';

/** One member's counters for the leases of the whole cluster. `revoked` includes expired leases. */
export type LeaseCounts = {
  readonly granted: number;
  readonly revoked: number;
  /** The sum of the TTLs of all granted leases. */
  readonly seconds: number;
};

/** Counts since the member's start. Returns undefined if its metrics lack the counters. */
export function readLeaseCounts(member: MemberSample | undefined): LeaseCounts | undefined {
  const set = member?.metrics?.set;
  if (set === undefined) return undefined;
  const granted = sumSeries(set, 'etcd_debugging_lease_granted_total');
  const revoked = sumSeries(set, 'etcd_debugging_lease_revoked_total');
  const seconds = sumSeries(set, 'etcd_debugging_lease_ttl_total_sum');
  if (granted === undefined || revoked === undefined || seconds === undefined) return undefined;
  return { granted, revoked, seconds };
}

/** Each member counts all leases since its own start. Picking the first near the maximum keeps the choice stable. */
export function pickLeaseReporter(members: readonly MemberView[]): MemberView | undefined {
  const countGranted = ({ sample }: MemberView) => readLeaseCounts(sample)?.granted ?? -1;
  const max = Math.max(0, ...members.map(countGranted));
  return members.find((member) => countGranted(member) >= max * 0.9);
}

/** A lower bound, because leases from before the members started are not counted. */
export function countActiveLeases(members: readonly MemberView[]): number | undefined {
  const counts = readLeaseCounts(pickLeaseReporter(members)?.sample);
  return counts && Math.max(0, counts.granted - counts.revoked);
}
