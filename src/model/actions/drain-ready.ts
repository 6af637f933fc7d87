import { formatStep, type Step } from '../core/step.ts';
import { answerLabels, assessDrains, type DrainAssessment } from '../maintenance/can-drain.ts';
import { suggestIgnoreFlag } from '../maintenance/condition-text.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { type ActionPlan, confirmMember, type NoPlan, type PlanStep, refuseAction } from './plan.ts';
import { findTransferObstacle, toNamedMember } from './preconditions.ts';

/**
 * Prepares a member for shutdown: waits out transient blockers such as lag, and moves the leader off it. The plan of a
 * follower asks for no confirmation, so it includes a later transfer only if `isConfirmed`.
 */
export function planDrainReady(
  view: ClusterView,
  member: MemberView,
  seconds: number,
  isConfirmed = false,
): ActionPlan | NoPlan {
  const drain = assessDrains(view).find(({ memberId }) => memberId === member.id);
  if (drain === undefined) return { kind: 'unknown', reason: 'all members are unreachable' };
  const [reason, advice] = [drain.reasons.join('; '), buildAdvice(drain)];
  if (drain.answer === 'unknown' && !drain.isTransient) return { kind: 'unknown', reason, advice };
  const isSafe = drain.answer === 'yes' || drain.answer === 'after';
  if (!isSafe && !drain.isTransient) return refuseAction(`${answerLabels[drain.answer]}, ${reason}`, advice);
  const isLeader = member.id === view.leader.id;
  const obstacle = isLeader ? findTransferObstacle(view) : undefined;
  if (obstacle !== undefined) return { ...obstacle, kind: 'unknown' };
  const named = toNamedMember(member);
  const canMoveLeader = isLeader || isConfirmed;
  const { ignoredReasons } = view;
  const ready: PlanStep = { kind: 'ready', member: named, seconds, allowsLeader: false, canMoveLeader, ignoredReasons };
  return {
    action: 'drain-ready',
    title: `prepare ${member.label} for shutdown`,
    // Wait for healthy voters before the transfer, or one of them might not reach the new leader.
    steps: isLeader ? [{ ...ready, allowsLeader: true }, { kind: 'move-leader', from: named }, ready] : [ready],
    cautions: isLeader
      ? ['Writes pause for a few milliseconds while the leader moves, and in-flight writes can fail.']
      : [],
    confirm: isLeader ? confirmMember(member) : undefined,
    stopsOnFailure: true,
    undo: undoTransfer,
  };
}

function buildAdvice({ first: [step], ignorable }: DrainAssessment): Step | undefined {
  if (step === undefined || ignorable.length === 0) return step;
  return `${formatStep(step)}; or, ${suggestIgnoreFlag(ignorable)}`;
}

/** Every voter reached the old leader, and possibly one does not reach the new leader. */
function undoTransfer(done: PlanStep, { members, leader }: ClusterView): PlanStep | undefined {
  if (done.kind !== 'move-leader' || leader.id === done.from.id) return undefined;
  const current = members.find(({ id }) => id === leader.id);
  return current && { kind: 'move-leader', from: toNamedMember(current), to: done.from, isUndo: true };
}

/** Releases the maintenance lock of a member that stays up after all. */
export const planRelease = (member: MemberView): ActionPlan => ({
  action: 'drain-ready',
  title: `keep ${member.label} up`,
  steps: [{ kind: 'release', member: toNamedMember(member) }],
  cautions: [],
});

/** Waits for a member to restart. `since` is in wall ms. */
export const planWaitForRestart = (
  view: ClusterView,
  member: MemberView,
  seconds: number,
  since?: number,
  hasExplicitTimeout = false,
): ActionPlan => ({
  action: 'drain-ready',
  title: `wait for ${member.label}`,
  steps: [{ kind: 'back', member: toNamedMember(member), seconds, since, hasExplicitTimeout, plannedAt: view.at }],
  cautions: [],
});
