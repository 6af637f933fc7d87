import type { PaneId } from '../../model/view/view-options.ts';
import { clamp } from '../../util/math.ts';
import { maxScrollLines, scrollOverlay } from '../overlays/page.ts';
import { getOpenOverlay, paneList, panes } from '../registry.ts';
import { closeOverlay, type UiState, withMessage } from '../state.ts';
import type { CursorStep, Motion, ReducerContext, Reducers } from './action.ts';
import { getReach } from './jump.ts';
import { cancelPrompt } from './prompt.ts';

export const navigationReducers: Reducers = {
  move: (state, { by }, context) => move(state, by, context),
  end: (state, _, context) => (state.paused === undefined ? move(state, 'bottom', context) : resumeLive(state)),
  back: (state, _, context) => goBack(state, context),
  focusNext: (state, _, context) => focusBy(state, 1, context),
  focusPrevious: (state, _, context) => focusBy(state, -1, context),
  focusDigit: (state, { digit }, context) => ({ ...focusDigit(state, digit, context), lastDigit: digit }),
  zoomPane(state, { pane }) {
    const isZoomed = state.zoomed && state.focus === pane;
    return { ...closeOverlay(state), focus: isZoomed ? 'members' : pane, zoomed: !isZoomed };
  },
  zoom: (state) => ({ ...state, zoomed: !state.zoomed }),
  match: (state, { by }) => scrollPane(state, 'events', (state.scroll.events ?? 0) + by),
};

/** Stepping pauses the display, and stepping past the newest sample does not resume it. */
export const timeReducers: Reducers = {
  pause: (state, _, { host }) =>
    state.paused === undefined ? { ...state, paused: host.monitor.newest } : resumeLive(state),
  live: resumeLive,
  step(state, { samples }, { host }) {
    const { first, last } = getReach(host);
    return { ...state, paused: clamp((state.paused ?? host.monitor.newest) + samples, first, last) };
  },
};

/** Esc undoes one thing at a time and never quits. */
function goBack(state: UiState, context: ReducerContext): UiState {
  if (state.prompt) return cancelPrompt(state);
  const open = getOpenOverlay(state);
  if (open) return open.record.back(context, open.overlay);
  if (state.zoomed) return { ...state, zoomed: false };
  if (state.filter !== '') return { ...state, filter: '' };
  if (state.paused !== undefined) return resumeLive(state);
  const restored = listPanesHiddenByDigit(state);
  if (restored.length > 0)
    return { ...state, hidden: state.hidden.filter((id) => !restored.includes(id)), focus: 'members' };
  const { selectedId: _, ...others } = state;
  return { ...others, focus: 'members' };
}

function move(state: UiState, by: Motion, context: ReducerContext): UiState {
  const pageRows = Math.max(1, context.rows - 4);
  const step: CursorStep = (index, count) => applyMotion(index, by, count, pageRows);
  const open = getOpenOverlay(state);
  if (open) return open.record.move?.(step, context, open.overlay) ?? scrollOverlay(state, step);
  const { focus, scroll } = state;
  return panes[focus].move?.(step, context) ?? scrollPane(state, focus, step(scroll[focus] ?? 0, maxScrollLines));
}

function applyMotion(index: number, by: Motion, count: number, page: number): number {
  const offsets = { up: -1, down: 1, pageUp: -page, pageDown: page, top: -Infinity, bottom: Infinity };
  return clamp(index + offsets[by], 0, count - 1);
}

function scrollPane(state: UiState, pane: PaneId, to: number): UiState {
  return { ...state, scroll: { ...state.scroll, [pane]: Math.max(0, to) } };
}

function focusBy(state: UiState, by: 1 | -1, { visiblePanes }: ReducerContext): UiState {
  const index = visiblePanes.indexOf(state.focus);
  const next = visiblePanes[(index + by + visiblePanes.length) % visiblePanes.length];
  return next === undefined ? state : { ...state, focus: next };
}

/** Only a second press in a row hides a pane, because a pane can have the focus without the user choosing it. */
function focusDigit(state: UiState, digit: string, { visiblePanes }: ReducerContext): UiState {
  const pane = paneList.find((other) => other.digit === digit);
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

function resumeLive({ paused: _, ...state }: UiState): UiState {
  return state;
}
