import { formatBytes, formatSeconds, plural } from '../basics/format.ts';
import { type Step, stepText } from '../basics/step.ts';
import type { ClusterView } from '../view/view.ts';
import type { ActionPlan, NoPlan, PlanStep } from './plan.ts';
import { changesCluster, isOptional, lostEffect, stepName } from './steps.ts';

/** How a step ended. `stopped`: it was not begun, because the cluster was not as it has to be, or a person ended it before its effect was there. */
export type StepOutcome = {
  readonly step: PlanStep;
  readonly how: 'done' | 'skipped' | 'failed' | 'stopped';
  /** Whether nothing may come after it: etcd itself has failed in what it was told. */
  readonly ends?: boolean | undefined;
  /** Whether it is done, but a person did not wait for all that comes of it. */
  readonly cutShort?: boolean | undefined;
  /** One sentence without its full stop. */
  readonly text: string;
  readonly seconds?: number | undefined;
  /** The size of the member's database, for a defragmentation. */
  readonly bytes?: { readonly before: number; readonly after: number } | undefined;
};

/** What a run says while it goes on, and at its end. */
export type ActionEvent =
  | { readonly kind: 'planned'; readonly planned: ActionPlan | NoPlan }
  /** `waitsFor`: who keeps this run waiting, which may take long. */
  | { readonly kind: 'progress'; readonly text: string; readonly waitsFor?: string | undefined }
  | { readonly kind: 'step'; readonly outcome: StepOutcome }
  | { readonly kind: 'result'; readonly result: ActionResult };

export type ActionResult = {
  readonly plan: ActionPlan;
  readonly how: 'done' | 'failed' | 'stopped' | 'cancelled' | 'unknown';
  readonly summary: string;
  /** What a person does next. */
  readonly next?: Step | undefined;
  readonly outcomes: readonly StepOutcome[];
  /** What was planned and not begun. */
  readonly left: readonly PlanStep[];
};

type Ended = {
  readonly outcomes: readonly StepOutcome[];
  readonly left: readonly PlanStep[];
  /** Whether a person has asked for the end. */
  readonly cancelled: boolean;
  /** The cluster after the last step: what is there no more by then was not reached. */
  readonly now?: ClusterView | undefined;
};

/** What a run has come to. */
export function concludeAction(plan: ActionPlan, { outcomes, left, cancelled: isAsked, now }: Ended): ActionResult {
  const cancelled = isAsked && (left.length > 0 || outcomes.some(({ cutShort }) => cutShort));
  const bad = outcomes.filter(
    ({ step, how, ends }) => (how === 'failed' || how === 'stopped') && (ends === true || !isOptional(step)),
  );
  const lost = lostEffects(outcomes, now);
  const wrong = [...new Set([...bad.map(({ text }) => text), ...lost.values()])];
  const how = cancelled ? 'cancelled' : (bad.at(-1)?.how ?? (lost.size > 0 ? 'failed' : 'done'));
  // That a member is away by now does not make its database larger.
  const kept = outcomes.filter((outcome) => outcome.bytes !== undefined || !lost.has(outcome));
  const reached = returnedText(kept) ?? (cancelled || wrong.length > 0 ? changedText(kept) : undefined);
  const parts = [
    ...(cancelled ? ['cancelled'] : []),
    ...wrong,
    ...(reached === undefined ? [] : [reached]),
    ...(left.length === 0 ? [] : [`not done: ${left.map(stepName).join(', ')}`]),
  ];
  const told = parts.length > 0 ? parts.join('; ') : calmText(outcomes);
  const next = now && plan.next?.(now, how === 'done');
  return { plan, how: how === 'skipped' ? 'done' : how, summary: told, next, outcomes, left };
}

/** The summary, and what a person does next, in one line. */
export const wholeSummary = ({ summary, next }: Pick<ActionResult, 'summary' | 'next'>): string =>
  next === undefined ? summary : `${summary}; ${stepText(next)}`;

/** Steps whose effect is there no more, each with the reason. */
export function lostEffects(
  outcomes: readonly StepOutcome[],
  now: ClusterView | undefined,
): ReadonlyMap<StepOutcome, string> {
  const done = now === undefined ? [] : outcomes.filter(({ how }) => how === 'done');
  return new Map(
    done.flatMap((outcome) => {
      const why = now && lostEffect(outcome.step, now);
      return why === undefined ? [] : [[outcome, why] as const];
    }),
  );
}

function calmText(outcomes: readonly StepOutcome[]): string {
  if (outcomes.some(({ step }) => step.kind === 'defragment')) return 'no member needed defragmentation';
  const done = outcomes.filter(({ how }) => how === 'done');
  const changes = done.filter(({ step }) => changesCluster(step));
  // What was waited for at the end is what the person wants to know.
  const last = done.filter((one) => one === done.at(-1) && !changes.includes(one));
  const told = done.length > 0 ? [...last, ...changes] : outcomes;
  return told.length > 0 ? told.map(({ text }) => text).join('; ') : 'there was nothing to do';
}

/** What was changed; undefined when nothing was. */
function changedText(outcomes: readonly StepOutcome[]): string | undefined {
  const changes = outcomes.filter(({ step, how }) => how === 'done' && changesCluster(step));
  return changes.length === 0 ? undefined : changes.map(({ text }) => text).join('; ');
}

/** What the members gave back, and what was done after that. */
function returnedText(outcomes: readonly StepOutcome[]): string | undefined {
  const treated = outcomes.filter(({ bytes }) => bytes !== undefined);
  if (treated.length === 0) return undefined;
  const sum = (of: (outcome: StepOutcome) => number | undefined) =>
    treated.reduce((total, outcome) => total + (of(outcome) ?? 0), 0);
  const [before, after] = [sum(({ bytes }) => bytes?.before), sum(({ bytes }) => bytes?.after)];
  const members = plural(treated, '# member');
  const time = formatSeconds(sum(({ seconds }) => seconds));
  const later = outcomes.slice(outcomes.findLastIndex(({ bytes }) => bytes !== undefined) + 1);
  return [
    `${members} defragmented in ${time}: ${formatBytes(before)} before, ${formatBytes(after)} now`,
    ...later.filter(({ how }) => how === 'done').map(({ text }) => text),
  ].join('; ');
}
