import type { MemberSample } from '../sample/sample.ts';
import { total } from '../sample/series-index.ts';
import type { MemberView } from './view.ts';

/** One member's counters for the leases of the whole cluster. `revoked` includes expired leases. */
export type LeaseCounts = {
  readonly granted: number;
  readonly ended: number;
  /** The sum of the TTLs of all granted leases. */
  readonly seconds: number;
};

/** Counts since the member's start. Returns undefined if its metrics lack the counters. */
export function leaseCountsOf(member: MemberSample | undefined): LeaseCounts | undefined {
  const set = member?.metrics?.set;
  if (set === undefined) return undefined;
  const granted = total(set, 'etcd_debugging_lease_granted_total');
  const revoked = total(set, 'etcd_debugging_lease_revoked_total');
  const seconds = total(set, 'etcd_debugging_lease_ttl_total_sum');
  return granted === undefined || revoked === undefined || seconds === undefined
    ? undefined
    : { granted, ended: revoked, seconds };
}

/** Each member counts all leases since its own start. Picking the first near the maximum keeps the choice stable. */
export function leaseCounter(members: readonly MemberView[]): MemberView | undefined {
  const countGranted = ({ sample }: MemberView) => leaseCountsOf(sample)?.granted ?? -1;
  const max = Math.max(0, ...members.map(countGranted));
  return members.find((member) => countGranted(member) >= max * 0.9);
}

/** A lower bound, because leases from before the members started are not counted. */
export function leasesHeld(members: readonly MemberView[]): number | undefined {
  const counts = leaseCountsOf(leaseCounter(members)?.sample);
  return counts && Math.max(0, counts.granted - counts.ended);
}
