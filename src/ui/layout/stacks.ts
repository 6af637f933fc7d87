import type { AnyChart } from '../../model/view/cause.ts';
import { rowsForReads } from '../charts/chart.tsx';
import type { PlacedChart } from '../charts/charts.ts';
import type { PaneId, UiState } from '../state.ts';

/** What the panes have to show, in rows. */
export type Needs = {
  readonly members: number;
  /** Whether the header has the GO, WAIT or STOP line of a maintenance. */
  readonly goOn: boolean;
  /** `min` holds the first step, `compact` all advice, and `full` also one line per breach. */
  readonly alerts: { readonly min: number; readonly compact: number; readonly full: number };
  /** The main chart comes first. */
  readonly charts: readonly PlacedChart[];
  readonly maintenance: number;
  /** Writers are `urgent` when they explain the current problem. */
  readonly writers: 'none' | 'normal' | 'urgent';
};

/** Panes below each other, with a blank line between them. */
export type Stack = { readonly columns: number; readonly slots: readonly Slot[] };

/** The time axis takes one more row below the last chart. */
type Slot = { readonly pane: PaneId; readonly rows: number; readonly hasAxis: boolean };

/** Blank columns between stacks. */
export const gutter = 3;

const minColumnsForTwo = 100;
const minLineRows = 5;
const minEventRows = 3;
const minWriterRows = 4;

/** Returns the width of the stack that holds the events. */
export const sideColumns = (columns: number): number =>
  columns < minColumnsForTwo ? columns : Math.max(40, Math.floor(columns / 3));

export function stackAlone(columns: number, rows: number, { charts }: Needs, pane: PaneId): Stack {
  const hasAxis = charts.some((placed) => placed.pane === pane);
  return { columns, slots: [{ pane, rows: rows - Number(hasAxis), hasAxis }] };
}

/** Lays out what is below the alerts: one stack on a narrow screen, and the charts next to the rest on a wide one. */
export function stacksOf(columns: number, rows: number, needs: Needs, state: UiState): readonly Stack[] {
  const shown = needs.charts.filter(({ pane }) => !state.hidden.includes(pane));
  const charts = shown.slice(0, { normal: shown.length, wide: 1, compact: 0 }[state.density]);
  const allocate = (requests: readonly Request[]) => allocateRows(rows, requests, charts, state.hidden);
  const { main, others, growth } = requestCharts(charts, needs.members, rows, state);
  const writers = (min: number, max: number): Request[] => (needs.writers === 'none' ? [] : [['writers', min, max]]);
  const first: Request[] = [
    ['events', 1, minEventRows],
    ...(needs.writers === 'urgent' ? writers(3, minWriterRows) : []),
  ];
  const maintenance: Request = ['may', needs.maintenance];
  const last: Request = ['events', 1, rows];
  if (columns < minColumnsForTwo) {
    const moreEvents: Request = ['events', 1, 4];
    const wide = state.density === 'wide' ? growth : [];
    const requests = [...first, ...main, maintenance, moreEvents, ...wide, ...others, ...writers(minWriterRows, 6)];
    return [{ columns, slots: allocate([...requests, ['events', 1, 6], ...growth, last]) }];
  }
  // The writers have a fixed place, so that nothing moves when a client starts to write.
  const side = allocate([...first, maintenance, ...writers(minWriterRows, Math.floor(rows / 2)), last]);
  const left = allocate([...main, ...others, ...growth]);
  if (left.length === 0 || side.length === 0) return [{ columns, slots: [...left, ...side] }];
  return [
    { columns: columns - sideColumns(columns) - gutter, slots: left },
    { columns: sideColumns(columns), slots: side },
  ];
}

/** Asks for a pane to be at least `min` and at most `max` rows high. Later requests can make it higher. */
type Request = readonly [pane: PaneId, min: number, max?: number];

function requestCharts(charts: readonly PlacedChart[], members: number, rows: number, { density }: UiState) {
  const isLine = ({ chart }: PlacedChart) => chart === 'load' || chart === 'database';
  const strips = ({ pane }: PlacedChart, height: number): Request => [pane, 1 + height * members];
  const open = (one: PlacedChart): Request[] =>
    isLine(one) ? [[one.pane, minLineRows]] : [strips(one, 1), strips(one, 2)];
  const named = (chart: AnyChart) => charts.filter((one) => one.chart === chart);
  const commit = named('commit').map((one) => strips(one, 2));
  const reads = named('load').map(({ pane }): Request => [pane, rowsForReads]);
  const rest = charts.filter(({ chart }) => !fixedOrder.includes(chart));
  const grow = (one: PlacedChart): Request[] => {
    if (!isLine(one)) return density === 'wide' ? [4, 6, 8].map((height) => strips(one, height)) : [strips(one, 4)];
    return [[one.pane, minLineRows, density === 'wide' ? rows : one.chart === 'load' ? 17 : 9]];
  };
  return {
    main: charts.slice(0, 1).flatMap(open),
    others: [
      ...[...named('fsync'), ...named('load')].flatMap(open),
      ...(members > 3 ? [...reads, ...commit] : [...commit, ...reads]),
      ...rest.map((one) => (isLine(one) ? ([one.pane, minLineRows] as const) : strips(one, 2))),
    ],
    growth: charts.flatMap(grow),
  };
}

/** These charts keep their order, whichever is the main one. Any other main chart goes above them. */
const fixedOrder: readonly AnyChart[] = ['fsync', 'commit', 'load'];

/** Serves the requests in order, and skips those that do not fit. */
function allocateRows(
  rows: number,
  requests: readonly Request[],
  charts: readonly PlacedChart[],
  hidden: readonly PaneId[],
): Slot[] {
  const heights = new Map<PaneId, number>();
  const isChart = (pane: PaneId) => charts.some((one) => one.pane === pane);
  let left = rows;
  for (const [pane, min, max = min] of requests) {
    const current = heights.get(pane) ?? 0;
    const needsAxis = isChart(pane) && ![...heights.keys()].some(isChart);
    const overhead = current > 0 ? 0 : Number(heights.size > 0) + Number(needsAxis);
    const height = Math.min(max, current + left - overhead);
    if (hidden.includes(pane) || height < min || height <= current) continue;
    left -= height - current + overhead;
    heights.set(pane, height);
  }
  const rank = (one: PlacedChart) => {
    const index = fixedOrder.indexOf(one.chart);
    return index < 0 && one !== charts[0] ? fixedOrder.length : index;
  };
  const order = [...charts.toSorted((a, b) => rank(a) - rank(b)).map(({ pane }) => pane), ...lists];
  const panes = order.filter((pane) => heights.has(pane));
  return panes.map((pane) => ({ pane, rows: heights.get(pane) ?? 0, hasAxis: pane === panes.findLast(isChart) }));
}

const lists: readonly PaneId[] = ['events', 'may', 'writers'];
