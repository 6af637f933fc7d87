import {
  type ActionResult,
  describeChanges,
  formatActionSummary,
  type MemberHealth,
  type MemberStates,
  type StepOutcome,
} from '../../../model/actions/outcome.ts';
import { type ActionPlan, isPlan, type NoPlan, type PlanStep } from '../../../model/actions/plan.ts';
import { describePlanStep } from '../../../model/actions/steps.ts';
import type { ActionId } from '../../../model/core/option-values.ts';
import { formatStep, isPresent, type Step } from '../../../model/core/step.ts';
import {
  addGaps,
  describeApproval,
  listIgnored,
  summarizeConditions,
} from '../../../model/maintenance/condition-text.ts';
import { wrapBareCommand, wrapParagraph } from '../../../report/text-layout.ts';
import { clean, cleanLines, formatJson, type PrintableText } from '../../../text/clean.ts';
import { formatBytes, formatSeconds } from '../../../util/format.ts';
import { formatIsoTime, formatRfc3339 } from '../../../util/time.ts';

export function formatPlan({ title, steps, skipped = [], cautions }: ActionPlan): PrintableText {
  const [first, ...others] = steps;
  const isSingleStep = first !== undefined && others.length === 0;
  return cleanLines(
    [
      wrapParagraph(isSingleStep ? describePlanStep(first) : title, 'Plan: '),
      ...(isSingleStep ? [] : steps.map((step, i) => wrapParagraph(describePlanStep(step), `  ${i + 1}. `))),
      ...[...skipped, ...cautions].map((text) => wrapParagraph(text, '- ')),
    ].join(''),
  );
}

const outcomeLabels: Readonly<Record<StepOutcome['status'], string>> = {
  done: 'done',
  skipped: 'skipped',
  failed: 'FAILED',
  stopped: 'STOPPED',
};

/** Pass `at` to add a timestamp for unattended runs. */
export const formatRunLine = (label: string, text: string, at?: number): PrintableText =>
  cleanLines(`${at === undefined ? '' : `${formatRfc3339(at)} `}${label.padEnd(8)}${clean(text)}\n`);

export const formatStepOutcome = ({ status, text }: StepOutcome, at?: number): PrintableText =>
  formatRunLine(outcomeLabels[status], text, at);

/** The conditions behind the approval of a drain, if the run gave one. */
export const formatGateLines = ({ outcomes }: ActionResult, at?: number): readonly PrintableText[] =>
  summarizeConditions(outcomes.at(-1)?.conditions ?? []).map(([group, texts]) =>
    formatRunLine('gate', `${group}: ${texts.join('; ')}`, at),
  );

/** Replaces the live progress line when the output is a log. */
export const formatWaitingLine = (reason: string, at: number): PrintableText => formatRunLine('waiting', reason, at);

const resultLabels: Readonly<Record<ActionResult['status'], string>> = {
  done: 'OK',
  failed: 'FAILED',
  stopped: 'FAILED',
  cancelled: 'STOPPED',
  unknown: 'UNKNOWN',
};

export const formatActionResult = ({ status, summary, next, plan }: ActionResult): PrintableText =>
  cleanLines(formatWithAdvice(summary, next, `${resultLabels[status]} ${plan.action}: `));

/** Like `formatActionResult`, but the approval of a drain has only the answer, the changes and what was not checked. */
export function formatBriefResult(result: ActionResult): PrintableText {
  const { status, outcomes, plan } = result;
  const { step, conditions } = outcomes.at(-1) ?? {};
  if (status !== 'done' || step?.kind !== 'ready' || conditions === undefined) return formatActionResult(result);
  const { label } = step.member;
  const answer = [describeApproval(label), describeChanges(outcomes)].filter(isPresent).join('; ');
  return cleanLines(wrapParagraph(addGaps(`OK ${plan.action}: ${answer}.`, [{ label, conditions }])));
}

export function formatNoPlan(action: string, { kind, reason, advice }: NoPlan): PrintableText {
  const label = { refused: 'REFUSED', nothing: 'OK', unknown: 'UNKNOWN' }[kind];
  const prefix = `${label} ${action}: `;
  const message = kind === 'nothing' ? `nothing to do: ${reason}` : `nothing was changed: ${reason}`;
  return cleanLines(formatWithAdvice(message, advice, prefix));
}

/** Puts a command on its own lines, so that it can be pasted. */
function formatWithAdvice(text: string, advice: Step | undefined, prefix: string): string {
  if (advice === undefined) return wrapParagraph(text, prefix);
  if (typeof advice === 'string') return wrapParagraph(`${text}; ${advice}`, prefix);
  const { where } = advice;
  return wrapParagraph(where === undefined ? `${text}:` : `${text}; ${where}:`, prefix) + wrapBareCommand(advice, 2);
}

/** `planned` results from --dry-run, and `declined` from a missing confirmation. */
export type ActionStatus = ActionResult['status'] | NoPlan['kind'] | 'planned' | 'declined';

type ActionReport = {
  readonly action: ActionId;
  readonly at: number;
  readonly status: ActionStatus;
  readonly exitCode: number;
  readonly planned: ActionPlan | NoPlan;
  readonly result?: ActionResult | undefined;
  readonly members?: MemberStates | undefined;
  readonly note?: string | undefined;
};

export function formatActionJson(report: ActionReport): PrintableText {
  const { action, at, exitCode, planned, result, members, note } = report;
  const plan = isPlan(planned) ? planned : undefined;
  const conditions = result?.outcomes.at(-1)?.conditions;
  const json = {
    schema: 'etcdoc.action/v1',
    at: formatIsoTime(at),
    action,
    result: report.status,
    exitCode,
    summary: (result && formatActionSummary(result)) ?? (isPlan(planned) ? planned.title : planned.reason),
    next: isPlan(planned) || planned.advice === undefined ? null : formatStep(planned.advice),
    plan: (plan?.steps ?? []).map(toStepJson),
    cautions: plan?.cautions ?? [],
    skipped: plan?.skipped ?? [],
    steps: (result?.outcomes ?? []).map(({ step, status, text, seconds, bytes }) => ({
      ...toStepJson(step),
      result: status,
      text,
      seconds: seconds ?? null,
      bytesBefore: bytes?.before ?? null,
      bytesAfter: bytes?.after ?? null,
    })),
    notDone: (result?.remaining ?? []).map(toStepJson),
    ...(result?.state !== undefined && { state: result.state }),
    ...(conditions && { ignored: listIgnored(conditions) }),
    ...(note !== undefined && { note }),
    ...(members && { members: toMemberStatesJson(members) }),
  };
  return formatJson(json, 2);
}

const toStepJson = (step: PlanStep) => ({
  kind: step.kind,
  member: 'member' in step ? step.member.label : null,
  ...(step.kind === 'snapshot' && { file: step.file ?? null }),
  text: describePlanStep(step),
});

const healthLabels: Readonly<Record<MemberHealth['health'], string>> = {
  healthy: 'is healthy',
  unhealthy: 'is NOT healthy',
  unknown: 'has unknown health',
};

/** Uses one line per member, so that grepping a log for its name finds everything. */
export function formatMemberHealth({ id, label, health, problem, seconds, status, leader }: MemberHealth): string {
  const detail = [seconds !== undefined && `read in ${formatSeconds(seconds)}`, problem].filter(isPresent).join('; ');
  const facts = status && [
    `leader ${leader ?? 'none'}`,
    `revision ${status.revision}`,
    `term ${status.term}`,
    `index ${status.raftIndex}`,
    `size ${formatBytes(status.dbSizeBytes)}`,
    status.dbInUseBytes !== undefined && `in use ${formatBytes(status.dbInUseBytes)}`,
  ];
  return `${label} ${healthLabels[health]} (${detail}): ${[`id ${id}`, ...(facts ?? [])].filter(isPresent).join(', ')}`;
}

/** IDs are hex strings, the revision, term and index are decimal strings, and unknown values are null. */
const toMemberStatesJson = ({ before, after }: MemberStates) => ({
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
