import { formatBytes, formatDuration, joinLabels, plural } from '../../util/format.ts';
import { findDefragBugs } from '../releases/advisories.ts';
import { formatKnownBug } from '../releases/bug.ts';
import { type ClusterConditions, evaluateConditions } from '../releases/conditions.ts';
import { isOutOfReach } from '../sample/access.ts';
import { isLoopbackUrl } from '../sample/client-urls.ts';
import { isAlarmActive } from '../view/alarms.ts';
import { estimateCompactionSeconds, estimateDefragSeconds } from '../view/defrag-estimate.ts';
import { findLeader, listOutOfReach } from '../view/members/members.ts';
import { isVoter } from '../view/quorum.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import {
  type ActionPlan,
  confirmCluster,
  confirmMember,
  type DefragCondition,
  type DefragmentStep,
  type DisarmStep,
  type NoPlan,
  type PlanStep,
  refuseAction,
  toNoPlan,
} from './plan.ts';
import { checkChange, toNamedMember } from './preconditions.ts';
import {
  estimateCopyBytes,
  findDiskShortage,
  isDiskOfCluster,
  type LocalDiskSpace,
  repeatOnHosts,
  shouldDefragment,
} from './space.ts';
import { checkStep, compactionCaution } from './steps.ts';

export type DefragRequest = {
  /** Undefined for all members. */
  readonly members?: ChosenMembers | undefined;
  readonly condition?: DefragCondition | undefined;
  readonly compaction: boolean;
  /** Moves the leader away before defragmenting it, because only the leader renews client leases. */
  readonly moveLeader: boolean;
  /** See `isRescue` in `CompactStep` and `DefragmentStep`. */
  readonly isRescue?: boolean | undefined;
  /** If set, the NOSPACE alarm is disarmed at the end. */
  readonly disarm?: Omit<DisarmStep, 'kind' | 'alarms'> | undefined;
  /** Skips members that advertise only loopback addresses. Ignored if `members` is set. */
  readonly excludeLocalhost?: boolean | undefined;
  /** Whether the view covers all members rather than only the selected ones. */
  readonly isWholeCluster: boolean;
};

/** The members at the user's endpoints, and an error for each unreachable endpoint. */
export type ChosenMembers = { readonly ids: readonly string[]; readonly problems: readonly string[] };

const disarmAdvice = {
  where: 'the NOSPACE alarm is still active and blocks writes until it is disarmed',
  command: 'etcdoc disarm',
};

/** Defragments one member at a time, the leader last. */
export function planDefragmentation(
  view: ClusterView,
  request: DefragRequest,
  disk?: LocalDiskSpace,
): ActionPlan | NoPlan {
  const guard = checkChange(view);
  if (guard.kind !== 'passed') return toNoPlan(guard);
  if (request.members?.problems.length) return refuseAction(request.members.problems.join('; '));
  const chosen = view.members.filter(({ id }) => request.members?.ids.includes(id) ?? true);
  const skipped = chosen.flatMap((member) => findSkipReason(member, request) ?? []);
  const targets = chosen.filter((member) => findSkipReason(member, request) === undefined);
  const [first, ...others] = targets;
  if (first === undefined) return refuseAction(skipped.join('; ') || 'no member is selected');
  const isSingle = others.length === 0;
  const defragSteps = targets.map((member) => toDefragStep(member, view, request));
  const isAnyDue = defragSteps.some(({ condition }) => condition?.isMet ?? true);
  // A compaction can make the copy small enough, so in that case the run checks after it.
  const shortage = isAnyDue && !request.compaction ? findDiskShortage(view, disk) : undefined;
  if (shortage !== undefined) return refuseAction(shortage);
  const unreached = listOutOfReach(chosen.filter(isVoter));
  const steps: PlanStep[] = [
    ...(request.compaction
      ? [{ kind: 'compact', seconds: estimateCompactionSeconds(view), isRescue: request.isRescue } as const]
      : []),
    ...defragSteps,
    ...(request.disarm === undefined
      ? []
      : ([{ kind: 'disarm', alarms: ['NOSPACE'], ...request.disarm }, { kind: 'try-write' }] as const)),
  ];
  return {
    action: 'defrag',
    title: isSingle ? `defragment ${first.label}` : `defragment ${targets.length} members, one at a time`,
    steps: orderLeaderLast(steps, view),
    skipped,
    incompleteReason: unreached.length === 0 ? undefined : `${joinLabels(unreached)} cannot be defragmented from here`,
    cautions: listDefragCautions(view, targets, request, disk),
    confirm: isSingle ? confirmMember(first) : confirmCluster(view),
    reorder: adaptToLeader,
    suggestNext: (current, isDone) => {
      const left = listOutOfReach(view.members.filter(isVoter));
      if (isDone && left.length > 0) return repeatOnHosts(left, 'etcdoc defrag', 'unless done already, ');
      return isDone && isAlarmActive(current, 'NOSPACE') ? disarmAdvice : undefined;
    },
  };
}

function findSkipReason(member: MemberView, { members, excludeLocalhost }: DefragRequest): string | undefined {
  if (!isVoter(member)) return `${member.label} is skipped: learners reject defragmentation`;
  if (isOutOfReach(member.sample)) return `${member.label} is skipped: ${member.sample.statusError?.text}`;
  const isLocal = member.sample.clientUrls.every(isLoopbackUrl);
  if (members !== undefined || excludeLocalhost !== true || !isLocal) return undefined;
  return `${member.label} is skipped: it advertises only a loopback address`;
}

function toDefragStep(member: MemberView, view: ClusterView, request: DefragRequest): DefragmentStep {
  const { condition, moveLeader, isRescue } = request;
  const { dbSizeBytes, dbInUseBytes } = member.readings;
  return {
    kind: 'defragment',
    member: toNamedMember(member),
    sizeBytes: dbSizeBytes.value,
    inUseBytes: dbInUseBytes.value,
    seconds: estimateDefragSeconds(member),
    isLeader: member.id === view.leader.id,
    movesLeader: moveLeader && view.members.filter(isVoter).length > 1,
    isRescue,
    condition: condition && { ...condition, isMet: shouldDefragment(member, condition, view) ?? false },
  };
}

/** Reorders the remaining steps for the current leader, and inserts a requested leader transfer before its step. */
function adaptToLeader(steps: readonly PlanStep[], view: ClusterView): readonly PlanStep[] {
  const [next, ...rest] = orderLeaderLast(steps, view);
  const needsTransfer = next?.kind === 'defragment' && next.movesLeader && next.member.id === view.leader.id;
  if (!needsTransfer || checkStep(next, view).kind !== 'passed') return next === undefined ? [] : [next, ...rest];
  return [{ kind: 'move-leader', from: next.member }, { ...next, movesLeader: false }, ...rest];
}

function orderLeaderLast(steps: readonly PlanStep[], { leader }: Pick<ClusterView, 'leader'>): readonly PlanStep[] {
  const isLeaderStep = (step: PlanStep) => step.kind === 'defragment' && step.member.id === leader.id;
  const last = steps.findLastIndex(({ kind }) => kind === 'defragment');
  const [leaderSteps, others] = [steps.filter(isLeaderStep), steps.filter((step) => !isLeaderStep(step))];
  return others.toSpliced(last + 1 - leaderSteps.length, 0, ...leaderSteps);
}

function listDefragCautions(
  view: ClusterView,
  targets: readonly MemberView[],
  { moveLeader, compaction, isWholeCluster }: DefragRequest,
  disk: LocalDiskSpace | undefined,
): string[] {
  const maxSeconds = Math.max(...targets.map((member) => estimateDefragSeconds(member) ?? 0));
  const pause = maxSeconds > 0 ? `, for about ${formatDuration(Math.max(1, maxSeconds))}` : '';
  const leader = findLeader(targets);
  const isOnlyVoter = isWholeCluster && view.quorum.voters === 1;
  const cautions = [
    ...listBugCautions(targets, evaluateConditions(view)),
    ...listDiskCautions(targets, view, compaction, disk),
    isOnlyVoter
      ? `All clients are blocked meanwhile${pause}, because there is no other member.`
      : "A member's clients are blocked while it is defragmented. Other members keep serving.",
  ];
  // Measured with 3.4 and 3.5: a member keeps participating in raft while it defragments.
  if (isWholeCluster && !isOnlyVoter)
    cautions.push(
      `The member keeps voting, so the cluster still tolerates ${plural(view.quorum.canLose, '# failure')}.`,
    );
  if (!isOnlyVoter && leader !== undefined && !moveLeader)
    cautions.push(`Leases cannot be renewed while the leader ${leader.label} is defragmented${pause}.`);
  return compaction ? [...cautions, compactionCaution] : cautions;
}

/** Returns one line per known defragmentation bug: "m1 and m2 run 3.5.16: ...". */
function listBugCautions(targets: readonly MemberView[], conditions: ClusterConditions): string[] {
  const versions = new Set(targets.flatMap(({ version }) => version ?? []));
  return [...versions].flatMap((version) => {
    const running = targets.filter((member) => member.version === version);
    const subject = `${joinLabels(running)} ${plural(running, 'runs', 'run')} ${version}`;
    return findDefragBugs(version, conditions).map((bug) => `${subject}: ${formatKnownBug(bug)}.`);
  });
}

function listDiskCautions(
  targets: readonly MemberView[],
  view: ClusterView,
  compaction: boolean,
  disk: LocalDiskSpace | undefined,
): string[] {
  if (!isDiskOfCluster(disk, view)) {
    const copyBytes = estimateCopyBytes(targets);
    const size = copyBytes > 0 ? `, ${formatBytes(copyBytes)} at most` : '';
    const subject = `${joinLabels(targets)} ${plural(targets, 'needs', 'need')}`;
    return [`${subject} disk space for a copy of the data${size}. No disk is visible from here, so check df first.`];
  }
  const shortage = compaction ? findDiskShortage(view, disk) : undefined;
  if (shortage === undefined) return [];
  return [`The run stops after the compaction, unless that makes the data small enough. Now ${shortage}.`];
}

/** Returns the cleanup that a member needs after a failed defragmentation, before its next write. */
export function adviseDefragCleanup(label: string, version: string | undefined, problem: string): string {
  const leftover = 'member/snap/db.tmp.* in its data directory';
  if (!/no space left|quota exceeded/i.test(problem))
    return `check that ${label} is running and has disk space: ${leftover} can be left over`;
  const willCrash = findDefragBugs(version ?? '').some(({ defragWarning }) => defragWarning === 'low-disk-space');
  return willCrash
    ? `${label} runs ${version} and will crash on the next write: free disk space, remove ${leftover} and restart it`
    : `free disk space and remove ${leftover}`;
}
