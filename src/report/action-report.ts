import type { MemberStates } from '../model/actions/member-health.ts';
import { type ActionResult, type StepOutcome, wholeSummary } from '../model/actions/outcome.ts';
import { type ActionPlan, isPlan, type NoPlan, type PlanStep } from '../model/actions/plan.ts';
import { planStepText } from '../model/actions/steps.ts';
import type { ActionId } from '../model/basics/action-id.ts';
import { type Step, stepText } from '../model/basics/step.ts';
import { clean, cleanLines, jsonText, type PrintableText } from '../text/clean.ts';
import { memberStatesJson } from './member-states.ts';
import { paragraph, stepParagraph } from './paragraph.ts';
import { stamp } from './table.ts';

/** What will be done, in its order, and what it costs meanwhile. */
export function planText({ title, steps, skipped = [], cautions }: ActionPlan): PrintableText {
  const [first, ...others] = steps;
  const isOne = first !== undefined && others.length === 0;
  return cleanLines(
    [
      paragraph(isOne ? planStepText(first) : title, 'Plan: '),
      ...(isOne ? [] : steps.map((step, at) => paragraph(planStepText(step), `  ${at + 1}. `))),
      ...[...skipped, ...cautions].map((text) => paragraph(text, '- ')),
    ].join(''),
  );
}

const words: Readonly<Record<StepOutcome['how'], string>> = {
  done: 'done',
  skipped: 'skipped',
  failed: 'FAILED',
  stopped: 'STOPPED',
};

/** One line of a run; with the time where nobody watches it. */
export const runLine = (word: string, text: string, at?: number): PrintableText =>
  cleanLines(`${at === undefined ? '' : `${stamp(at)} `}${word.padEnd(8)}${clean(text)}\n`);

/** One step that has ended. */
export const outcomeText = ({ how, text }: StepOutcome, at?: number): PrintableText => runLine(words[how], text, at);

/** For a log, in which nobody sees what is shown for the moment. */
export const waitingText = (who: string, at: number): PrintableText => runLine('waiting', who, at);

const resultWords: Readonly<Record<ActionResult['how'], string>> = {
  done: 'OK',
  failed: 'FAILED',
  stopped: 'FAILED',
  cancelled: 'STOPPED',
  unknown: 'UNKNOWN',
};

export const resultText = ({ how, summary, next, plan }: ActionResult): PrintableText =>
  cleanLines(withAdvice(summary, next, `${resultWords[how]} ${plan.action}: `));

/** Why nothing was done. */
export function noPlanText(action: string, { kind, because, first }: NoPlan): PrintableText {
  const word = { refused: 'REFUSED', nothing: 'OK', unknown: 'UNKNOWN' }[kind];
  const lead = `${word} ${action}: `;
  const what = kind === 'nothing' ? `nothing to do: ${because}` : `nothing was changed: ${because}`;
  return cleanLines(withAdvice(what, first, lead));
}

/** A sentence, and what to do; a command has lines of its own, so that it can be pasted. */
function withAdvice(text: string, advice: Step | undefined, lead: string): string {
  if (advice === undefined) return paragraph(text, lead);
  if (typeof advice === 'string') return paragraph(`${text}; ${advice}`, lead);
  const { where, ...command } = advice;
  return paragraph(`${text}; ${where}:`, lead) + stepParagraph(command, '  ');
}

/** How a command that changes a cluster ended: `planned` by --dry-run, `declined` when nobody agreed. */
export type ActionEnd = ActionResult['how'] | NoPlan['kind'] | 'planned' | 'declined';

type Ended = {
  readonly action: ActionId;
  readonly at: number;
  readonly how: ActionEnd;
  readonly exitCode: number;
  readonly planned: ActionPlan | NoPlan;
  readonly result?: ActionResult | undefined;
  readonly members?: MemberStates | undefined;
  readonly note?: string | undefined;
};

/** A plan and what came of it, for scripts. */
export function actionJson({ action, at, how, exitCode, planned, result, members, note }: Ended): PrintableText {
  const plan = isPlan(planned) ? planned : undefined;
  return jsonText(
    {
      schema: 'etcdoc.action/v1',
      at: new Date(at).toISOString(),
      action,
      result: how,
      exitCode,
      summary: (result && wholeSummary(result)) ?? (isPlan(planned) ? planned.title : planned.because),
      next: isPlan(planned) ? null : planned.first === undefined ? null : stepText(planned.first),
      plan: (plan?.steps ?? []).map(stepJson),
      cautions: plan?.cautions ?? [],
      skipped: plan?.skipped ?? [],
      steps: (result?.outcomes ?? []).map(({ step, how: ended, text, seconds, bytes }) => ({
        ...stepJson(step),
        result: ended,
        text,
        seconds: seconds ?? null,
        bytesBefore: bytes?.before ?? null,
        bytesAfter: bytes?.after ?? null,
      })),
      notDone: (result?.left ?? []).map(stepJson),
      ...(note !== undefined && { note }),
      ...(members && { members: memberStatesJson(members) }),
    },
    2,
  );
}

const stepJson = (step: PlanStep) => ({
  kind: step.kind,
  member: 'member' in step ? step.member.label : null,
  text: planStepText(step),
});
