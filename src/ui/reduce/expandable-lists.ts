import { blankView } from '../../model/view/view.ts';
import { formatClock } from '../../util/time.ts';
import { type LogOverlay, type MetricsOverlay, type UiState, withMessage } from '../state.ts';
import { listFamilyRows } from '../widgets/family-list.ts';
import { findSelectedEntry, type LogRow, listLogRows } from '../widgets/timeline-list.ts';
import type { ReducerContext, Reducers } from './action.ts';
import { jumpTo } from './jump.ts';

type CursorStep = (index: number, count: number) => number;

export const logReducers: Reducers = {
  log: (state, _, { view }) =>
    state.overlay.kind === 'log' ? { ...state, overlay: { kind: 'none' } } : openEventLog(state, view),
  toggleEntry(state, _, context) {
    const id = getSelectedRow(state, context)?.entry.id;
    if (id === undefined || state.overlay.kind !== 'log') return state;
    return updateLog(state, toggleRow(state.overlay, id));
  },
  jumpToEntry(state, _, context) {
    const row = getSelectedRow(state, context);
    if (row === undefined) return state;
    const { at } = row.event ?? row.entry;
    return jumpTo(state, { text: formatClock(at), at }, context);
  },
  filterLog: (state) => updateLog(state, { prompt: { kind: 'prompt', purpose: 'filter', text: '' } }),
};

/** Opens the event log at the entry that is selected in the events pane. */
export const openEventLog = (state: UiState, view: ReducerContext['view']): UiState => ({
  ...state,
  overlay: { kind: 'log', selectedKey: view && findSelectedEntry(view, state)?.id },
});

/** The selection is stored by key, so that new entries do not move it. */
export function moveLogCursor(state: UiState, { view }: ReducerContext, step: CursorStep): UiState {
  const { rows, cursor } = listLogRows(view ?? blankView, state);
  return updateLog(state, { selectedKey: rows[step(cursor, rows.length)]?.key });
}

function getSelectedRow(state: UiState, { view }: ReducerContext): LogRow | undefined {
  const { rows, cursor } = listLogRows(view ?? blankView, state);
  return rows[cursor];
}

const toggleRow = ({ expanded = [] }: LogOverlay | MetricsOverlay, key: string): Omit<LogOverlay, 'kind'> => ({
  selectedKey: key,
  expanded: expanded.includes(key) ? expanded.filter((other) => other !== key) : [...expanded, key],
});

const updateLog = (state: UiState, change: Partial<LogOverlay>): UiState =>
  state.overlay.kind === 'log' ? { ...state, overlay: { ...state.overlay, ...change } } : state;

export const familyReducers: Reducers = {
  toggleFamily(state, _, context) {
    const { rows, cursor } = listFamilyRows(context.metricPages, state);
    const family = rows[cursor]?.family;
    if (family === undefined || state.overlay.kind !== 'metrics') return state;
    const { name, series } = family;
    if (series.length === 0) return withMessage(state, 'it has no labels');
    return updateBrowser(state, toggleRow(state.overlay, name));
  },
  filterFamilies: (state) => updateBrowser(state, { prompt: { kind: 'prompt', purpose: 'family', text: '' } }),
};

/** The selection is stored by key, so that new families do not move it. */
export function moveFamilyCursor(state: UiState, context: ReducerContext, step: CursorStep): UiState {
  const { rows, cursor } = listFamilyRows(context.metricPages, state);
  return updateBrowser(state, { selectedKey: rows[step(cursor, rows.length)]?.key });
}

export const updateBrowser = (state: UiState, change: Partial<MetricsOverlay>): UiState =>
  state.overlay.kind === 'metrics' ? { ...state, overlay: { ...state.overlay, ...change } } : state;
