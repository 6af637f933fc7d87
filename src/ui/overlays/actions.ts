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

export function actionsLines(props: OverlayProps): Line[] {
  const { state, columns } = props;
  const cursor = state.overlay.kind === 'actions' ? state.overlay.cursor : 0;
  const lines = actions.map(({ id, title }, index) => choice(`${fit(id, 12)} ${title}`, index === cursor, columns));
  const last = state.actionRun?.result;
  if (last !== undefined)
    lines.push(row(columns, []), ...textLines(foreign(`last: ${last.summary}`, props.look), columns, 'dim'));
  return page('Actions (each shows its plan and asks before it changes anything)', lines, 0, props);
}

/** Draws a cluster action's plan and confirmation prompt, then its completed steps, then its result. */
export function actionLines(props: OverlayProps): Line[] {
  const { columns, state } = props;
  const { actionRun } = state;
  if (actionRun === undefined) return page('Action', [], 0, props);
  const { id, planned, question, typed, outcomes, progress, result, running } = actionRun;
  const lines: Line[] = [];
  if (planned === undefined) lines.push(row(columns, [span('checking the cluster ...', 'dim')]));
  else if (!isPlan(planned)) lines.push(...drawNoPlan(planned, props));
  else if (outcomes.length === 0 && result === undefined) lines.push(...drawPlan(planned, props));
  if (question !== undefined) lines.push(row(columns, []), ...drawConfirmation(question, typed, props));
  lines.push(...outcomes.flatMap((outcome) => drawOutcome(outcome, props)));
  if (progress !== undefined && running && question === undefined)
    lines.push(...drawItem('', progress, props, 'accent'));
  if (result !== undefined)
    lines.push(
      row(columns, []),
      ...drawItem('', wholeSummary(result), props, result.how === 'done' ? 'ok' : 'critical'),
    );
  const title = planned !== undefined && isPlan(planned) ? planned.title : id;
  return page(`Action: ${foreign(title, props.look)}`, lines, state.overlayScroll ?? 0, props);
}

function drawPlan({ steps, skipped = [], cautions }: ActionPlan, props: OverlayProps): Line[] {
  return [
    ...steps.flatMap((step, index) => drawItem(steps.length === 1 ? '' : `${index + 1}.`, planStepText(step), props)),
    ...[...skipped, ...cautions].flatMap((text) => drawItem('-', text, props, 'dim')),
  ];
}

const drawNoPlan = ({ kind, because, first }: NoPlan, props: OverlayProps): Line[] => [
  ...(kind === 'nothing'
    ? drawItem('', `There is nothing to do: ${because}.`, props, 'ok')
    : drawItem('', `Nothing was changed: ${because}.`, props, 'warning')),
  ...(first === undefined ? [] : drawItem('', `First: ${stepText(first)}.`, props)),
];

function drawConfirmation({ text, confirm }: Question, typed: string, { columns, look }: OverlayProps): Line[] {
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

const drawOutcome = ({ how, text }: StepOutcome, props: OverlayProps): Line[] =>
  drawItem(how, text, props, 'plain', tones[how]);

const indent = 9;

function drawItem(
  label: string,
  text: string,
  { columns, look }: OverlayProps,
  tone: Tone = 'plain',
  labelTone: Tone = 'dim',
): Line[] {
  const labelWidth = label === '' ? 0 : label.length <= 2 ? 3 : indent;
  return textLines(foreign(text, look), columns, tone, [span(label.padEnd(labelWidth), labelTone)]);
}
