import { formatBytes, formatSeconds, plural } from '../../util/format.ts';
import { sumBy } from '../../util/math.ts';
import { formatStep, type Step } from '../core/step.ts';
import type { CheckedCondition } from '../maintenance/drain-conditions.ts';
import { explainIneligibility, findVoterProblem } from '../maintenance/voter-problems.ts';
import type { StatusSample } from '../sample/sample.ts';
import { hasIssue } from '../view/members/member-state.ts';
import { hasNoLeader, isVoter } from '../view/quorum.ts';
import type { ClusterView } from '../view/view.ts';
import type { ActionPlan, NoPlan, PlanStep } from './plan.ts';
import { changesCluster, findLostEffect, getStepName, isOptionalStep } from './steps.ts';

/** `stopped` means that a safety check prevented the step, or that the user canceled it before it took effect. */
export type StepOutcome = {
  readonly step: PlanStep;
  readonly status: 'done' | 'skipped' | 'failed' | 'stopped';
  /** etcd itself failed the request, so no further step may run. */
  readonly isFatal?: boolean | undefined;
  /** The step is done, but the user did not wait for its full effect. */
  readonly isInterrupted?: boolean | undefined;
  /** The step is done, but its result shows that the run cannot succeed. */
  readonly stopReason?: string | undefined;
  /** The step could not confirm its result, or failed only for lack of evidence. `text` says why. */
  readonly isUnconfirmed?: boolean | undefined;
  /** One sentence without the final period. */
  readonly text: string;
  readonly seconds?: number | undefined;
  /** The conditions behind the approval of a drain. */
  readonly conditions?: readonly CheckedCondition[] | undefined;
  /** Steps that have become necessary, and run next. */
  readonly nextSteps?: readonly PlanStep[] | undefined;
  /** The size of the member's database, for a defragmentation. */
  readonly bytes?: { readonly before: number; readonly after: number } | undefined;
};

export type ActionEvent =
  | { readonly kind: 'planned'; readonly planned: ActionPlan | NoPlan }
  /** `blockedBy` describes who or what this run is waiting for, possibly for a long time. */
  | { readonly kind: 'progress'; readonly text: string; readonly blockedBy?: string | undefined }
  | { readonly kind: 'step'; readonly outcome: StepOutcome }
  | { readonly kind: 'result'; readonly result: ActionResult };

export type ActionResult = {
  readonly plan: ActionPlan;
  readonly status: 'done' | 'failed' | 'stopped' | 'cancelled' | 'unknown';
  readonly summary: string;
  readonly next?: Step | undefined;
  /** Who leads and who is down after the run, as one sentence without the final period. */
  readonly state?: string | undefined;
  readonly outcomes: readonly StepOutcome[];
  /** The steps that were never started. */
  readonly remaining: readonly PlanStep[];
};

/** A member's health, as printed in the log of a run. */
export type MemberHealth = {
  readonly id: string;
  readonly label: string;
  /** `unknown` means that etcdoc has no access, which says nothing about the member's health. */
  readonly health: 'healthy' | 'unhealthy' | 'unknown';
  readonly problem?: string | undefined;
  /** The latency of the health read, which is linearizable except on a learner. */
  readonly seconds?: number | undefined;
  readonly status?: StatusSample | undefined;
  /** The name of the leader according to this member. */
  readonly leader?: string | undefined;
};

/** The members before the first step of a run, and after the last. */
export type MemberStates = { readonly [When in 'before' | 'after']?: readonly MemberHealth[] | undefined };

type FinishedRun = {
  readonly outcomes: readonly StepOutcome[];
  readonly remaining: readonly PlanStep[];
  readonly cancelled: boolean;
  /** The view after the last step. A step whose effect is gone by then counts as failed. */
  readonly view?: ClusterView | undefined;
  /** The view before the first change of the cluster, if there was one. */
  readonly viewBefore?: ClusterView | undefined;
};

export function concludeAction(plan: ActionPlan, run: FinishedRun): ActionResult {
  const { outcomes, remaining, view } = run;
  const cancelled = run.cancelled && (remaining.length > 0 || outcomes.some(({ isInterrupted }) => isInterrupted));
  const failures = outcomes.filter(
    ({ step, status, isFatal }) =>
      (status === 'failed' || status === 'stopped') && (isFatal === true || !isOptionalStep(step)),
  );
  const last = outcomes.at(-1);
  if (last?.stopReason !== undefined) failures.push({ ...last, status: 'stopped', text: last.stopReason });
  const lostEffects = findLostEffects(outcomes, view);
  // A step that failed or was stopped has already named such a voter.
  const damage = [...lostEffects.values(), ...(failures.length === 0 ? listFailedVoters(run.viewBefore, view) : [])];
  const problems = [...new Set([...failures.map(({ text }) => text), ...damage])];
  const ending = cancelled ? 'cancelled' : (failures.at(-1)?.status ?? (damage.length > 0 ? 'failed' : 'done'));
  const isDone = ending === 'done' || ending === 'skipped';
  const lasting = outcomes.filter((outcome) => !lostEffects.has(outcome));
  const achieved = describeAchievement(lasting, cancelled || problems.length > 0);
  const parts = [
    ...(cancelled ? ['cancelled'] : []),
    ...problems,
    ...(achieved === undefined ? [] : [achieved]),
    ...(remaining.length === 0 ? [] : [`not done: ${remaining.map(getStepName).join(', ')}`]),
  ];
  const summary = parts.length > 0 ? parts.join('; ') : describeSuccess(outcomes);
  const next = view && plan.suggestNext?.(view, isDone);
  const result = { plan, summary, next, state: view && describeFinalState(view), outcomes, remaining };
  if (ending === 'failed' && lacksOnlyEvidence(failures, damage)) return { ...result, status: 'unknown' };
  return isDone ? concludeSuccess(result) : { ...result, status: ending };
}

const describeAchievement = (lasting: readonly StepOutcome[], isIncomplete: boolean): string | undefined =>
  describeFreedSpace(lasting) ?? (isIncomplete ? describeChanges(lasting) : undefined);

const lacksOnlyEvidence = (failures: readonly StepOutcome[], damage: readonly string[]): boolean =>
  damage.length === 0 && failures.every(({ isUnconfirmed }) => isUnconfirmed);

/** A run without a failure is done only if its whole result was established. */
function concludeSuccess(result: Omit<ActionResult, 'status'>): ActionResult {
  const { plan, summary, outcomes } = result;
  if (plan.incompleteReason !== undefined)
    return { ...result, status: 'unknown', summary: `${summary}; ${plan.incompleteReason}` };
  return { ...result, status: outcomes.some(({ isUnconfirmed }) => isUnconfirmed) ? 'unknown' : 'done' };
}

/** Describes the voters that have failed since the run began to change the cluster. */
export function listFailedVoters(before: ClusterView | undefined, after: ClusterView | undefined): readonly string[] {
  const healthy = before?.members.filter((member) => isVoter(member) && !explainIneligibility(member)) ?? [];
  return (after?.members ?? []).flatMap((member) => {
    // Another run can be defragmenting the member by now.
    const counts = healthy.some(({ id }) => id === member.id) && !hasIssue(member, 'defragmenting');
    if (!counts) return [];
    return explainIneligibility(member) ?? [];
  });
}

/** "cp-1 is the leader; cp-3 is unreachable" */
function describeFinalState(view: ClusterView): string {
  const { members, leader } = view;
  if (members.every(({ access }) => access === 'down')) return 'all members are unreachable';
  const problems = members.flatMap((member) => {
    const text = findVoterProblem(member)?.text ?? (member.reads === 'late' && 'did not serve the last read in time');
    return text ? `${member.label} ${text}` : [];
  });
  const noLeader = hasNoLeader(view) ? 'there is no leader' : 'the leader is unknown';
  const up = `${members.length}/${members.length} ${view.unpolled ? 'queried ' : ''}${plural(members, 'member')} up`;
  return [leader.name ? `${leader.name} is the leader` : noLeader, ...(problems.length > 0 ? problems : [up])].join(
    '; ',
  );
}

/** The result of a single step is that of the action, except that defragmentations are only summed up. */
export const hasStepLines = ({ steps }: ActionPlan): boolean => steps.length > 1 || steps[0]?.kind === 'defragment';

/** Joins the summary and the user's next step into one line. */
export const formatActionSummary = ({ summary, next }: Pick<ActionResult, 'summary' | 'next'>): string =>
  next === undefined ? summary : `${summary}; ${formatStep(next)}`;

/** Returns the completed steps whose effect has been undone, each with the reason. */
export function findLostEffects(
  outcomes: readonly StepOutcome[],
  view: ClusterView | undefined,
): ReadonlyMap<StepOutcome, string> {
  const done = view === undefined ? [] : outcomes.filter(({ status }) => status === 'done');
  return new Map(
    done.flatMap((outcome) => {
      const reason = view && findLostEffect(outcome.step, view);
      return reason === undefined ? [] : [[outcome, reason] as const];
    }),
  );
}

function describeSuccess(outcomes: readonly StepOutcome[]): string {
  const lastDefrag = outcomes.findLastIndex(({ step }) => step.kind === 'defragment');
  if (lastDefrag >= 0)
    return ['no member needed defragmentation', ...listDoneTexts(outcomes, lastDefrag + 1)].join('; ');
  const done = outcomes.filter(({ status }) => status === 'done');
  const changes = done.filter(({ step }) => changesCluster(step));
  // The result of a final wait matters most to the user, so it comes first.
  const last = done.filter((outcome) => outcome === done.at(-1) && !changes.includes(outcome));
  const reported = done.length > 0 ? [...last, ...changes] : outcomes;
  return reported.length > 0 ? reported.map(({ text }) => text).join('; ') : 'there was nothing to do';
}

export function describeChanges(outcomes: readonly StepOutcome[]): string | undefined {
  const changes = outcomes.filter(({ step, status }) => status === 'done' && changesCluster(step));
  return changes.length === 0 ? undefined : changes.map(({ text }) => text).join('; ');
}

/** Describes the space that defragmentation freed, and the steps after it. */
function describeFreedSpace(outcomes: readonly StepOutcome[]): string | undefined {
  const defragmented = outcomes.filter(({ bytes }) => bytes !== undefined);
  if (defragmented.length === 0) return undefined;
  const before = sumBy(defragmented, ({ bytes }) => bytes?.before ?? 0);
  const after = sumBy(defragmented, ({ bytes }) => bytes?.after ?? 0);
  const members = plural(defragmented, '# member');
  const time = formatSeconds(sumBy(defragmented, ({ seconds }) => seconds ?? 0));
  return [
    `${members} defragmented in ${time}: ${formatBytes(before)} before, ${formatBytes(after)} now`,
    ...listDoneTexts(outcomes, outcomes.findLastIndex(({ bytes }) => bytes !== undefined) + 1),
  ].join('; ');
}

const listDoneTexts = (outcomes: readonly StepOutcome[], from: number): string[] =>
  outcomes.slice(from).flatMap(({ status, text }) => (status === 'done' ? text : []));

/** Explains why --continue-on-error did not continue. Returns undefined if no member was left or the user canceled. */
export function explainEarlyStop(result: ActionResult, continueOnError: boolean): string | undefined {
  const { status, outcomes, remaining } = result;
  const last = outcomes.at(-1);
  if (status === 'cancelled' || last === undefined || !remaining.some(({ kind }) => kind === 'defragment'))
    return undefined;
  if (last.status === 'failed' && last.isFatal !== true)
    return '--continue-on-error=false stops the run at the first failure';
  if (!continueOnError) return undefined;
  return last.status === 'stopped'
    ? '--continue-on-error applies only while all voters are healthy and no other run is in progress'
    : '--continue-on-error does not apply after etcd failed or rejected a step, because the next member could fail too';
}
