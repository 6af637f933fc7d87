import { isOutOfReach } from '../sample/access.ts';
import type { ClusterView, MemberView } from '../view/view.ts';

type DefragSkip = {
  readonly memberId: string;
  readonly label: string;
  readonly sizeBytes: number | undefined;
  readonly inUseBytes: number | undefined;
  readonly because: string;
};

/** `returnsBytes` is the disk space that defragmenting this member would free. */
type DefragStep = DefragSkip & {
  readonly leader: boolean;
  readonly sizeBytes: number;
  readonly inUseBytes: number;
  readonly returnsBytes: number;
};

export type DefragPlan = {
  readonly steps: readonly DefragStep[];
  readonly skipped: readonly DefragSkip[];
  /** Reasons not to start now. */
  readonly warnings: readonly string[];
};

const highQuotaRatio = 0.8;
const minReclaimRatio = 0.05;

/** Orders the followers first and the leader last. Skipped members are listed with the reason. */
export function planDefrag(view: ClusterView): DefragPlan {
  const steps: DefragStep[] = [];
  const skipped: DefragSkip[] = [];
  for (const member of view.members) {
    const verdict = planMember(member);
    if (typeof verdict === 'string') skipped.push(toSkipped(member, verdict));
    else steps.push(verdict);
  }
  return {
    steps: steps.sort((a, b) => Number(a.leader) - Number(b.leader)),
    skipped,
    warnings: listWarnings(view, steps),
  };
}

function toSkipped({ id: memberId, label, readings }: MemberView, because: string): DefragSkip {
  return { memberId, label, sizeBytes: readings.dbSizeBytes.value, inUseBytes: readings.dbInUseBytes.value, because };
}

function planMember(member: MemberView): DefragStep | string {
  if (member.role === 'learner') return 'a learner rejects the request';
  if (member.role === 'unstarted') return 'it never started';
  if (isOutOfReach(member.sample)) return `${member.sample.statusError?.text}; run this there`;
  if (member.access === 'down') return 'it is unreachable';
  const sizeBytes = member.readings.dbSizeBytes.value;
  const inUseBytes = member.readings.dbInUseBytes.value;
  if (sizeBytes === undefined || inUseBytes === undefined) return 'its sizes are unknown';
  const because = findDefragReason(sizeBytes, inUseBytes, member.readings.quotaUsedRatio.value);
  if (because === undefined) return 'too little space is unused';
  const { id: memberId, label } = member;
  const leader = member.role === 'leader';
  return { memberId, label, leader, sizeBytes, inUseBytes, returnsBytes: Math.max(0, sizeBytes - inUseBytes), because };
}

/** Returns undefined unless the file has much unused space or is close to the quota. */
function findDefragReason(sizeBytes: number, inUseBytes: number, quotaUsed: number | undefined): string | undefined {
  if (isFragmented(inUseBytes / sizeBytes, inUseBytes)) return 'less than half of the file is in use';
  if (quotaUsed !== undefined && quotaUsed > highQuotaRatio)
    return `${Math.floor(quotaUsed * 100)} % of the quota is used`;
  return undefined;
}

function listWarnings(view: ClusterView, steps: readonly DefragStep[]): readonly string[] {
  const warnings: string[] = [];
  if (view.quorum.state !== 'ok') warnings.push('The cluster has no quorum. Do not defragment now.');
  for (const member of view.members) {
    if (member.access === 'down' || member.role === 'unstarted')
      warnings.push(
        `${member.label} is unreachable. Bring it back first, so that clients have another member during defragmentation.`,
      );
  }
  if (view.quorum.voters === 1 && steps.length > 0)
    warnings.push('This is the only member, so all clients are blocked during defragmentation.');
  for (const step of steps) {
    if (step.returnsBytes < step.sizeBytes * minReclaimRatio)
      warnings.push(`${step.label} would free almost nothing. Compact or delete keys first.`);
  }
  return warnings;
}

/** From etcdDatabaseHighFragmentationRatio in the etcd mixin. */
export const fragmentationThresholds = { inUseRatio: 0.5, inUseBytes: 100 * 1024 * 1024 } as const;

const isFragmented = (inUseRatio: number, inUseBytes: number): boolean =>
  inUseRatio < fragmentationThresholds.inUseRatio && inUseBytes > fragmentationThresholds.inUseBytes;
