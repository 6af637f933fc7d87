import type { MemberSample } from '../sample/sample.ts';
import { total } from '../sample/series-index.ts';
import type { MemberView } from './view.ts';

/** What a member has counted of the leases of the whole cluster. Those that ran out are among the ended ones. */
export type LeaseCounts = {
  readonly granted: number;
  readonly ended: number;
  /** The sum of the times to live of those that were granted. */
  readonly seconds: number;
};

/** Since the start of the member; undefined where its page does not tell. */
export function leaseCountsOf(member: MemberSample | undefined): LeaseCounts | undefined {
  const set = member?.metrics?.set;
  if (set === undefined) return undefined;
  const granted = total(set, 'etcd_debugging_lease_granted_total');
  const ended = total(set, 'etcd_debugging_lease_revoked_total');
  const seconds = total(set, 'etcd_debugging_lease_ttl_total_sum');
  return granted === undefined || ended === undefined || seconds === undefined
    ? undefined
    : { granted, ended, seconds };
}

/** Each member counts all leases, since its own start: one that has counted about as many as any other, and each time the same. */
export function leaseCounter(members: readonly MemberView[]): MemberView | undefined {
  const granted = ({ sample }: MemberView) => leaseCountsOf(sample)?.granted ?? -1;
  const most = Math.max(0, ...members.map(granted));
  return members.find((member) => granted(member) >= most * 0.9);
}

/** How many leases there are at least: those from before the start of the members are not counted. */
export function leasesHeld(members: readonly MemberView[]): number | undefined {
  const counts = leaseCountsOf(leaseCounter(members)?.sample);
  return counts && Math.max(0, counts.granted - counts.ended);
}
