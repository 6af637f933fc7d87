import { capitalised } from '../basics/did-you-mean.ts';
import { formatRatio, namesOf, plural } from '../basics/format.ts';
import { timings } from '../basics/timings.ts';
import { shellWord } from '../commands/command-line.ts';
import { whyUnfit } from '../maintenance/voter-problems.ts';
import { isOn } from '../view/alarms.ts';
import { isUnavailable } from '../view/member-state.ts';
import { awayVoters, mayStillFail } from '../view/quorum.ts';
import { findQuotaMismatch, fullRatio, isBeyondRescue } from '../view/quota-room.ts';
import type { ClusterView } from '../view/view.ts';
import { planDefragmentation } from './defrag.ts';
import { named, withoutMembers } from './members.ts';
import { type ActionPlan, isPlan, type NamedMember, type NoPlan, nothingToDo, refused } from './plan.ts';
import type { DiskHere } from './room.ts';

/** Below this share of the quota, a rescue is unnecessary. */
const minUsedRatio = 0.8;

export type RescueRequest = {
  /** Down members that the user excluded with --without. */
  readonly without?: readonly NamedMember[] | undefined;
  /** The command line that the user typed, for suggestions that add flags to it. */
  readonly command?: string | undefined;
};

/** Finds what fills the database, frees space, disarms the alarm, verifies writes and forecasts when it will refill. */
export function planRescue(fullView: ClusterView, disk?: DiskHere, request: RescueRequest = {}): ActionPlan | NoPlan {
  const { without = [] } = request;
  const reachable = fullView.members.filter(
    (member) => without.some(({ id }) => id === member.id) && !isUnavailable(member),
  );
  if (reachable.length > 0)
    return refused(
      `${namesOf(reachable)} ${plural(reachable, 'is', 'are')} reachable`,
      'list only members that are down',
    );
  const view = withoutMembers(fullView, without);
  if (without.length > 0 && mayStillFail(view) < 0)
    return refused(`there is no quorum without ${namesOf(without)}`, 'bring voters back (see etcdoc check)');
  const hasAlarm = isOn(view, 'NOSPACE');
  const used = Math.max(0, ...view.members.flatMap(({ readings }) => readings.quotaUsedRatio.value ?? []));
  const mismatch = findQuotaMismatch(view);
  if (mismatch?.isCure && mismatch.members.some((member) => isBeyondRescue(member, view)))
    return refused(
      `${mismatch.text}, and a compaction cannot free enough`,
      `${mismatch.remedy}${hasAlarm ? ', then run etcdoc disarm' : ''}`,
    );
  const disarm = hasAlarm ? { below: fullRatio } : undefined;
  const plan = planDefragmentation(
    view,
    { compaction: true, moveLeader: true, needsRoom: true, disarm, wholeCluster: true },
    disk,
  );
  if (!isPlan(plan)) return suggestWithoutFlag(plan, fullView, request);
  if (!hasAlarm && used < minUsedRatio)
    return nothingToDo(
      `the NOSPACE alarm is not active, and ${used === 0 ? 'no member is known to be full' : `at most ${formatRatio(used)} of the quota is used`}`,
    );
  const excluded = fullView.members.filter((member) => !view.members.includes(member));
  return {
    ...plan,
    action: 'rescue',
    title: 'free space in a full database',
    steps: [{ kind: 'contents' }, ...plan.steps, { kind: 'growth', seconds: timings.growthWatchSeconds }],
    skipped: [...excluded.flatMap((member) => `${whyUnfit(member)} and is skipped`), ...(plan.skipped ?? [])],
    cautions: excluded.length === 0 ? plan.cautions : [...listExclusionCautions(view, excluded), ...plan.cautions],
    without,
    next: (now, isDone) => {
      if (isDone) return excluded.length === 0 ? undefined : describeReturnRisk(excluded);
      const retry = planRescue(now, undefined, request);
      return isPlan(retry) ? undefined : retry.first;
    },
  };
}

/** Suggests --without if the cluster has quorum without the members that are down. */
function suggestWithoutFlag(plan: NoPlan, fullView: ClusterView, request: RescueRequest): NoPlan {
  const { without = [], command = 'etcdoc rescue nospace' } = request;
  const down = awayVoters(withoutMembers(fullView, without));
  const excluded = [...without, ...down.map(named)];
  if (down.length === 0 || !isPlan(planRescue(fullView, undefined, { without: excluded }))) return plan;
  const names = excluded.map(({ label }) => shellWord(label)).join();
  return refused(plan.because, {
    where: `the other members have quorum, so you can run it without ${namesOf(excluded)}`,
    command: `${command} --without ${names}`,
  });
}

function listExclusionCautions(view: ClusterView, excluded: readonly NamedMember[]): string[] {
  const tolerance = mayStillFail(view);
  return [
    tolerance === 0
      ? 'All remaining members are needed. If one more fails, quorum is lost and reads and writes stop.'
      : `The remaining members tolerate ${plural(tolerance, '# failure')}.`,
    `${capitalised(describeReturnRisk(excluded))}.`,
  ];
}

/** A member raises the alarm whenever it stores a write while its own file exceeds its quota. */
const describeReturnRisk = (excluded: readonly NamedMember[]): string =>
  `when ${namesOf(excluded)} ${plural(excluded, 'is', 'are')} back, the next write can raise the alarm again; if so, run etcdoc rescue nospace again`;
