import { type ActionEvent, formatActionSummary, hasStepLines, type StepOutcome } from '../../model/actions/outcome.ts';
import { type ActionPlan, isPlan, type NoPlan } from '../../model/actions/plan.ts';
import { describePlanStep } from '../../model/actions/steps.ts';
import type { ConsentPrompt } from '../../model/core/consent.ts';
import type { SuggestedAction } from '../../model/core/step.ts';
import { shortenNamesInResult } from '../../model/view/short-names.ts';
import { backKey, type KeyContext, type LocalKey, scrollKeys } from '../keys/key.ts';
import { toTypedCharacter } from '../keys/terminal-input.ts';
import type { Line, Tone } from '../pane.ts';
import type { OverlayProps, OverlayRecord, ScreenWatcher, WatchTools } from '../records.ts';
import { type ActionRunState, closeOverlay, type NoFields, type UiState, withMessage, withOverlay } from '../state.ts';
import { startTask, type Task } from '../task.ts';
import { drawText, row, sanitize, span } from '../widgets/row.ts';
import { drawSteps } from '../widgets/steps.ts';
import { backToPanes, drawPage } from './page.ts';

declare module '../state.ts' {
  interface OverlayStates {
    actionRun: NoFields;
  }
}

/** A cluster action is planned, and confirmed by typing a word. The footer then shows its progress. */
export const actionRunOverlay: OverlayRecord<'actionRun'> = {
  opener: undefined,
  draw: drawActionRun,
  keys: listActionRunKeys,
  // A running action continues.
  back: backToPanes,
};

/** Starts an action and shows it. */
export function openActionRun(state: UiState, { id, member }: SuggestedAction): UiState {
  const actionRun = {
    sequence: (state.actionRun?.sequence ?? 0) + 1,
    id,
    memberId: member ?? state.selectedId,
    typed: '',
    outcomes: [],
    running: true,
  };
  return withOverlay({ ...state, actionRun }, { kind: 'actionRun' });
}

/** Starts, confirms and cancels the action in `state.actionRun`. */
export function watchActionRuns(tools: WatchTools): Required<ScreenWatcher> {
  let task: Task | undefined;
  return {
    onChange({ actionRun: before }, { actionRun: after }) {
      if (after !== undefined && after.sequence !== before?.sequence) task = startAction(after, tools);
      else if (after === undefined && before?.running) task?.cancel();
      else if (before?.question !== undefined && after?.question === undefined && after?.running) task?.confirm();
    },
    stop: () => task?.cancel(),
  };
}

function startAction({ id, memberId }: ActionRunState, { host, update, notify }: WatchTools): Task {
  return startTask((signal, confirm) => host.runAction(id, memberId, signal, confirm), {
    onPrompt: (question) => update((state) => withRun(state, { question, typed: '' })),
    onEvent(event) {
      update((state) => applyActionEvent(state, event));
      if (event.kind === 'result')
        notify(`${id}: ${formatActionSummary(event.result)}`, event.result.status === 'done' ? 'ok' : 'warning');
    },
    onError: (text) => notify(`${id}: ${text}`, 'warning'),
    onEnd: () => update((state) => withRun(state, { running: false, question: undefined })),
  });
}

function applyActionEvent(state: UiState, event: ActionEvent): UiState {
  switch (event.kind) {
    case 'planned':
      return withRun(state, { planned: event.planned });
    case 'progress':
      return withRun(state, { progress: event.text });
    case 'step':
      return withRun(state, { outcomes: [...(state.actionRun?.outcomes ?? []), event.outcome] });
    case 'result':
      return withRun(state, { result: event.result, progress: undefined });
  }
}

function withRun(state: UiState, change: Partial<ActionRunState>): UiState {
  return state.actionRun === undefined ? state : { ...state, actionRun: { ...state.actionRun, ...change } };
}

/** While the user types the confirmation, every key is text, even `q`. */
function listActionRunKeys({ state }: KeyContext): readonly LocalKey[] {
  const { question, typed = '' } = state.actionRun ?? {};
  if (question === undefined) return [backKey, ...scrollKeys];
  return [
    { keys: ['enter'], hint: ['Enter', 'run'], press: () => confirmRun(state, question, typed) },
    {
      keys: ['esc', 'ctrl-c'],
      hint: ['Esc', 'cancel'],
      press: () => ({ ...closeOverlay(state), actionRun: undefined }),
    },
    { keys: 'all', hint: undefined, press: (key) => withRun(state, { typed: editWord(typed, key) }) },
  ];
}

function confirmRun(state: UiState, { confirm }: ConsentPrompt, typed: string): UiState {
  if (confirm === undefined || typed.trim() === confirm.word)
    return closeOverlay(withRun(state, { question: undefined }));
  return withMessage(
    withRun(state, { typed: '' }),
    `type ${confirm.word} to confirm, or press Esc to cancel`,
    'warning',
  );
}

const maxConfirmLength = 100;

function editWord(typed: string, key: string): string {
  if (key === 'backspace') return [...typed].slice(0, -1).join('');
  if (key === 'ctrl-u') return '';
  return (typed + (toTypedCharacter(key) ?? '')).slice(0, maxConfirmLength);
}

/** Draws a cluster action's plan and confirmation prompt, then its completed steps, then its result. */
function drawActionRun(props: OverlayProps): Line[] {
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
