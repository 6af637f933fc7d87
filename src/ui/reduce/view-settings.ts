import { blankView, type ClusterView } from '../../model/view/view.ts';
import { getChart, pickNextChart } from '../charts/charts.ts';
import { listAllColumns, listSortColumns } from '../members/columns.ts';
import { type SortColumn, withMessage } from '../state.ts';
import type { Reducers } from './action.ts';

export const viewReducers: Reducers = {
  sort(state, { by }, { view, columns, display }) {
    const sortColumns: readonly SortColumn[] = view ? listSortColumns(view, columns, state.columns, display) : ['name'];
    const column = cycle(sortColumns, state.sort.column, by);
    return withMessage({ ...state, sort: { ...state.sort, column } }, `sorted by ${getSortTitle(column, view)}`);
  },
  invert: (state) => ({ ...state, sort: { ...state.sort, inverted: !state.sort.inverted } }),
  window(state, _, { view }) {
    const windowSeconds = cycle(windowSizes, floorToWindow(view?.windowSeconds ?? state.windowSeconds), 1);
    return withMessage({ ...state, windowSeconds }, `window ${windowSeconds} s`);
  },
  chart(state, _, { view = blankView }) {
    const chart = pickNextChart(view, state.chart);
    const shown = chart === undefined ? 'follows the current problem' : getChart(view, chart).title;
    return withMessage({ ...state, chart }, `chart: ${shown}`);
  },
  autoScale: ({ autoScale, ...state }) =>
    withMessage({ ...state, autoScale: !autoScale }, autoScale ? 'scale by thresholds' : 'scale by visible values'),
  header: (state) => ({ ...state, hasFullHeader: !state.hasFullHeader }),
  density(state) {
    const density = cycle(['normal', 'wide', 'compact'] as const, state.density, 1);
    return withMessage({ ...state, density }, `layout: ${density}`);
  },
};

const windowSizes: readonly number[] = [30, 60, 300, 900];

function getSortTitle(column: SortColumn, view: ClusterView | undefined): string {
  if (column === 'name' || column === 'health' || column === 'role') return column;
  return listAllColumns(view).find(({ key }) => key === column)?.title ?? column;
}

function floorToWindow(seconds: number): number {
  return windowSizes.findLast((size) => size <= seconds) ?? windowSizes[0] ?? seconds;
}

/** Returns the item `by` places after the current one, and wraps around. */
export function cycle<T>(list: readonly T[], current: T, by: number): T {
  const index = list.indexOf(current);
  const next = index < 0 ? list[by > 0 ? 0 : list.length - 1] : list[(index + by + list.length) % list.length];
  return next ?? current;
}
