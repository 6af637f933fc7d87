import { capitalised } from '../basics/capitalised.ts';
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

/** Below this share of the quota nobody needs help. */
const worthRatio = 0.8;

export type RescueRequest = {
  /** Members that are away, and that a person does without. */
  readonly without?: readonly NamedMember[] | undefined;
  /** The command that was given, to which more flags can be added. */
  readonly command?: string | undefined;
};

/** The way out of a full database: find what fills it, make room, end the alarm, see that writes work, and when it will be full again. */
export function planRescue(whole: ClusterView, disk?: DiskHere, request: RescueRequest = {}): ActionPlan | NoPlan {
  const { without = [] } = request;
  const here = whole.members.filter((member) => without.some(({ id }) => id === member.id) && !isUnavailable(member));
  if (here.length > 0)
    return refused(`${namesOf(here)} ${plural(here, 'is', 'are')} reachable`, 'list only members that are down');
  const view = withoutMembers(whole, without);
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
  if (!isPlan(plan)) return orWithoutMore(plan, whole, request);
  if (!hasAlarm && used < worthRatio)
    return nothingToDo(
      `the NOSPACE alarm is not active, and ${used === 0 ? 'no member is known to be full' : `at most ${formatRatio(used)} of the quota is used`}`,
    );
  const left = whole.members.filter((member) => !view.members.includes(member));
  return {
    ...plan,
    action: 'rescue',
    title: 'free space in a full database',
    steps: [{ kind: 'contents' }, ...plan.steps, { kind: 'growth', seconds: timings.growthWatchSeconds }],
    skipped: [...left.flatMap((member) => `${whyUnfit(member)} and is skipped`), ...(plan.skipped ?? [])],
    cautions: left.length === 0 ? plan.cautions : [...cautionsWithout(view, left), ...plan.cautions],
    without,
    next: (now, isDone) => {
      if (isDone) return left.length === 0 ? undefined : whenBack(left);
      const again = planRescue(now, undefined, request);
      return isPlan(again) ? undefined : again.first;
    },
  };
}

/** Says with which command it can be done, when a quorum is left without the members that are away. */
function orWithoutMore(plan: NoPlan, whole: ClusterView, request: RescueRequest): NoPlan {
  const { without = [], command = 'etcdoc rescue nospace' } = request;
  const more = awayVoters(withoutMembers(whole, without));
  const all = [...without, ...more.map(named)];
  if (more.length === 0 || !isPlan(planRescue(whole, undefined, { without: all }))) return plan;
  const names = all.map(({ label }) => shellWord(label)).join();
  return refused(plan.because, {
    where: `the other members have quorum, so you can run it without ${namesOf(all)}`,
    command: `${command} --without ${names}`,
  });
}

function cautionsWithout(view: ClusterView, left: readonly NamedMember[]): string[] {
  const spare = mayStillFail(view);
  return [
    spare === 0
      ? 'All remaining members are needed. If one more fails, quorum is lost and reads and writes stop.'
      : `The remaining members tolerate ${plural(spare, '# failure')}.`,
    `${capitalised(whenBack(left))}.`,
  ];
}

/** Each member raises the alarm by itself when it stores a write in a file that is larger than its quota. */
const whenBack = (left: readonly NamedMember[]): string =>
  `when ${namesOf(left)} ${plural(left, 'is', 'are')} back, the next write can raise the alarm again; if so, run etcdoc rescue nospace again`;
