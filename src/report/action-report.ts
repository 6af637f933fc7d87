import {
  type ActionResult,
  type MemberHealth,
  type MemberStates,
  type StepOutcome,
  wholeSummary,
} from '../model/actions/outcome.ts';
import { type ActionPlan, isPlan, type NoPlan, type PlanStep } from '../model/actions/plan.ts';
import { planStepText } from '../model/actions/steps.ts';
import { formatBytes, formatSeconds } from '../model/basics/format.ts';
import type { ActionId } from '../model/basics/screen-options.ts';
import { isGiven, type Step, stepText } from '../model/basics/step.ts';
import { clean, cleanLines, jsonText, type PrintableText } from '../text/clean.ts';
import { paragraph, stepParagraph } from './paragraph.ts';
import { stamp } from './table.ts';

export function planText({ title, steps, skipped = [], cautions }: ActionPlan): PrintableText {
  const [first, ...others] = steps;
  const isSingleStep = first !== undefined && others.length === 0;
  return cleanLines(
    [
      paragraph(isSingleStep ? planStepText(first) : title, 'Plan: '),
      ...(isSingleStep ? [] : steps.map((step, i) => paragraph(planStepText(step), `  ${i + 1}. `))),
      ...[...skipped, ...cautions].map((text) => paragraph(text, '- ')),
    ].join(''),
  );
}

const outcomeLabels: Readonly<Record<StepOutcome['how'], string>> = {
  done: 'done',
  skipped: 'skipped',
  failed: 'FAILED',
  stopped: 'STOPPED',
};

/** Pass `at` to add a timestamp for unattended runs. */
export const runLine = (label: string, text: string, at?: number): PrintableText =>
  cleanLines(`${at === undefined ? '' : `${stamp(at)} `}${label.padEnd(8)}${clean(text)}\n`);

export const outcomeText = ({ how, text }: StepOutcome, at?: number): PrintableText =>
  runLine(outcomeLabels[how], text, at);

/** Replaces the live progress line when the output is a log. */
export const waitingText = (reason: string, at: number): PrintableText => runLine('waiting', reason, at);

const resultLabels: Readonly<Record<ActionResult['how'], string>> = {
  done: 'OK',
  failed: 'FAILED',
  stopped: 'FAILED',
  cancelled: 'STOPPED',
  unknown: 'UNKNOWN',
};

export const resultText = ({ how, summary, next, plan }: ActionResult): PrintableText =>
  cleanLines(formatWithAdvice(summary, next, `${resultLabels[how]} ${plan.action}: `));

export function noPlanText(action: string, { kind, because, first }: NoPlan): PrintableText {
  const label = { refused: 'REFUSED', nothing: 'OK', unknown: 'UNKNOWN' }[kind];
  const prefix = `${label} ${action}: `;
  const message = kind === 'nothing' ? `nothing to do: ${because}` : `nothing was changed: ${because}`;
  return cleanLines(formatWithAdvice(message, first, prefix));
}

/** Puts a command on its own lines, so that it can be pasted. */
function formatWithAdvice(text: string, advice: Step | undefined, prefix: string): string {
  if (advice === undefined) return paragraph(text, prefix);
  if (typeof advice === 'string') return paragraph(`${text}; ${advice}`, prefix);
  const { where, ...command } = advice;
  return paragraph(`${text}; ${where}:`, prefix) + stepParagraph(command, '  ');
}

/** `planned` results from --dry-run, and `declined` from a missing confirmation. */
export type ActionEnd = ActionResult['how'] | NoPlan['kind'] | 'planned' | 'declined';

type ActionReport = {
  readonly action: ActionId;
  readonly at: number;
  readonly how: ActionEnd;
  readonly exitCode: number;
  readonly planned: ActionPlan | NoPlan;
  readonly result?: ActionResult | undefined;
  readonly members?: MemberStates | undefined;
  readonly note?: string | undefined;
};

export function actionJson({ action, at, how, exitCode, planned, result, members, note }: ActionReport): PrintableText {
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
      plan: (plan?.steps ?? []).map(toStepJson),
      cautions: plan?.cautions ?? [],
      skipped: plan?.skipped ?? [],
      steps: (result?.outcomes ?? []).map(({ step, how: status, text, seconds, bytes }) => ({
        ...toStepJson(step),
        result: status,
        text,
        seconds: seconds ?? null,
        bytesBefore: bytes?.before ?? null,
        bytesAfter: bytes?.after ?? null,
      })),
      notDone: (result?.left ?? []).map(toStepJson),
      ...(note !== undefined && { note }),
      ...(members && { members: memberStatesJson(members) }),
    },
    2,
  );
}

const toStepJson = (step: PlanStep) => ({
  kind: step.kind,
  member: 'member' in step ? step.member.label : null,
  text: planStepText(step),
});

const healthLabels: Readonly<Record<MemberHealth['health'], string>> = {
  healthy: 'is healthy',
  unhealthy: 'is NOT healthy',
  unknown: 'has unknown health',
};

/** Uses one line per member, so that grepping a log for its name finds everything. */
export function memberStateText({ id, label, health, problem, seconds, status, leader }: MemberHealth): string {
  const detail = [seconds !== undefined && `read in ${formatSeconds(seconds)}`, problem].filter(isGiven).join('; ');
  const facts = status && [
    `leader ${leader ?? 'none'}`,
    `revision ${status.revision}`,
    `term ${status.term}`,
    `index ${status.raftIndex}`,
    `size ${formatBytes(status.dbSizeBytes)}`,
    status.dbInUseBytes !== undefined && `in use ${formatBytes(status.dbInUseBytes)}`,
  ];
  return `${label} ${healthLabels[health]} (${detail}): ${[`id ${id}`, ...(facts ?? [])].filter(isGiven).join(', ')}`;
}

/** IDs are hex strings, the revision, term and index are decimal strings, and unknown values are null. */
export const memberStatesJson = ({ before, after }: MemberStates) => ({
  before: before?.map(toHealthJson) ?? null,
  after: after?.map(toHealthJson) ?? null,
});

const toHealthJson = ({ id, label, health, problem, seconds, status }: MemberHealth) => ({
  id,
  name: label,
  health,
  problem: problem ?? null,
  readSeconds: seconds ?? null,
  leader: status?.leaderId ?? null,
  revision: status?.revision.toString() ?? null,
  term: status?.term.toString() ?? null,
  index: status?.raftIndex.toString() ?? null,
  sizeBytes: status?.dbSizeBytes ?? null,
  inUseBytes: status?.dbInUseBytes ?? null,
});
