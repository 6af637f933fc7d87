import { formatRatio, joinLabels, plural } from '../../util/format.ts';
import { capitalize, quoteShellArg } from '../../util/strings.ts';
import { confirmStep, disruptive, type Step } from '../core/step.ts';
import { timings } from '../core/timings.ts';
import { explainIneligibility } from '../maintenance/voter-problems.ts';
import { isAlarmActive } from '../view/alarms.ts';
import { canBeDefragmenting, describeDefragDuration } from '../view/defrag-estimate.ts';
import { isUnavailable } from '../view/members/member-state.ts';
import { listOutOfReach } from '../view/members/members.ts';
import { countToleratedFailures, isVoter, listUnavailableVoters } from '../view/quorum.ts';
import {
  findQuotaMismatch,
  hasFailedRescue,
  isBeyondRescue,
  nearlyFullRatio,
  quotaFullRatio,
  wasNeverCompacted,
} from '../view/quota.ts';
import { adviseAutoCompaction } from '../view/settings.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { type DefragRequest, planDefragmentation } from './defrag.ts';
import { type ActionPlan, isPlan, type NamedMember, type NoPlan, refuseAction, skipAction } from './plan.ts';
import { omitMembers, toNamedMember } from './preconditions.ts';
import { isRescued, type LocalDiskSpace, repeatOnHosts } from './space.ts';

export type RescueRequest = {
  /** Down members that the user excluded with --without. */
  readonly without?: readonly NamedMember[] | undefined;
  /** The connection flags that the user typed, for suggested commands. */
  readonly flags?: string | undefined;
};

/** Frees space, disarms the alarm, verifies writes and forecasts when it will refill. */
export function planRescue(
  fullView: ClusterView,
  disk?: LocalDiskSpace,
  request: RescueRequest = {},
): ActionPlan | NoPlan {
  const { without = [] } = request;
  const reachable = fullView.members.filter(
    (member) => without.some(({ id }) => id === member.id) && !isUnavailable(member),
  );
  if (reachable.length > 0)
    return refuseAction(
      `${joinLabels(reachable)} ${plural(reachable, 'is', 'are')} reachable`,
      'list only members that are down',
    );
  const view = omitMembers(fullView, without);
  if (without.length > 0 && countToleratedFailures(view) < 0)
    return refuseAction(`there is no quorum without ${joinLabels(without)}`, 'bring voters back (see etcdoc check)');
  const hasAlarm = isAlarmActive(view, 'NOSPACE');
  const usedRatio = Math.max(0, ...view.members.flatMap(({ readings }) => readings.quotaUsedRatio.value ?? []));
  const mismatch = findQuotaMismatch(view);
  if (mismatch?.fitsLargestQuota && mismatch.members.some((member) => isBeyondRescue(member, view)))
    return refuseAction(
      `${mismatch.text}, and a compaction cannot free enough`,
      `${mismatch.remedy}${hasAlarm ? ', then run etcdoc disarm' : ''}`,
    );
  const disarm = hasAlarm ? { maxUsedRatio: quotaFullRatio } : undefined;
  const defrag: DefragRequest = { compaction: true, moveLeader: true, isRescue: true, disarm, isWholeCluster: true };
  const plan = planDefragmentation(view, defrag, disk);
  if (!isPlan(plan)) return suggestWithoutFlag(plan, fullView, request);
  if (!hasAlarm && usedRatio < nearlyFullRatio) return skipAction(describeRoom(view, usedRatio));
  const excluded = fullView.members.filter((member) => !view.members.includes(member));
  return {
    ...plan,
    action: 'rescue',
    title: 'free space in a full database',
    // A rescue succeeds once writes work, and the run can verify that from any host.
    incompleteReason: undefined,
    steps: [...plan.steps, { kind: 'growth', seconds: timings.growthWatchSeconds }],
    skipped: [
      ...excluded.flatMap((member) => `${explainIneligibility(member)} and is skipped`),
      ...(plan.skipped ?? []),
    ],
    cautions: [
      ...(hasFailedRescue(view) ? [failedBefore] : []),
      ...(excluded.length === 0 ? [] : listExclusionCautions(view, excluded)),
      ...plan.cautions,
    ],
    excludedMembers: without,
    suggestNext: (current, isDone) => {
      if (isDone && excluded.length > 0) return describeReturnRisk(excluded);
      const left = adviseOnOtherHosts(current, isDone);
      if (left !== undefined) return left;
      if (isDone) return adviseAgainstRefill(view);
      const retry = planRescue(current, undefined, request);
      if (!isPlan(retry)) return retry.advice;
      const command = `etcdoc check ${request.flags ?? ''}`.trimEnd();
      return isAlarmActive(current, 'NOSPACE')
        ? { where: 'see what fills it, and the next steps', command }
        : undefined;
    },
  };
}

function describeRoom({ members }: ClusterView, usedRatio: number): string {
  if (usedRatio === 0) return 'the NOSPACE alarm is not active, and no member is known to be full';
  const unseen = listOutOfReach(members).filter(({ readings }) => readings.dbSizeBytes.value === undefined);
  const exception = unseen.length === 0 ? '' : `; the size of ${joinLabels(unseen)} is not visible from here`;
  return `the NOSPACE alarm is not active, and at most ${formatRatio(usedRatio)} of the quota is used${exception}`;
}

/** Each host frees the space of its own member. The members that block writes come first. */
function adviseOnOtherHosts({ members }: ClusterView, isDone: boolean): Step | undefined {
  const others = listOutOfReach(members.filter(isVoter)).filter((member) => !isRescued(member));
  const full = others.filter(
    (member) => isAlarmActive(member, 'NOSPACE') || (member.readings.quotaUsedRatio.value ?? 0) > quotaFullRatio,
  );
  if (full.length > 0) return repeatOnHosts(full, 'etcdoc rescue nospace');
  if (!isDone || others.length === 0) return undefined;
  return repeatOnHosts(others, 'etcdoc rescue nospace', 'unless done already, ');
}

const failedBefore =
  'This probably frees nothing: no old revision is left, and a member is full although it was defragmented. See etcdoc check.';

/** With fewer revisions since the last compaction, that one came after the database was full. */
const minRegularRevisions = 100;
/** Compaction is overdue after this long, which exceeds the usual intervals of Kubernetes and of etcd. */
const staleCompactionSeconds = 2 * 3600;

/** `view` is from before the rescue. An interrupted rescue has compacted, so its rerun cannot be certain. */
function adviseAgainstRefill(view: ClusterView): string | undefined {
  const remedy = adviseAutoCompaction(view.members);
  if (wasNeverCompacted(view)) return `nothing had ever compacted the database, so it will fill again. ${remedy}`;
  const { members, revision, compactRevision } = view;
  const ages = members.flatMap(({ readings }) => readings.secondsSinceCompaction.value ?? []);
  const isStale = ages.length > 0 && Math.min(...ages) > staleCompactionSeconds;
  const isManual = compactRevision !== undefined && Number(revision) - compactRevision < minRegularRevisions;
  return isStale || isManual
    ? `there is no sign of a regular compaction. Without one, the database will fill again. ${remedy}`
    : undefined;
}

/** Suggests --without if the cluster has quorum without the members that are down. */
function suggestWithoutFlag(plan: NoPlan, fullView: ClusterView, request: RescueRequest): NoPlan {
  const { without = [], flags = '' } = request;
  const command = `etcdoc rescue nospace ${flags}`.trimEnd();
  const down = listUnavailableVoters(omitMembers(fullView, without));
  const excluded = [...without, ...down.map(toNamedMember)];
  if (down.length === 0 || !isPlan(planRescue(fullView, undefined, { without: excluded }))) return plan;
  const names = excluded.map(({ label }) => quoteShellArg(label)).join();
  const skip = disruptive({
    where: `the other members have quorum, so you can run it without ${joinLabels(excluded)}`,
    command: `${command} --without ${names}`,
  });
  const silent = down.filter((member) => canBeDefragmenting(fullView, member));
  const advice = confirmStep(skip, silent.length === 0);
  if (advice !== undefined) return refuseAction(plan.reason, advice);
  return refuseAction(
    describeSilence(silent),
    `wait, and run etcdoc check on ${joinLabels(silent)}. A defragmentation takes ${describeDefragDuration(fullView)}`,
  );
}

const describeSilence = (silent: readonly MemberView[]): string =>
  `${joinLabels(silent)} ${plural(silent, 'does not respond, and is', 'do not respond, and are')} possibly defragmenting`;

function listExclusionCautions(view: ClusterView, excluded: readonly MemberView[]): string[] {
  const tolerance = countToleratedFailures(view);
  const silent = excluded.filter((member) => canBeDefragmenting(view, member));
  return [
    ...(silent.length > 0 ? [`${describeSilence(silent)}. It is safer to wait.`] : []),
    tolerance === 0
      ? 'All remaining members are needed. If one more fails, quorum is lost and reads and writes stop.'
      : `The remaining members tolerate ${plural(tolerance, '# failure')}.`,
    `${capitalize(describeReturnRisk(excluded))}.`,
  ];
}

/** A member raises the alarm whenever it stores a write while its own file exceeds its quota. */
const describeReturnRisk = (excluded: readonly NamedMember[]): string =>
  `when ${joinLabels(excluded)} ${plural(excluded, 'is', 'are')} back, the next write can raise the alarm again; if so, run etcdoc rescue nospace again`;
