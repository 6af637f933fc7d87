import { formatBytes, formatDuration, formatRatio, joinLabels, plural } from '../../util/format.ts';
import { hasNoQuota } from '../core/reading.ts';
import type { Step } from '../core/step.ts';
import { hasPrivatePort } from '../sample/access.ts';
import { isAlarmActive } from '../view/alarms.ts';
import { listOutOfReach } from '../view/members/members.ts';
import { isVoter } from '../view/quorum.ts';
import { defaultQuotaBytes, findQuotaMismatch, nearlyFullRatio, quotaFullRatio, suggestQuota } from '../view/quota.ts';
import type { Alarm, ClusterView, MemberView } from '../view/view.ts';
import { toRuleVariables } from './defrag-rule.ts';
import type { DefragCondition, DisarmStep, NamedMember } from './plan.ts';

/** Returns one line for each member that uses more than `maxUsedRatio` of its quota. */
export function listFullMembers(
  { members }: Pick<ClusterView, 'members'>,
  { maxUsedRatio, quotaBytes }: Omit<DisarmStep, 'kind' | 'alarms'>,
): string[] {
  return members.flatMap(({ label, readings }) => {
    const quota = quotaBytes ?? readings.quotaBytes.value;
    const size = readings.dbSizeBytes.value;
    if (quota === undefined || size === undefined || size <= quota * maxUsedRatio) return [];
    return [`${label} uses ${formatRatio(size / quota)} of its quota`];
  });
}

/** The members that have raised NOSPACE, and whose size only their own host shows. */
export const listUnseenFullMembers = ({ members }: Pick<ClusterView, 'members'>): readonly MemberView[] =>
  listOutOfReach(members).filter(
    (member) => isAlarmActive(member, 'NOSPACE') && member.readings.dbSizeBytes.value === undefined,
  );

/** Each member has its own alarm. One that can still be full keeps it, or it would come back with the next write. */
export function listDisarmable(view: ClusterView, type: Alarm['type']): readonly Alarm[] {
  const kept = type === 'NOSPACE' ? listUnseenFullMembers(view) : [];
  return view.alarms.filter((alarm) => alarm.type === type && !kept.some(({ id }) => id === alarm.memberId));
}

export function explainRemainingAlarm(view: ClusterView): string | undefined {
  const full = listUnseenFullMembers(view);
  if (full.length === 0) return undefined;
  return `the NOSPACE alarm of ${joinLabels(full)} blocks writes, and only ${plural(full, 'its host shows whether it has', 'their hosts show whether they have')} room`;
}

/** The step that repeats a command on the hosts of the members that it cannot reach from here. */
export const repeatOnHosts = (members: readonly MemberView[], command: string, condition = ''): Step => ({
  where: members.every(({ sample }) => hasPrivatePort(sample))
    ? `${condition}on ${joinLabels(members)}${members.length > 1 ? ', one at a time' : ''}`
    : `${condition}with certificates that work for ${joinLabels(members)}`,
  command,
});

/**
 * Says what to do if a member's file fills its quota right after a defragmentation. The size in use cannot predict
 * that: it counts partly empty pages, and compacted ones until etcd's next writes, which NOSPACE blocks.
 */
export function explainStillFull({ id, label }: NamedMember, sizeBytes: number, view: ClusterView): string | undefined {
  const member = view.members.find((candidate) => candidate.id === id);
  const quota = member?.readings.quotaBytes.value;
  if (member === undefined || quota === undefined || sizeBytes <= quota * quotaFullRatio) return undefined;
  const mismatch = findQuotaMismatch(view);
  const larger = suggestQuota(member);
  const remedy = mismatch?.fitsLargestQuota
    ? mismatch.remedy
    : `delete unneeded keys${larger === undefined ? '' : `, or set --quota-backend-bytes=${larger}`}`;
  return `${label} still fills its quota after the defragmentation: ${remedy}`;
}

/** The size in use can be stale, so the file must also have room. Then a wrong skip cannot keep writes blocked. */
export const isRescued = ({ readings: { quotaUsedRatio, dbInUseRatio } }: MemberView): boolean =>
  (quotaUsedRatio.value ?? 1) < nearlyFullRatio && (dbInUseRatio.value ?? 0) > 0.9;

/** Evaluates a defrag rule for a member. Returns undefined if its sizes are unknown. */
export function shouldDefragment(
  { readings }: MemberView,
  { rule, quotaBytes }: DefragCondition,
  { alarms }: Pick<ClusterView, 'alarms'>,
): boolean | undefined {
  const [size, inUse] = [readings.dbSizeBytes.value, readings.dbInUseBytes.value];
  if (size === undefined || inUse === undefined) return undefined;
  const memberQuota = hasNoQuota(readings.quotaBytes) ? Number.POSITIVE_INFINITY : readings.quotaBytes.value;
  const quota = quotaBytes ?? memberQuota ?? defaultQuotaBytes;
  const matchesWith = (inUseBytes: number) =>
    rule.matches(toRuleVariables({ sizeBytes: size, inUseBytes, quotaBytes: quota }));
  // etcd accounts for compacted space only at its next write. NOSPACE blocks writes, so everything could be free.
  return matchesWith(inUse) || (isAlarmActive({ alarms }, 'NOSPACE') && matchesWith(0));
}

/** The disk of the etcd on this host. */
export type LocalDiskSpace = {
  readonly freeBytes: number;
  /** The space that etcd needs for its own writes during a long operation. */
  readonly reserveBytes: number;
  /** Undefined if the WAL cannot be read. */
  readonly owner?: { readonly memberId: string; readonly clusterId: string } | undefined;
};

export const isDiskOfCluster = (disk: LocalDiskSpace | undefined, { clusterId }: ClusterView): disk is LocalDiskSpace =>
  disk !== undefined && (disk.owner === undefined || disk.owner.clusterId === clusterId);

/** `formatBytes` rounds to two digits, and adding the printed amount must be enough. */
const roundingMargin = 1.05;

/**
 * Says how much space to add if a copy of the data does not fit. Members usually have equal disks, so the local disk
 * stands for all of them.
 */
export function findDiskShortage(view: ClusterView, disk: LocalDiskSpace | undefined): string | undefined {
  if (!isDiskOfCluster(disk, view)) return undefined;
  const copyBytes = estimateCopyBytes(view.members.filter(isVoter));
  // A small copy exists only briefly, so etcd writes little meanwhile.
  const neededBytes = copyBytes + Math.min(copyBytes, disk.reserveBytes);
  if (neededBytes <= disk.freeBytes) return undefined;
  const label = view.members.find(({ id }) => id === disk.owner?.memberId)?.label ?? 'this host';
  const missing = formatBytes((neededBytes - disk.freeBytes) * roundingMargin);
  const others = view.quorum.voters > 1 ? ', and check the other members with df' : '';
  return `a defragmentation needs ${formatBytes(neededBytes)} of disk space (a copy of ${formatBytes(copyBytes)} and a reserve), but ${label} has only ${formatBytes(disk.freeBytes)} free: add at least ${missing}${others}`;
}

/** etcd copies the data in use to a file next to the database. Returns 0 if no member reports its size. */
export const estimateCopyBytes = (members: readonly MemberView[]): number =>
  Math.max(0, ...members.map(({ readings }) => readings.dbInUseBytes.value ?? readings.dbSizeBytes.value ?? 0));

export function formatDbSizes(sizeBytes: number | undefined, inUseBytes: number | undefined): string {
  const inUse = inUseBytes === undefined ? '' : `, ${formatBytes(inUseBytes)} in use`;
  return sizeBytes === undefined ? '' : `${formatBytes(sizeBytes)}${inUse}`;
}

/** Less growth than this gives no rate, because a few writes can cause it, especially after a defragmentation. */
const minGrowthBytes = 512 * 1024;

/** Describes how fast the data grew between two views, and when it will fill the quota at that rate. */
export function describeDataGrowth(first: ClusterView, last: ClusterView): string {
  if (first.revision !== undefined && first.revision === last.revision) return 'the data is not growing';
  const seconds = (last.at - first.at) / 1000;
  const before = new Map(first.members.map(({ id, readings }) => [id, readings.dbInUseBytes.value]));
  const increases = last.members.flatMap(({ id, readings: { dbInUseBytes, quotaBytes } }) => {
    const from = before.get(id);
    if (from === undefined || dbInUseBytes.value === undefined) return [];
    return [{ bytes: dbInUseBytes.value - from, free: (quotaBytes.value ?? Number.NaN) - dbInUseBytes.value }];
  });
  const largest = increases.toSorted((a, b) => b.bytes - a.bytes)[0];
  if (largest === undefined || seconds <= 0) return 'the growth rate is unknown, because no member reports its size';
  if (largest.bytes < minGrowthBytes)
    return `the data grows by less than ${formatBytes((minGrowthBytes / seconds) * 60)}/min`;
  const rate = largest.bytes / seconds;
  const forecast = Number.isNaN(largest.free)
    ? ''
    : `: without compaction it will be full again in ${formatDuration(largest.free / rate)}`;
  return `the data grows by ${formatBytes(rate * 60)}/min${forecast}`;
}
