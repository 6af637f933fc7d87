import { clamp } from '../../util/math.ts';
import { listAllColumns } from '../members/columns.ts';
import { findSelectedIndex, orderMembers } from '../members/order.ts';
import { panes } from '../pane.ts';
import { type PaneId, type UiState, withMessage, withOverlay } from '../state.ts';
import type { Motion, ReducerContext, Reducers } from './action.ts';
import { moveFamilyCursor, moveLogCursor } from './expandable-lists.ts';
import { moveMessageCursor } from './server-log.ts';

export const navigationReducers: Reducers = {
  move: (state, { by }, context) => move(state, by, context),
  end: (state, _, context) => (state.paused === undefined ? move(state, 'bottom', context) : resumeLive(state)),
  focusNext: (state, _, context) => focusBy(state, 1, context),
  focusPrevious: (state, _, context) => focusBy(state, -1, context),
  focusDigit: (state, { digit }, context) => ({ ...focusDigit(state, digit, context), lastDigit: digit }),
  zoomPane(state, { pane }) {
    const isZoomed = state.zoomed && state.focus === pane;
    return { ...state, overlay: { kind: 'none' }, focus: isZoomed ? 'members' : pane, zoomed: !isZoomed };
  },
  zoom: (state) => ({ ...state, zoomed: !state.zoomed }),
  match: (state, { by }, context) =>
    state.overlay.kind === 'log'
      ? move(state, by > 0 ? 'down' : 'up', context)
      : scrollPane(state, 'events', (state.scroll.events ?? 0) + by),
};

/** Stepping pauses the display, and stepping past the newest sample does not resume it. */
export const timeReducers: Reducers = {
  pause: (state, _, { newest }) => (state.paused === undefined ? { ...state, paused: newest } : resumeLive(state)),
  live: resumeLive,
  step: (state, { samples }, { reach, newest }) => ({
    ...state,
    paused: clamp((state.paused ?? newest) + samples, reach.first, reach.last),
  }),
};

function move(state: UiState, by: Motion, context: ReducerContext): UiState {
  const { overlay } = state;
  const step = (index: number, count: number) => applyMotion(index, by, count, context.pageRows);
  if (overlay.kind === 'log') return moveLogCursor(state, context, step);
  if (overlay.kind === 'metrics') return moveFamilyCursor(state, context, step);
  if (overlay.kind === 'serverLog' && !overlay.expanded) return moveMessageCursor(state, context, step);
  if ('cursor' in overlay) {
    const counts = {
      columns: listAllColumns(context.view).length,
      diagnostics: context.diagnostics.length,
      actions: context.actions.length,
    };
    return { ...state, overlay: { ...overlay, cursor: step(overlay.cursor, counts[overlay.kind]) } };
  }
  if (overlay.kind !== 'none' && overlay.kind !== 'prompt')
    return { ...state, overlayScroll: step(state.overlayScroll ?? 0, maxScrollLines) };
  if (state.focus === 'members') return selectMember(state, by, context);
  return scrollPane(state, state.focus, step(state.scroll[state.focus] ?? 0, maxScrollLines));
}

/** Longer than any scrollable content. The renderer clamps the position to the real length. */
const maxScrollLines = 5000;

function selectMember(state: UiState, by: Motion, { view, pageRows }: ReducerContext): UiState {
  if (!view) return state;
  const members = orderMembers(view, state);
  // Nothing is selected initially, so the first step down selects the first member.
  const hasSelection = members.some(({ id }) => id === state.selectedId);
  const index = applyMotion(
    hasSelection ? findSelectedIndex(members, state.selectedId) : -1,
    by,
    members.length,
    pageRows,
  );
  return { ...state, selectedId: members[index]?.id };
}

function applyMotion(index: number, by: Motion, count: number, page: number): number {
  const offsets = { up: -1, down: 1, pageUp: -page, pageDown: page, top: -Infinity, bottom: Infinity };
  return clamp(index + offsets[by], 0, count - 1);
}

function scrollPane(state: UiState, pane: PaneId, to: number): UiState {
  return { ...state, scroll: { ...state.scroll, [pane]: Math.max(0, to) } };
}

function focusBy(state: UiState, by: 1 | -1, { visiblePanes }: ReducerContext): UiState {
  const { overlay } = state;
  if (overlay.kind === 'help') return withOverlay(state, { kind: 'help', isSecondPage: !overlay.isSecondPage });
  const index = visiblePanes.indexOf(state.focus);
  const next = visiblePanes[(index + by + visiblePanes.length) % visiblePanes.length];
  return next === undefined ? state : { ...state, focus: next };
}

/** Only a second press in a row hides a pane, because a pane can have the focus without the user choosing it. */
function focusDigit(state: UiState, digit: string, { visiblePanes }: ReducerContext): UiState {
  const pane = panes.find((other) => other.digit === digit);
  if (!pane) return state;
  const { id, title } = pane;
  const { hidden, hiddenByConfig = hidden } = state;
  if (hidden.includes(id))
    return { ...state, hiddenByConfig, hidden: hidden.filter((other) => other !== id), focus: id };
  if (state.focus === id && !state.zoomed) {
    if (state.lastDigit !== digit) return withMessage(state, `${title} focused; ${digit} again hides this pane`);
    const focus = id === 'members' ? 'events' : 'members';
    return withMessage(
      { ...state, hiddenByConfig, hidden: [...hidden, id], focus },
      `${title} hidden; ${digit} undoes this`,
    );
  }
  if (state.zoomed || visiblePanes.includes(id)) return { ...state, focus: id };
  return withMessage({ ...state, focus: id, zoomed: true }, `${title} zoomed; Esc goes back`);
}

/** Returns the hidden panes that Esc brings back. */
export const listPanesHiddenByDigit = ({ hidden, hiddenByConfig = hidden }: UiState): PaneId[] =>
  hidden.filter((id) => !hiddenByConfig.includes(id));

export function resumeLive({ paused: _, ...state }: UiState): UiState {
  return state;
}
