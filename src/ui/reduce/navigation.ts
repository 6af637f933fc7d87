import { columnsOf } from '../members/columns.ts';
import { orderedMembers, selectedIndex } from '../members/order.ts';
import { panes } from '../panes/panes.ts';
import type { PaneId, UiState } from '../state.ts';
import type { Context, Motion, Reducers } from './action.ts';
import { chooseFamily } from './families.ts';
import { chooseRow } from './log.ts';
import { live } from './time.ts';

/** Moving: within the focused pane or the open overlay, and between panes. */
export const navigationReducers: Reducers = {
  move: (state, { by }, context) => move(state, by, context),
  end: (state, _, context) => (state.paused === undefined ? move(state, 'bottom', context) : live(state)),
  focusNext: (state, _, context) => focusBy(state, 1, context),
  focusPrevious: (state, _, context) => focusBy(state, -1, context),
  focusDigit: (state, { digit }, context) => focusDigit(state, digit, context),
  alone(state, { pane }) {
    const isAlone = state.zoomed && state.focus === pane;
    return { ...state, overlay: { kind: 'none' }, focus: isAlone ? 'members' : pane, zoomed: !isAlone };
  },
  zoom: (state) => ({ ...state, zoomed: !state.zoomed }),
  match: (state, { by }, context) =>
    state.overlay.kind === 'log'
      ? move(state, by > 0 ? 'down' : 'up', context)
      : scrollPane(state, 'events', (state.scroll.events ?? 0) + by),
};

function move(state: UiState, by: Motion, context: Context): UiState {
  const { overlay } = state;
  const step = (at: number, count: number) => moved(at, by, count, context.page);
  if (overlay.kind === 'log') return chooseRow(state, context, step);
  if (overlay.kind === 'metrics') return chooseFamily(state, context, step);
  if ('cursor' in overlay) {
    const { [overlay.kind]: count } = {
      columns: columnsOf(context.view).length,
      diagnostics: context.diagnostics.length,
      actions: context.actions.length,
    };
    return { ...state, overlay: { ...overlay, cursor: step(overlay.cursor, count) } };
  }
  if (overlay.kind !== 'none' && overlay.kind !== 'prompt')
    return { ...state, overlayScroll: step(state.overlayScroll ?? 0, longest) };
  if (state.focus === 'members') return select(state, by, context);
  return scrollPane(state, state.focus, step(state.scroll[state.focus] ?? 0, longest));
}

/** More lines than anything that scrolls has; whoever draws clamps to what there is. */
const longest = 5000;

function select(state: UiState, by: Motion, { view, page }: Context): UiState {
  if (!view) return state;
  const members = orderedMembers(view, state);
  // Nothing is marked at first: the first step down marks the first member.
  const isMarked = members.some(({ id }) => id === state.selected);
  const at = moved(isMarked ? selectedIndex(members, state.selected) : -1, by, members.length, page);
  return { ...state, selected: members[at]?.id };
}

function moved(at: number, by: Motion, count: number, page: number): number {
  const to = { up: at - 1, down: at + 1, pageUp: at - page, pageDown: at + page, top: 0, bottom: count - 1 }[by];
  return Math.max(0, Math.min(count - 1, to));
}

function scrollPane(state: UiState, pane: PaneId, to: number): UiState {
  return { ...state, scroll: { ...state.scroll, [pane]: Math.max(0, to) } };
}

function focusBy(state: UiState, by: 1 | -1, { visible }: Context): UiState {
  const at = visible.indexOf(state.focus);
  const next = visible[(at + by + visible.length) % visible.length];
  return next === undefined ? state : { ...state, focus: next };
}

function focusDigit(state: UiState, digit: string, { visible }: Context): UiState {
  const pane = panes.find((one) => one.digit === digit);
  if (!pane) return state;
  const { id, title } = pane;
  if (state.hidden.includes(id)) return { ...state, hidden: state.hidden.filter((one) => one !== id), focus: id };
  if (state.focus === id && !state.zoomed) {
    const message = { text: `${title} hidden; ${digit} undoes this`, tone: 'ok' } as const;
    return { ...state, hidden: [...state.hidden, id], focus: id === 'members' ? 'events' : 'members', message };
  }
  if (state.zoomed || visible.includes(id)) return { ...state, focus: id };
  const message = { text: `${title} zoomed; Esc goes back`, tone: 'ok' } as const;
  return { ...state, focus: id, zoomed: true, message };
}
