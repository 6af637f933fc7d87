import type { MetricsOverlay, UiState } from '../state.ts';
import { familyRows } from '../widgets/family-list.ts';
import type { Context, Reducers } from './action.ts';

/** What keys do on the page of all metrics. */
export const familyReducers: Reducers = {
  toggleFamily(state, _, context) {
    const { rows, cursor } = familyRows(context.metricPages, state);
    const family = rows[cursor]?.family;
    if (family === undefined || state.overlay.kind !== 'metrics') return state;
    const { name, series } = family;
    if (series.length === 0) return { ...state, message: { text: 'it has no labels', tone: 'ok' } };
    const { opened = [] } = state.overlay;
    return withFamilies(state, {
      chosen: name,
      opened: opened.includes(name) ? opened.filter((one) => one !== name) : [...opened, name],
    });
  },
  filterFamilies: (state) => withFamilies(state, { prompt: { kind: 'prompt', ask: 'family', text: '' } }),
};

/** Chooses another row. It is kept by its key: a family that appears meanwhile does not move the choice. */
export function chooseFamily(state: UiState, context: Context, step: (at: number, count: number) => number): UiState {
  const { rows, cursor } = familyRows(context.metricPages, state);
  return withFamilies(state, { chosen: rows[step(cursor, rows.length)]?.key });
}

export const withFamilies = (state: UiState, change: Partial<MetricsOverlay>): UiState =>
  state.overlay.kind === 'metrics' ? { ...state, overlay: { ...state.overlay, ...change } } : state;
