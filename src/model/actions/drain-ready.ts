import { canDrain } from '../maintenance/can-drain.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { named } from './members.ts';
import { type ActionPlan, confirmMember, type NoPlan, type PlanStep, refused } from './plan.ts';

/** Prepares a member to be taken down: it does not lead, and the others are in step. What passes by itself is waited for. */
export function planDrainReady(view: ClusterView, member: MemberView, seconds: number): ActionPlan | NoPlan {
  const drain = canDrain(view).find(({ memberId }) => memberId === member.id);
  const can = drain?.answer === 'yes' || drain?.answer === 'after';
  if (drain === undefined || (drain.answer === 'unknown' && !drain.isTransient))
    return {
      kind: 'unknown',
      because: drain?.reasons.join('; ') ?? 'all members are unreachable',
      first: drain?.first[0],
    };
  if (!can && !drain.isTransient) return refused(drain.reasons.join('; '), drain.first[0]);
  const leads = member.id === view.leader.id;
  const ready: PlanStep = { kind: 'ready', member: named(member), seconds, mayLead: false };
  return {
    action: 'drain-ready',
    title: `prepare ${member.label} for shutdown`,
    // The leader is moved only when the others are sound: else a voter may not reach the new one.
    steps: leads ? [{ ...ready, mayLead: true }, { kind: 'move-leader', from: named(member) }, ready] : [ready],
    cautions: leads
      ? ['Writes pause for a few milliseconds while the leader moves, and in-flight writes can fail.']
      : [],
    confirm: leads ? confirmMember(member) : undefined,
    endsAtFailure: true,
  };
}

/** For a member that is not taken down after all. */
export const planRelease = (member: MemberView): ActionPlan => ({
  action: 'drain-ready',
  title: `keep ${member.label} up`,
  steps: [{ kind: 'release', member: named(member) }],
  cautions: [],
});

/** Waits for a member that was taken down. Starts of its process count from `since` on (wall ms), else from now on. */
export const planBack = (member: MemberView, seconds: number, since?: number): ActionPlan => ({
  action: 'drain-ready',
  title: `wait for ${member.label}`,
  steps: [{ kind: 'back', member: named(member), seconds, since }],
  cautions: [],
});
