import { actions } from '../../model/actions/actions.ts';
import { type StepOutcome, wholeSummary } from '../../model/actions/outcome.ts';
import { type ActionPlan, isPlan, type NoPlan } from '../../model/actions/plan.ts';
import { planStepText } from '../../model/actions/steps.ts';
import type { Question } from '../../model/basics/consent.ts';
import { stepText } from '../../model/basics/step.ts';
import { fit } from '../../text/width.ts';
import type { Line, Tone } from '../pane.ts';
import { foreign, row, span, textLines } from '../widgets/row.ts';
import { choice, type OverlayProps, page } from './overlay.ts';

/** What can be done to the cluster; each shows its plan before it does anything. */
export function actionsLines(props: OverlayProps): Line[] {
  const { state, columns } = props;
  const cursor = state.overlay.kind === 'actions' ? state.overlay.cursor : 0;
  const lines = actions.map(({ id, title }, at) => choice(`${fit(id, 12)} ${title}`, at === cursor, columns));
  const last = state.actionRun?.result;
  if (last !== undefined)
    lines.push(row(columns, []), ...textLines(foreign(`last: ${last.summary}`, props.look), columns, 'dim'));
  return page('Actions (each shows its plan and asks before it changes anything)', lines, 0, props);
}

/** One action on the cluster: its plan and the question, then its steps as they end, then what came of it. */
export function actionLines(props: OverlayProps): Line[] {
  const { columns, state } = props;
  const { actionRun } = state;
  if (actionRun === undefined) return page('Action', [], 0, props);
  const { id, planned, question, typed, outcomes, progress, result, running } = actionRun;
  const lines: Line[] = [];
  if (planned === undefined) lines.push(row(columns, [span('checking the cluster ...', 'dim')]));
  else if (!isPlan(planned)) lines.push(...noPlanLines(planned, props));
  else if (outcomes.length === 0 && result === undefined) lines.push(...planLines(planned, props));
  if (question !== undefined) lines.push(row(columns, []), ...questionLines(question, typed, props));
  lines.push(...outcomes.flatMap((outcome) => outcomeLines(outcome, props)));
  if (progress !== undefined && running && question === undefined) lines.push(...said('', progress, props, 'accent'));
  if (result !== undefined)
    lines.push(row(columns, []), ...said('', wholeSummary(result), props, result.how === 'done' ? 'ok' : 'critical'));
  const title = planned !== undefined && isPlan(planned) ? planned.title : id;
  return page(`Action: ${foreign(title, props.look)}`, lines, state.overlayScroll ?? 0, props);
}

function planLines({ steps, skipped = [], cautions }: ActionPlan, props: OverlayProps): Line[] {
  return [
    ...steps.flatMap((step, at) => said(steps.length === 1 ? '' : `${at + 1}.`, planStepText(step), props)),
    ...[...skipped, ...cautions].flatMap((text) => said('-', text, props, 'dim')),
  ];
}

const noPlanLines = ({ kind, because, first }: NoPlan, props: OverlayProps): Line[] => [
  ...said(
    '',
    kind === 'nothing' ? `There is nothing to do: ${because}.` : `Nothing was changed: ${because}.`,
    props,
    kind === 'nothing' ? 'ok' : 'warning',
  ),
  ...(first === undefined ? [] : said('', `First: ${stepText(first)}.`, props)),
];

function questionLines({ text, confirm }: Question, typed: string, { columns, look }: OverlayProps): Line[] {
  if (confirm === undefined) return [row(columns, [span(foreign(text, look))])];
  return [
    ...textLines(foreign(`To confirm, type ${confirm.word} (${confirm.what}).`, look), columns, 'bold'),
    row(columns, [span('> ', 'key'), span(foreign(typed, look)), span('_', 'accent')]),
  ];
}

const tones: Readonly<Record<StepOutcome['how'], Tone>> = {
  done: 'ok',
  skipped: 'dim',
  failed: 'critical',
  stopped: 'critical',
};

const outcomeLines = ({ how, text }: StepOutcome, props: OverlayProps): Line[] =>
  said(how, text, props, 'plain', tones[how]);

const indent = 9;

function said(
  word: string,
  text: string,
  { columns, look }: OverlayProps,
  tone: Tone = 'plain',
  wordTone: Tone = 'dim',
): Line[] {
  const room = word === '' ? 0 : word.length <= 2 ? 3 : indent;
  return textLines(foreign(text, look), columns, tone, [span(word.padEnd(room), wordTone)]);
}
