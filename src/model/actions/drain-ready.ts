import { assessDrains } from '../maintenance/can-drain.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { type ActionPlan, confirmMember, type NoPlan, type PlanStep, refuseAction } from './plan.ts';
import { toNamedMember } from './preconditions.ts';

/** Prepares a member for shutdown: waits out transient blockers such as lag, and moves the leader off it. */
export function planDrainReady(view: ClusterView, member: MemberView, seconds: number): ActionPlan | NoPlan {
  const drain = assessDrains(view).find(({ memberId }) => memberId === member.id);
  if (drain === undefined) return { kind: 'unknown', reason: 'all members are unreachable' };
  const [reason, advice] = [drain.reasons.join('; '), drain.first[0]];
  if (drain.answer === 'unknown' && !drain.isTransient) return { kind: 'unknown', reason, advice };
  const isSafe = drain.answer === 'yes' || drain.answer === 'after';
  if (!isSafe && !drain.isTransient) return refuseAction(reason, advice);
  const isLeader = member.id === view.leader.id;
  const ready: PlanStep = { kind: 'ready', member: toNamedMember(member), seconds, allowsLeader: false };
  return {
    action: 'drain-ready',
    title: `prepare ${member.label} for shutdown`,
    // Wait for healthy voters before the transfer, or one of them might not reach the new leader.
    steps: isLeader
      ? [{ ...ready, allowsLeader: true }, { kind: 'move-leader', from: toNamedMember(member) }, ready]
      : [ready],
    cautions: isLeader
      ? ['Writes pause for a few milliseconds while the leader moves, and in-flight writes can fail.']
      : [],
    confirm: isLeader ? confirmMember(member) : undefined,
    stopsOnFailure: true,
  };
}

/** Releases the maintenance lock of a member that stays up after all. */
export const planRelease = (member: MemberView): ActionPlan => ({
  action: 'drain-ready',
  title: `keep ${member.label} up`,
  steps: [{ kind: 'release', member: toNamedMember(member) }],
  cautions: [],
});

/** Waits for a member to restart. Only process starts after `since` (wall ms, default now) count. */
export const planWaitForRestart = (member: MemberView, seconds: number, since?: number): ActionPlan => ({
  action: 'drain-ready',
  title: `wait for ${member.label}`,
  steps: [{ kind: 'back', member: toNamedMember(member), seconds, since }],
  cautions: [],
});
