import { isFragmented } from '../checks/database-size.ts';
import type { ClusterView, MemberView } from '../view/view.ts';

/** A member that is not defragmented; sizes are undefined when they are not known. */
type DefragSkip = {
  readonly memberId: string;
  readonly label: string;
  readonly sizeBytes: number | undefined;
  readonly inUseBytes: number | undefined;
  readonly because: string;
};

/** One member to defragment; `returnsBytes` is the space that its disk gets back. */
type DefragStep = DefragSkip & {
  readonly leader: boolean;
  readonly sizeBytes: number;
  readonly inUseBytes: number;
  readonly returnsBytes: number;
};

/** The steps of a rolling defragmentation, in their order. */
export type DefragPlan = {
  readonly steps: readonly DefragStep[];
  readonly skipped: readonly DefragSkip[];
  /** Reasons not to start now. */
  readonly warnings: readonly string[];
};

const worthQuotaRatio = 0.8;
const littleReturned = 0.05;

/**
 * Followers first, the leader last. Members that cannot be defragmented or do not need it are listed with the reason.
 */
export function planDefrag(view: ClusterView): DefragPlan {
  const steps: DefragStep[] = [];
  const skipped: DefragSkip[] = [];
  for (const member of view.members) {
    const verdict = stepOrReason(member);
    if (typeof verdict === 'string') skipped.push(skip(member, verdict));
    else steps.push(verdict);
  }
  return {
    steps: steps.sort((a, b) => Number(a.leader) - Number(b.leader)),
    skipped,
    warnings: warningsOf(view, steps),
  };
}

function skip({ id: memberId, label, readings }: MemberView, because: string): DefragSkip {
  return { memberId, label, sizeBytes: readings.dbSizeBytes.value, inUseBytes: readings.dbInUseBytes.value, because };
}

function stepOrReason(member: MemberView): DefragStep | string {
  if (member.role === 'learner') return 'a learner rejects the request';
  if (member.role === 'unstarted') return 'it never started';
  if (member.access === 'down') return 'it is unreachable';
  const sizeBytes = member.readings.dbSizeBytes.value;
  const inUseBytes = member.readings.dbInUseBytes.value;
  if (sizeBytes === undefined || inUseBytes === undefined) return 'its sizes are unknown';
  const because = reason(sizeBytes, inUseBytes, member.readings.quotaUsedRatio.value);
  if (because === undefined) return 'too little space is unused';
  const { id: memberId, label } = member;
  const leader = member.role === 'leader';
  return { memberId, label, leader, sizeBytes, inUseBytes, returnsBytes: Math.max(0, sizeBytes - inUseBytes), because };
}

/** Why a defragmentation is worth it: much free space in the file, or a database close to its quota. */
function reason(sizeBytes: number, inUseBytes: number, quotaUsed: number | undefined): string | undefined {
  if (isFragmented(inUseBytes / sizeBytes, inUseBytes)) return 'less than half of the file is in use';
  if (quotaUsed !== undefined && quotaUsed > worthQuotaRatio)
    return `${Math.floor(quotaUsed * 100)} % of the quota is used`;
  return undefined;
}

function warningsOf(view: ClusterView, steps: readonly DefragStep[]): readonly string[] {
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
    if (step.returnsBytes < step.sizeBytes * littleReturned)
      warnings.push(`${step.label} would free almost nothing. Compact or delete keys first.`);
  }
  return warnings;
}
