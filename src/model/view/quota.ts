import { formatBytes, joinLabels, plural } from '../../util/format.ts';
import { hasNoQuota } from '../core/reading.ts';
import { inEtcdArg } from '../core/step.ts';
import type { ClusterView, MemberView } from './view.ts';

/** The members whose quota is below the largest one. The smallest quota stops writes on all members. */
export type QuotaMismatch = {
  readonly members: readonly MemberView[];
  /** "cp-2 has a smaller quota (2.0G) than cp-1 and cp-3 (8.0G)" */
  readonly text: string;
  readonly remedy: string;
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
    fitsLargestQuota: allMembers.every(({ readings }) => (readings.dbSizeBytes.value ?? 0) < 0.8 * largest),
  };
}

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

/** Whether keys were rewritten many times, and no compaction has ever dropped their old revisions. */
export function wasNeverCompacted({
  members,
  revision,
  compactRevision,
}: Pick<ClusterView, 'members' | 'revision' | 'compactRevision'>): boolean {
  // The number of keys comes from the same page as the compacted revision.
  const keys = members.map(({ readings }) => readings.keys.value).find((count) => count !== undefined);
  return !compactRevision && keys !== undefined && Number(revision) > 2 * (keys + 1);
}

export const autoCompactionFlags = '--auto-compaction-mode=periodic --auto-compaction-retention=1h';
