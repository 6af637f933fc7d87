import { screenActions } from '../../model/actions/actions.ts';
import { hasStepLines, type StepOutcome } from '../../model/actions/outcome.ts';
import { type ActionPlan, isPlan, type NoPlan } from '../../model/actions/plan.ts';
import { describePlanStep } from '../../model/actions/steps.ts';
import type { ConsentPrompt } from '../../model/core/consent.ts';
import { shortenNamesInResult } from '../../model/view/short-names.ts';
import { fitText } from '../../text/width.ts';
import type { Line, Tone } from '../pane.ts';
import { drawText, row, sanitize, span } from '../widgets/row.ts';
import { drawSteps } from '../widgets/steps.ts';
import { drawMenuItem, drawPage, type OverlayProps } from './page.ts';

export function drawActionMenu(props: OverlayProps): Line[] {
  const { state, columns } = props;
  const cursor = state.overlay.kind === 'actions' ? state.overlay.cursor : 0;
  const lines = screenActions.map(({ id, title }, index) =>
    drawMenuItem(`${fitText(id, 12)} ${title}`, index === cursor, columns),
  );
  const last = state.actionRun?.result;
  if (last !== undefined)
    lines.push(row(columns, []), ...drawText(sanitize(`last: ${last.summary}`, props.display), columns, 'dim'));
  return drawPage('Actions (each shows its plan and asks before it changes anything)', lines, 0, props);
}

/** Draws a cluster action's plan and confirmation prompt, then its completed steps, then its result. */
export function drawActionRun(props: OverlayProps): Line[] {
  const { columns, state } = props;
  const { actionRun } = state;
  if (actionRun === undefined) return drawPage('Action', [], 0, props);
  const { id, planned, question, outcomes, progress, result, running } = shortenNamesInResult(actionRun, props.view);
  const lines: Line[] = [];
  if (planned === undefined) lines.push(row(columns, [span('checking the cluster ...', 'dim')]));
  else if (!isPlan(planned)) lines.push(...drawNoPlan(planned, props));
  else if (outcomes.length === 0 && result === undefined) lines.push(...drawPlan(planned, props));
  if (question !== undefined) lines.push(row(columns, []), ...drawConfirmation(question, actionRun.typed, props));
  const listed = result === undefined || hasStepLines(result.plan) ? outcomes : [];
  lines.push(...listed.flatMap((outcome) => drawOutcome(outcome, props)));
  if (progress !== undefined && running && question === undefined)
    lines.push(...drawItem('', progress, props, 'accent'));
  if (result !== undefined)
    lines.push(
      row(columns, []),
      ...drawItem('', result.summary, props, result.status === 'done' ? 'ok' : 'critical'),
      ...(result.state === undefined ? [] : drawItem('', `Now ${result.state}.`, props, 'plain')),
      ...drawSteps(result.next === undefined ? [] : [result.next], 'Next: ', props),
    );
  const title = planned !== undefined && isPlan(planned) ? planned.title : id;
  return drawPage(`Action: ${sanitize(title, props.display)}`, lines, state.overlayScroll ?? 0, props);
}

function drawPlan({ steps, skipped = [], cautions }: ActionPlan, props: OverlayProps): Line[] {
  return [
    ...steps.flatMap((step, index) =>
      drawItem(steps.length === 1 ? '' : `${index + 1}.`, describePlanStep(step), props),
    ),
    ...[...skipped, ...cautions].flatMap((text) => drawItem('-', text, props, 'dim')),
  ];
}

const drawNoPlan = ({ kind, reason, advice }: NoPlan, props: OverlayProps): Line[] => [
  ...(kind === 'nothing'
    ? drawItem('', `There is nothing to do: ${reason}.`, props, 'ok')
    : drawItem('', `Nothing was changed: ${reason}.`, props, 'warning')),
  ...(advice === undefined ? [] : drawSteps([advice], 'First: ', props)),
];

function drawConfirmation({ text, confirm }: ConsentPrompt, typed: string, { columns, display }: OverlayProps): Line[] {
  if (confirm === undefined) return [row(columns, [span(sanitize(text, display))])];
  return [
    ...drawText(sanitize(`To confirm, type ${confirm.word} (${confirm.description}).`, display), columns, 'bold'),
    row(columns, [span('> ', 'key'), span(sanitize(typed, display)), span('_', 'accent')]),
  ];
}

const tones: Readonly<Record<StepOutcome['status'], Tone>> = {
  done: 'ok',
  skipped: 'dim',
  failed: 'critical',
  stopped: 'critical',
};

const drawOutcome = ({ status, text }: StepOutcome, props: OverlayProps): Line[] =>
  drawItem(status, text, props, 'plain', tones[status]);

const indent = 9;

function drawItem(
  label: string,
  text: string,
  { columns, display }: OverlayProps,
  tone: Tone = 'plain',
  labelTone: Tone = 'dim',
): Line[] {
  const columnWidth = label.length <= 2 ? 3 : indent;
  const labelWidth = label === '' ? 0 : columnWidth;
  return drawText(sanitize(text, display), columns, tone, [span(label.padEnd(labelWidth), labelTone)]);
}
