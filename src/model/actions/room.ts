import { formatBytes, formatRatio } from '../basics/format.ts';
import { hasNoQuota } from '../basics/reading.ts';
import { isOn } from '../view/alarms.ts';
import { fullRatio } from '../view/quota-room.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { ruleVariables } from './defrag-rule.ts';
import type { DefragDue, DisarmStep } from './plan.ts';

/** What etcd takes when nobody sets a quota. */
const usualQuotaBytes = 2 * 2 ** 30;

/** Members whose database has hardly any room left, each with how full it is. */
export function stillFull(
  { members }: Pick<ClusterView, 'members'>,
  { below, quotaBytes }: Omit<DisarmStep, 'kind' | 'alarms'>,
): string[] {
  return members.flatMap(({ label, readings }) => {
    const quota = quotaBytes ?? readings.quotaBytes.value;
    const size = readings.dbSizeBytes.value;
    if (quota === undefined || size === undefined || size <= quota * below) return [];
    return [`${label} uses ${formatRatio(size / quota)} of its quota`];
  });
}

/** Whether the data of a member alone fills its quota: then there is nothing that a defragmentation could give back. */
export function isFullOfData({ readings: { dbInUseBytes, quotaBytes } }: MemberView): boolean {
  return (dbInUseBytes.value ?? 0) > (quotaBytes.value ?? Number.POSITIVE_INFINITY) * fullRatio;
}

/** Whether a rule is true for a member now; undefined when its sizes are not known. A quota that nobody knows is taken to be that of etcd. */
export function isDue(
  { readings }: MemberView,
  { rule, quotaBytes }: DefragDue,
  { alarms }: Pick<ClusterView, 'alarms'>,
): boolean | undefined {
  const [size, inUse] = [readings.dbSizeBytes.value, readings.dbInUseBytes.value];
  if (size === undefined || inUse === undefined) return undefined;
  const ownQuota = hasNoQuota(readings.quotaBytes) ? Number.POSITIVE_INFINITY : readings.quotaBytes.value;
  const quota = quotaBytes ?? ownQuota ?? usualQuotaBytes;
  const holdsWith = (inUseBytes: number) =>
    rule.holds(ruleVariables({ sizeBytes: size, inUseBytes, quotaBytes: quota }));
  // etcd counts what a compaction has freed at the next change that it stores. A full database may take none: so far all may be free.
  return holdsWith(inUse) || (isOn({ alarms }, 'NOSPACE') && holdsWith(0));
}

/** What may be taken of the disk of the etcd on this host. */
export type DiskHere = { readonly freeBytes: number };

/** Whether it is the member on this host, whose log is read. */
export const isHere = ({ id }: Pick<MemberView, 'id'>, { writes }: ClusterView): boolean => writes?.memberId === id;

/** That the copy of its data has no room beside it, for the member on this host; undefined when it has, and for all others. */
export function missingHere(member: MemberView, view: ClusterView, disk: DiskHere | undefined): string | undefined {
  const copy = member.readings.dbInUseBytes.value;
  if (disk === undefined || copy === undefined || !isHere(member, view) || copy <= disk.freeBytes) return undefined;
  return `${member.label} lacks disk space for defragmentation: the copy of its data needs ${formatBytes(copy)}, but only ${formatBytes(Math.max(0, disk.freeBytes))} is available`;
}

/** "900M, 300M in use". */
export function sizesText(sizeBytes: number | undefined, inUseBytes: number | undefined): string {
  const inUse = inUseBytes === undefined ? '' : `, ${formatBytes(inUseBytes)} in use`;
  return sizeBytes === undefined ? '' : `${formatBytes(sizeBytes)}${inUse}`;
}
