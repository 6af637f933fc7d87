import { screenActions } from '../../model/actions/actions.ts';
import { findSuggestedAction } from '../../model/core/step.ts';
import { fitText } from '../../text/width.ts';
import { backKey, chooseKeys, type KeyContext } from '../keys/key.ts';
import type { Line } from '../pane.ts';
import type { OverlayProps, OverlayRecord } from '../records.ts';
import { type OverlayState, type UiState, withOverlay } from '../state.ts';
import { drawText, row, sanitize } from '../widgets/row.ts';
import { openActionRun } from './action-run.ts';
import { backToPanes, drawMenuItem, drawPage } from './page.ts';

declare module '../state.ts' {
  interface OverlayStates {
    actions: { readonly cursor: number };
  }
}

export const actionsMenu: OverlayRecord<'actions'> = {
  opener: {
    keys: ['X'],
    group: 'general',
    before: 'esc',
    summary: 'run an action',
    help: 'run the advised action or choose one; it shows its plan and asks first (--allow-actions)',
    guard: ({ host }) => host.actionsDisabledReason,
    open: openActions,
  },
  draw: drawActionMenu,
  keys: ({ state }, { cursor }) => [
    backKey,
    chooseKeys,
    { keys: ['enter'], hint: ['Enter', 'show plan'], press: () => chooseAction(state, cursor) },
  ],
  back: backToPanes,
  move: (step, { state }, { kind, cursor }) => withOverlay(state, { kind, cursor: step(cursor, screenActions.length) }),
};

/** Shows the running action, as only one can run. Otherwise starts the advised one, or opens the menu. */
function openActions({ state, diagnosis }: KeyContext): UiState {
  if (state.actionRun?.running) return withOverlay(state, { kind: 'actionRun' });
  const advised = findSuggestedAction(diagnosis.do);
  if (advised !== undefined) return openActionRun(state, advised);
  const lastIndex = screenActions.findIndex(({ id }) => id === state.actionRun?.id);
  return withOverlay(state, { kind: 'actions', cursor: Math.max(0, lastIndex) });
}

function chooseAction(state: UiState, cursor: number): UiState {
  const id = screenActions[cursor]?.id;
  return id === undefined ? state : openActionRun(state, { id });
}

function drawActionMenu(props: OverlayProps, { cursor }: OverlayState<'actions'>): Line[] {
  const { state, columns } = props;
  const lines = screenActions.map(({ id, title }, index) =>
    drawMenuItem(`${fitText(id, 12)} ${title}`, index === cursor, columns),
  );
  const last = state.actionRun?.result;
  if (last !== undefined)
    lines.push(row(columns, []), ...drawText(sanitize(`last: ${last.summary}`, props.display), columns, 'dim'));
  return drawPage('Actions (each shows its plan and asks before it changes anything)', lines, 0, props);
}
