import { formatBytes, joinLabels, plural } from '../../util/format.ts';
import { clamp } from '../../util/math.ts';
import { hasNoQuota } from '../core/reading.ts';
import { inEtcdArg } from '../core/step.ts';
import type { KeyspaceSample } from '../sample/auto-diagnostics.ts';
import { sumSeries } from '../sample/series-index.ts';
import type { ClusterView, MemberView } from './view.ts';

/** The members whose quota is below the largest one. The smallest quota stops writes on all members. */
export type QuotaMismatch = {
  readonly members: readonly MemberView[];
  /** "cp-2 has a smaller quota (2.0G) than cp-1 and cp-3 (8.0G)" */
  readonly text: string;
  readonly remedy: string;
  /** The flag's value for the largest quota. */
  readonly largestBytes: number;
  readonly fitsLargestQuota: boolean;
};

export function findQuotaMismatch({ members: allMembers }: Pick<ClusterView, 'members'>): QuotaMismatch | undefined {
  const largest = Math.max(...allMembers.map((member) => readQuota(member) ?? 0));
  const members = allMembers.filter((member) => (readQuota(member) ?? largest) < sameQuotaRatio * largest);
  if (members.length === 0) return undefined;
  const smallest = Math.min(...members.map((member) => readQuota(member) ?? largest));
  const reference = joinLabels(allMembers.filter((member) => readQuota(member) === largest));
  const [size, flag] = Number.isFinite(largest) ? [formatBytes(largest), largest] : ['no quota', -1];
  return {
    members,
    text: `${joinLabels(members)} ${plural(members, 'has', 'have')} a smaller quota (${formatBytes(smallest)}) than ${reference} (${size})`,
    remedy: `restart ${joinLabels(members)} with --quota-backend-bytes=${flag} ${inEtcdArg}${plural(members, '', ', one at a time')}`,
    largestBytes: flag,
    fitsLargestQuota: allMembers.every(({ readings }) => (readings.dbSizeBytes.value ?? 0) < nearlyFullRatio * largest),
  };
}

/** Below this share of its quota, a database has room and raises no warning. */
export const nearlyFullRatio = 0.8;

/** 8 GB and 8 GiB count as the same quota. */
const sameQuotaRatio = 0.9;

const readQuota = ({ readings: { quotaBytes } }: MemberView): number | undefined =>
  hasNoQuota(quotaBytes) ? Number.POSITIVE_INFINITY : quotaBytes.value || undefined;

/** The default of --max-request-bytes. */
const maxRevisionBytes = 1.5 * 2 ** 20;

/** Estimates whether a member would still exceed its quota after a compaction and a defragmentation. */
export function isBeyondRescue(
  { readings }: MemberView,
  { revision, compactRevision }: Pick<ClusterView, 'revision' | 'compactRevision'>,
): boolean {
  const [inUse, quota, keys] = [readings.dbInUseBytes.value, readings.quotaBytes.value, readings.keys.value];
  if (inUse === undefined || quota === undefined || keys === undefined || revision === undefined) return false;
  // The size in use includes compacted revisions until etcd's next writes, which a full database rejects.
  if (compactRevision) return false;
  // Each revision that left no key behind can be freed. The estimate fails if revisions create several keys.
  const oldRevisions = Number(revision) - 1 - keys;
  return oldRevisions >= 0 && inUse - oldRevisions * maxRevisionBytes > quotaFullRatio * quota;
}

/** Above this fraction of its quota, a database counts as full. */
export const quotaFullRatio = 0.98;

/** If the current keys need this share of the file, a rescue frees too little to be the first step. */
const filledByKeysRatio = 0.85;
/** If the sampled keys need less than this share of the file, no error of the estimate explains the difference. */
const mostlyOtherRatio = 0.4;
const maxSecretBytes = 2 ** 20;

type Revisions = Pick<ClusterView, 'members' | 'revision' | 'compactRevision'>;

/** Whether the current keys fill a member's database, so that a compaction and a defragmentation would not help. */
export function isFilledByKeys(member: MemberView, view: Revisions, keyspace: KeyspaceSample | undefined): boolean {
  if (isBeyondRescue(member, view)) return true;
  const { dbSizeBytes, quotaBytes } = member.readings;
  const fileBytes = Math.min(dbSizeBytes.value ?? Number.NaN, quotaBytes.value ?? Number.NaN);
  if (keyspace === undefined) return hasFailedRescue(view);
  const storedBytes = estimateStoredBytes(keyspace);
  if (storedBytes >= filledByKeysRatio * fileBytes) return true;
  const isRuledOut =
    keyspace.totalBytes !== undefined && storedBytes + keyspace.secrets * maxSecretBytes < mostlyOtherRatio * fileBytes;
  return !isRuledOut && hasFailedRescue(view);
}

export type DatabaseContents = {
  readonly inUseBytes: number;
  readonly keys: number;
  readonly keyspace: KeyspaceSample | undefined;
};

/** Returns the evidence that old revisions take most of the bytes in use, or undefined if there is none. */
export function describeLargeHistory(
  view: Revisions,
  { inUseBytes, keys, keyspace }: DatabaseContents,
): string | undefined {
  const limitBytes = mostlyOtherRatio * inUseBytes;
  const inUse = `the ${formatBytes(inUseBytes)} in use`;
  if (keyspace !== undefined) {
    const storedBytes = estimateStoredBytes(keyspace);
    if (storedBytes >= limitBytes) return undefined;
    if (keyspace.totalBytes !== undefined && storedBytes + keyspace.secrets * maxSecretBytes < limitBytes)
      return `the sampled keys take about ${formatBytes(storedBytes)} of ${inUse}`;
  }
  if (keys * maxRevisionBytes < limitBytes) return `${plural(keys, '# key')} cannot account for ${inUse}`;
  // Only the metrics show the compacted revision.
  const retained = Number(view.revision) - (view.compactRevision ?? (wasNeverCompacted(view) ? 0 : Number.NaN));
  return retained > 2 * keys ? `etcd keeps ${plural(retained, '# revision')} for ${plural(keys, '# key')}` : undefined;
}

/** bbolt fills its pages to 90% with whole entries. It puts at least two into a page, and adds pages to fit them. */
const page = { bytes: 4096, fill: 0.9, bytesPerEntry: 60 };

/** Estimates the size of a defragmented file with the sampled keys. */
function estimateStoredBytes({ keys, bytes, totalBytes = bytes }: KeyspaceSample): number {
  const entryBytes = bytes / keys + page.bytesPerEntry;
  const usableBytes = page.fill * page.bytes;
  const fill =
    entryBytes < usableBytes / 2
      ? (usableBytes - entryBytes / 2) / page.bytes
      : entryBytes / (entryBytes + page.bytes / 4);
  return (keys * entryBytes) / fill + (totalBytes - bytes) / page.fill;
}

/** Whether nothing is left to compact, and a member is full although it was defragmented. etcd does not say when. */
export function hasFailedRescue({ members, revision, compactRevision = 0 }: Revisions): boolean {
  if (revision === undefined || revision > compactRevision) return false;
  return members.some(({ readings: { quotaUsedRatio, dbInUseRatio }, sample: { metrics } }) => {
    const defragSeconds = metrics && sumSeries(metrics.set, 'etcd_disk_backend_defrag_duration_seconds_sum');
    return Boolean(defragSeconds) && Math.min(quotaUsedRatio.value ?? 0, dbInUseRatio.value ?? 0) > quotaFullRatio;
  });
}

export const defaultQuotaBytes = 2 * 2 ** 30;
/** etcd warns about a larger quota. */
const maxSuggestedQuotaBytes = 8 * 2 ** 30;

/** Returns undefined if no larger recommended quota leaves the member enough room. */
export function suggestQuota({ readings }: MemberView): number | undefined {
  const bytes = clamp(2 * (readings.quotaBytes.value ?? defaultQuotaBytes), defaultQuotaBytes, maxSuggestedQuotaBytes);
  const isLarger = sameQuotaRatio * bytes > (readings.quotaBytes.value ?? 0);
  return isLarger && (readings.dbSizeBytes.value ?? 0) < nearlyFullRatio * bytes ? bytes : undefined;
}

/** Whether no compaction has ever dropped an old revision. The number of keys proves that a page was read. */
export const wasNeverCompacted = ({ members, compactRevision }: Revisions): boolean =>
  !compactRevision && members.some(({ readings }) => readings.keys.value !== undefined);
