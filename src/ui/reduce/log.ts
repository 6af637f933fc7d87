import { clockTime } from '../../model/basics/clock.ts';
import { blankView } from '../../model/view/blank-view.ts';
import type { LogOverlay, MetricsOverlay, UiState } from '../state.ts';
import { familyRows } from '../widgets/family-list.ts';
import { chosenHappening, type LogRow, logRows } from '../widgets/happening-list.ts';
import type { Context, Reducers } from './action.ts';

type CursorStep = (index: number, count: number) => number;

export const logReducers: Reducers = {
  log: (state, _, { view }) =>
    state.overlay.kind === 'log' ? { ...state, overlay: { kind: 'none' } } : openLog(state, view),
  toggleEntry(state, _, context) {
    const id = getSelectedRow(state, context)?.happening.id;
    if (id === undefined || state.overlay.kind !== 'log') return state;
    return updateLog(state, toggleRow(state.overlay, id));
  },
  jumpToEntry(state, _, context) {
    const row = getSelectedRow(state, context);
    if (row === undefined) return state;
    const { at } = row.event ?? row.happening;
    if (at < context.oldestAt)
      return { ...state, message: { text: `b: ${clockTime(at)} is no longer in the history`, tone: 'warning' } };
    return { ...state, overlay: { kind: 'none' }, paused: context.numberAt(at) };
  },
  filterLog: (state) => updateLog(state, { prompt: { kind: 'prompt', ask: 'filter', text: '' } }),
};

/** Opens the event log at the entry that is selected in the events pane. */
export const openLog = (state: UiState, view: Context['view']): UiState => ({
  ...state,
  overlay: { kind: 'log', chosen: view && chosenHappening(view, state)?.id },
});

/** The selection is stored by key, so that new entries do not move it. */
export function chooseRow(state: UiState, { view }: Context, step: CursorStep): UiState {
  const { rows, cursor } = logRows(view ?? blankView, state);
  return updateLog(state, { chosen: rows[step(cursor, rows.length)]?.key });
}

function getSelectedRow(state: UiState, { view }: Context): LogRow | undefined {
  const { rows, cursor } = logRows(view ?? blankView, state);
  return rows[cursor];
}

const toggleRow = ({ opened = [] }: LogOverlay | MetricsOverlay, key: string): Omit<LogOverlay, 'kind'> => ({
  chosen: key,
  opened: opened.includes(key) ? opened.filter((other) => other !== key) : [...opened, key],
});

const updateLog = (state: UiState, change: Partial<LogOverlay>): UiState =>
  state.overlay.kind === 'log' ? { ...state, overlay: { ...state.overlay, ...change } } : state;

export const familyReducers: Reducers = {
  toggleFamily(state, _, context) {
    const { rows, cursor } = familyRows(context.metricPages, state);
    const family = rows[cursor]?.family;
    if (family === undefined || state.overlay.kind !== 'metrics') return state;
    const { name, series } = family;
    if (series.length === 0) return { ...state, message: { text: 'it has no labels', tone: 'ok' } };
    return withFamilies(state, toggleRow(state.overlay, name));
  },
  filterFamilies: (state) => withFamilies(state, { prompt: { kind: 'prompt', ask: 'family', text: '' } }),
};

/** The selection is stored by key, so that new families do not move it. */
export function chooseFamily(state: UiState, context: Context, step: CursorStep): UiState {
  const { rows, cursor } = familyRows(context.metricPages, state);
  return withFamilies(state, { chosen: rows[step(cursor, rows.length)]?.key });
}

export const withFamilies = (state: UiState, change: Partial<MetricsOverlay>): UiState =>
  state.overlay.kind === 'metrics' ? { ...state, overlay: { ...state.overlay, ...change } } : state;
