import { blankView } from '../../model/view/blank-view.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { chartOf, nextChart } from '../charts/charts.ts';
import { columnsOf } from '../members/columns.ts';
import { type SortColumn, type UiState, writerSorts } from '../state.ts';
import { sortTitles } from '../writers/order.ts';
import type { Reducers } from './action.ts';

/** What is listed, in which order, over which window and in which shape. */
export const tableReducers: Reducers = {
  sort(state, { by }, { sortable, view }) {
    if (state.focus === 'writers') {
      const sort = after(writerSorts, state.writers.sort, by);
      return { ...state, writers: { ...state.writers, sort }, message: told(`sorted by ${sortTitles[sort]}`) };
    }
    const column = after(sortable, state.sort.column, by);
    return { ...state, sort: { ...state.sort, column }, message: told(`sorted by ${sortTitle(column, view)}`) };
  },
  invert(state) {
    const sorted = state.focus === 'writers' ? 'writers' : 'sort';
    return { ...state, [sorted]: { ...state[sorted], inverted: !state[sorted].inverted } };
  },
  toggleColumn: (state, _, { view }) => toggleColumn(state, view),
  window(state, _, { view }) {
    const windowSeconds = after(windows, nearest(view?.windowSeconds ?? state.windowSeconds), 1);
    return { ...state, windowSeconds, message: told(`window ${windowSeconds} s`) };
  },
  chart(state, _, { view = blankView }) {
    const chart = nextChart(view, state.chart);
    const shown = chart === undefined ? 'follows the current problem' : chartOf(view, chart).title;
    return { ...state, chart, message: told(`chart: ${shown}`) };
  },
  autoScale: (state) => ({
    ...state,
    autoScale: !state.autoScale,
    message: told(state.autoScale ? 'scale by thresholds' : 'scale by visible values'),
  }),
  header: (state) => ({ ...state, header: !state.header }),
  density(state) {
    const density = after(['normal', 'wide', 'compact'] as const, state.density, 1);
    return { ...state, density, message: told(`layout: ${density}`) };
  },
};

const windows: readonly number[] = [30, 60, 300, 900];

function sortTitle(column: SortColumn, view: ClusterView | undefined): string {
  if (column === 'given' || column === 'health' || column === 'role') return column === 'given' ? 'name' : column;
  return columnsOf(view).find(({ key }) => key === column)?.title ?? column;
}

function toggleColumn(state: UiState, view: ClusterView | undefined): UiState {
  if (state.overlay.kind !== 'columns') return state;
  const key = columnsOf(view)[state.overlay.cursor]?.key;
  if (key === undefined) return state;
  const { [key]: now, ...others } = state.columns;
  // By width, then off, then on.
  return {
    ...state,
    columns: now === undefined ? { ...others, [key]: false } : now ? others : { ...others, [key]: true },
  };
}

function nearest(seconds: number): number {
  return windows.findLast((one) => one <= seconds) ?? windows[0] ?? seconds;
}

function after<T>(list: readonly T[], current: T, by: number): T {
  const at = list.indexOf(current);
  const next = at < 0 ? list[by > 0 ? 0 : list.length - 1] : list[(at + by + list.length) % list.length];
  return next ?? current;
}

function told(text: string): NonNullable<UiState['message']> {
  return { text, tone: 'ok' };
}
