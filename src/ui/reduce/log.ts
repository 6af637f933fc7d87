import { clockTime } from '../../model/basics/clock.ts';
import { blankView } from '../../model/view/blank-view.ts';
import type { LogOverlay, UiState } from '../state.ts';
import { chosenHappening, type LogRow, logRows } from '../widgets/happening-list.ts';
import type { Context, Reducers } from './action.ts';

/** What keys do on the page of all that happened. */
export const logReducers: Reducers = {
  log: (state, _, { view }) =>
    state.overlay.kind === 'log' ? { ...state, overlay: { kind: 'none' } } : openLog(state, view),
  toggleHappening(state, _, context) {
    const id = chosenRow(state, context)?.happening.id;
    if (id === undefined || state.overlay.kind !== 'log') return state;
    const { opened = [] } = state.overlay;
    return withLog(state, {
      chosen: id,
      opened: opened.includes(id) ? opened.filter((one) => one !== id) : [...opened, id],
    });
  },
  jumpToHappening(state, _, context) {
    const row = chosenRow(state, context);
    if (row === undefined) return state;
    const { at } = row.event ?? row.happening;
    if (at < context.oldestAt)
      return { ...state, message: { text: `b: ${clockTime(at)} is no longer in the history`, tone: 'warning' } };
    return { ...state, overlay: { kind: 'none' }, paused: context.numberAt(at) };
  },
  filterHappenings: (state) => withLog(state, { prompt: { kind: 'prompt', ask: 'filter', text: '' } }),
};

/** The page, at what is chosen in the pane of what happened. */
export const openLog = (state: UiState, view: Context['view']): UiState => ({
  ...state,
  overlay: { kind: 'log', chosen: view && chosenHappening(view, state)?.id },
});

/** Chooses another row. It is kept by its key: what happens meanwhile does not move the choice. */
export function chooseRow(state: UiState, { view }: Context, step: (at: number, count: number) => number): UiState {
  const { rows, cursor } = logRows(view ?? blankView, state);
  return withLog(state, { chosen: rows[step(cursor, rows.length)]?.key });
}

function chosenRow(state: UiState, { view }: Context): LogRow | undefined {
  const { rows, cursor } = logRows(view ?? blankView, state);
  return rows[cursor];
}

const withLog = (state: UiState, change: Partial<LogOverlay>): UiState =>
  state.overlay.kind === 'log' ? { ...state, overlay: { ...state.overlay, ...change } } : state;
