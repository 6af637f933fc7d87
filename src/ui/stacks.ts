import type { Diagnosis } from '../model/summary/diagnosis.ts';
import type { AnyChart } from '../model/view/cause.ts';
import type { PaneId } from '../model/view/view-options.ts';
import { clamp, sumBy } from '../util/math.ts';
import { minChartRows, minRowsForReads } from './charts/chart.tsx';
import type { PlacedChart } from './charts/charts.ts';
import { minHeatmapRows } from './charts/heatmap.tsx';
import type { UiState } from './state.ts';

/** What the panes below the alerts need. */
export type StackNeeds = {
  readonly members: number;
  /** The main chart comes first. */
  readonly charts: readonly PlacedChart[];
  /** Returns the requests of the other panes, from top to bottom. */
  readonly requestRows: (stack: StackShape) => readonly PaneRequest[];
};

/** A column of panes, separated by blank lines. */
export type Stack = { readonly columns: number; readonly slots: readonly Slot[] };

/** The time axis takes one more row below the last chart. */
type Slot = { readonly pane: PaneId; readonly rows: number; readonly hasAxis: boolean };

/** The stack in which a pane asks for rows. */
export type StackShape = {
  /** The panes share the `only` stack with all charts, have the `side` to themselves, or share a `large` one with two. */
  readonly kind: 'only' | 'side' | 'large';
  /** The minimum width. */
  readonly columns: number;
  readonly rows: number;
};

/** Requests are served in this order. Among those with the same priority, the upper pane comes first. */
const rowPriorities = [
  'essential',
  // The pane explains the current problem.
  'urgent',
  'mainChart',
  // The pane says that something should be done.
  'due',
  'overview',
  'recentEvents',
  'wideChart',
  'otherCharts',
  'normal',
  'olderEvents',
  'growth',
  'spare',
  // The pane takes all remaining rows.
  'rest',
] as const;

type RowPriority = (typeof rowPriorities)[number];

/** Asks to be at least `min` and at most `max` rows high, by default `min`. A later request can add rows. */
export type RowRequest = { readonly priority: RowPriority; readonly min: number; readonly max?: number };

type PaneRequest = RowRequest & { readonly pane: PaneId };

/** Without advice or a maintenance, figures about the cluster outrank older events. */
export const isCalm = (diagnosis: Diagnosis): boolean =>
  diagnosis.do.length === 0 && diagnosis.badge.label !== 'MAINTENANCE';

/** Blank columns between stacks. */
export const gutter = 3;

const minTwoStackColumns = 100;
/** From this width on, both stacks have charts. */
const minLargeColumns = 180;
/** The rows that the charts leave to the panes above them. */
const minTextRows = 16;

/** `requestCharts` gives these charts a fixed priority. */
const usualCharts: readonly AnyChart[] = ['fsync', 'commit', 'load'];

/** Returns the minimum width of the stack that holds the events. */
const getSideColumns = (columns: number): number =>
  columns < minTwoStackColumns ? columns : clamp(Math.floor(columns / 3), 40, 64);

/** Lays out what is below the alerts: the charts next to the other panes if both fit, and otherwise one stack. */
export function layOutStacks(columns: number, rows: number, needs: StackNeeds, state: UiState): readonly Stack[] {
  const shown = needs.charts.filter(({ pane }) => !state.hidden.includes(pane));
  const charts = shown.slice(0, { normal: shown.length, wide: 1, compact: 0 }[state.density]);
  if (columns >= minLargeColumns && rows > minChartRows + needs.members && charts.length > 2)
    return layOutLarge(columns, rows, { ...needs, charts }, state);
  const allocate = (requests: readonly PaneRequest[]) => allocateRows(rows, requests, charts, state.hidden);
  const requestPanes = (kind: StackShape['kind']) =>
    needs.requestRows({ kind, columns: getSideColumns(columns), rows });
  const chartRequests = requestCharts(charts, needs.members, rows, state);
  const left = columns < minTwoStackColumns ? [] : allocate(chartRequests);
  if (left.length === 0) return [{ columns, slots: allocate([...chartRequests, ...requestPanes('only')]) }];
  const side = allocate(requestPanes('side'));
  if (side.length === 0) return [{ columns, slots: left }];
  return [
    { columns: columns - getSideColumns(columns) - gutter, slots: left },
    { columns: getSideColumns(columns), slots: side },
  ];
}

/** The stacks have the same width, so that their charts have the same time scale. */
function layOutLarge(columns: number, rows: number, needs: StackNeeds, state: UiState): readonly Stack[] {
  const allocateCharts = (charts: readonly PlacedChart[], maxRows: number) =>
    allocateRows(maxRows, requestCharts(charts, needs.members, maxRows, state), charts, state.hidden);
  const lower = allocateCharts(needs.charts.slice(2), Math.min(rows >> 1, rows - minTextRows));
  const textRows = rows - sumBy(lower, (slot) => 1 + slot.rows + Number(slot.hasAxis));
  const requests = needs.requestRows({ kind: 'large', columns: getSideColumns(columns), rows });
  const upper = allocateRows(textRows, requests, [], state.hidden);
  const width = (columns - gutter) >> 1;
  return [
    { columns: width, slots: allocateCharts(needs.charts.slice(0, 2), rows) },
    { columns: width, slots: [...upper, ...lower] },
  ];
}

type ChartRequest = readonly [pane: PaneId, min: number, max?: number];

/** Commit gets strips only with room to spare, or as the main chart, because it usually repeats fsync. */
function requestCharts(
  charts: readonly PlacedChart[],
  members: number,
  rows: number,
  { density }: UiState,
): PaneRequest[] {
  const isSingle = ({ chart }: PlacedChart) => chart === 'load' || chart === 'database';
  const strips = ({ pane }: PlacedChart, height: number): ChartRequest => [pane, 1 + height * members];
  const requestUsual = (placed: PlacedChart): ChartRequest =>
    isSingle(placed) ? [placed.pane, minChartRows, minChartRows + 1] : strips(placed, 2);
  const isDisk = ({ chart }: PlacedChart) => chart === 'fsync' || chart === 'commit';
  const requestHeatmap = (placed: PlacedChart) => strips(placed, minHeatmapRows.pane);
  const findCharts = (chart: AnyChart) => charts.filter((placed) => placed.chart === chart);
  const requestGrowth = (placed: PlacedChart): ChartRequest[] => {
    const heights = density === 'wide' || isDisk(placed) ? [3, 4, 5, 6, 8] : [3, 4];
    if (!isSingle(placed)) return heights.map((height) => strips(placed, height));
    const maxRows = placed.chart === 'load' ? 19 : 9;
    return [[placed.pane, minChartRows, density === 'wide' ? rows : maxRows]];
  };
  const main = charts
    .slice(0, 1)
    .flatMap((placed) => [...(isSingle(placed) ? [] : [strips(placed, 1)]), requestUsual(placed)]);
  const others = [
    ...[...findCharts('fsync'), ...findCharts('load')].map(requestUsual),
    ...charts.slice(0, 1).filter(isDisk).map(requestHeatmap),
    ...findCharts('load').map(({ pane }): ChartRequest => [pane, minRowsForReads]),
    ...findCharts('fsync').map(requestHeatmap),
    ...charts.filter(({ chart }) => !usualCharts.includes(chart)).map(requestUsual),
    ...findCharts('load').map(({ pane }): ChartRequest => [pane, minRowsForReads, minRowsForReads + 3]),
    ...findCharts('commit').map(requestUsual),
  ];
  const prioritize = (priority: RowPriority, requests: readonly ChartRequest[]) =>
    requests.map(([pane, min, max = min]) => ({ pane, priority, min, max }));
  return [
    ...prioritize('mainChart', main),
    ...prioritize('otherCharts', others),
    ...prioritize(density === 'wide' ? 'wideChart' : 'growth', charts.flatMap(requestGrowth)),
  ];
}

/** Serves the requests by priority, and skips those that do not fit. The charts are in the order of their digits. */
function allocateRows(
  rows: number,
  requests: readonly PaneRequest[],
  charts: readonly PlacedChart[],
  hidden: readonly PaneId[],
): Slot[] {
  const heights = new Map<PaneId, number>();
  const isChart = (pane: PaneId) => charts.some((placed) => placed.pane === pane);
  let remaining = rows;
  const rank = ({ priority }: PaneRequest) => rowPriorities.indexOf(priority);
  for (const { pane, min, max = min } of requests.toSorted((a, b) => rank(a) - rank(b))) {
    const current = heights.get(pane) ?? 0;
    const needsAxis = isChart(pane) && ![...heights.keys()].some(isChart);
    const overhead = current > 0 ? 0 : Number(heights.size > 0) + Number(needsAxis);
    const height = Math.min(max, current + remaining - overhead);
    if (hidden.includes(pane) || height < min || height <= current) continue;
    remaining -= height - current + overhead;
    heights.set(pane, height);
  }
  const order = new Set([...charts, ...requests].map(({ pane }) => pane));
  const panes = [...order].filter((pane) => heights.has(pane));
  return panes.map((pane) => ({ pane, rows: heights.get(pane) ?? 0, hasAxis: pane === panes.findLast(isChart) }));
}
