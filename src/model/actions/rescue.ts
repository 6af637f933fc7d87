import { formatRatio, joinLabels, plural } from '../../util/format.ts';
import { capitalize, quoteShellArg } from '../../util/strings.ts';
import { confirmStep, disruptive } from '../core/step.ts';
import { timings } from '../core/timings.ts';
import { explainIneligibility } from '../maintenance/voter-problems.ts';
import { isAlarmActive } from '../view/alarms.ts';
import { canBeDefragmenting, describeDefragDuration } from '../view/defrag-estimate.ts';
import { isUnavailable } from '../view/member-state.ts';
import { countToleratedFailures, listUnavailableVoters } from '../view/quorum.ts';
import {
  autoCompactionFlags,
  findQuotaMismatch,
  isBeyondRescue,
  quotaFullRatio,
  wasNeverCompacted,
} from '../view/quota.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { type DefragRequest, planDefragmentation } from './defrag.ts';
import { type ActionPlan, isPlan, type NamedMember, type NoPlan, refuseAction, skipAction } from './plan.ts';
import { omitMembers, toNamedMember } from './preconditions.ts';
import type { LocalDiskSpace } from './space.ts';

/** Below this share of the quota, a rescue is unnecessary. */
const minUsedRatio = 0.8;

export type RescueRequest = {
  /** Down members that the user excluded with --without. */
  readonly without?: readonly NamedMember[] | undefined;
  /** The command line that the user typed, for suggestions that add flags to it. */
  readonly command?: string | undefined;
};

/** Finds what fills the database, frees space, disarms the alarm, verifies writes and forecasts when it will refill. */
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
  const defrag: DefragRequest = { compaction: true, moveLeader: true, stopsIfFull: true, disarm, isWholeCluster: true };
  const plan = planDefragmentation(view, defrag, disk);
  if (!isPlan(plan)) return suggestWithoutFlag(plan, fullView, request);
  if (!hasAlarm && usedRatio < minUsedRatio)
    return skipAction(
      `the NOSPACE alarm is not active, and ${usedRatio === 0 ? 'no member is known to be full' : `at most ${formatRatio(usedRatio)} of the quota is used`}`,
    );
  const excluded = fullView.members.filter((member) => !view.members.includes(member));
  return {
    ...plan,
    action: 'rescue',
    title: 'free space in a full database',
    steps: [{ kind: 'contents' }, ...plan.steps, { kind: 'growth', seconds: timings.growthWatchSeconds }],
    skipped: [
      ...excluded.flatMap((member) => `${explainIneligibility(member)} and is skipped`),
      ...(plan.skipped ?? []),
    ],
    cautions: excluded.length === 0 ? plan.cautions : [...listExclusionCautions(view, excluded), ...plan.cautions],
    excludedMembers: without,
    suggestNext: (current, isDone) => {
      if (isDone && excluded.length > 0) return describeReturnRisk(excluded);
      if (isDone) return wasNeverCompacted(view) ? preventRefill : undefined;
      const retry = planRescue(current, undefined, request);
      return isPlan(retry) ? undefined : retry.advice;
    },
  };
}

const preventRefill = `nothing had ever compacted the database, so it will fill again. Start etcd with ${autoCompactionFlags}, or on Kubernetes check --etcd-compaction-interval of the API servers`;

/** Suggests --without if the cluster has quorum without the members that are down. */
function suggestWithoutFlag(plan: NoPlan, fullView: ClusterView, request: RescueRequest): NoPlan {
  const { without = [], command = 'etcdoc rescue nospace' } = request;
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
