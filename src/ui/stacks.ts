import type { AnyChart } from '../model/view/cause.ts';
import { clamp, sumBy } from '../util/math.ts';
import { minChartRows, minRowsForReads } from './charts/chart.tsx';
import type { PlacedChart } from './charts/charts.ts';
import { minHeatmapRows } from './charts/heatmap.tsx';
import type { PaneId, UiState } from './state.ts';

/** What the panes below the alerts need. */
export type StackNeeds = {
  readonly members: number;
  /** The main chart comes first. */
  readonly charts: readonly PlacedChart[];
  readonly maintenance: number;
  /** Writers are `urgent` when they explain the current problem. */
  readonly writers: 'none' | 'normal' | 'urgent';
  readonly writerCount: number;
  /** The number of figures in the Cluster block. */
  readonly figures: number;
  /** Without advice or a maintenance, the Cluster block outranks older events. */
  readonly isCalm: boolean;
};

/** A column of panes, separated by blank lines. */
export type Stack = { readonly columns: number; readonly slots: readonly Slot[] };

/** The time axis takes one more row below the last chart. */
type Slot = { readonly pane: PaneId; readonly rows: number; readonly hasAxis: boolean };

/** Asks for a pane to be at least `min` and at most `max` rows high. Later requests can make it higher. */
type RowRequest = readonly [pane: PaneId, min: number, max?: number];

/** Blank columns between stacks. */
export const gutter = 3;

const minTwoStackColumns = 100;
/** From this width on, both stacks have charts. */
const minLargeColumns = 180;
/** The rows that the charts leave to the panes above them. */
const minTextRows = 16;
const minEventRows = 3;
const minWriterRows = 4;
const usualWriterRows = 6;
const writerRowsStep = 3;

/** `requestCharts` gives these charts a fixed priority. */
const usualCharts: readonly AnyChart[] = ['fsync', 'commit', 'load'];

/** Events come last, because they take the remaining rows. */
const textPanes: readonly PaneId[] = ['cluster', 'may', 'writers', 'events'];

/** Returns the minimum width of the stack that holds the events. */
export const getSideColumns = (columns: number): number =>
  columns < minTwoStackColumns ? columns : clamp(Math.floor(columns / 3), 40, 64);

/** Lays out what is below the alerts: the charts next to the other panes if both fit, and otherwise one stack. */
export function layOutStacks(columns: number, rows: number, needs: StackNeeds, state: UiState): readonly Stack[] {
  const shown = needs.charts.filter(({ pane }) => !state.hidden.includes(pane));
  const charts = shown.slice(0, { normal: shown.length, wide: 1, compact: 0 }[state.density]);
  if (columns >= minLargeColumns && rows > minChartRows + needs.members && charts.length > 2)
    return layOutLarge(columns, rows, { ...needs, charts }, state);
  const allocate = (requests: readonly RowRequest[]) => allocateRows(rows, requests, charts, state.hidden);
  const chartRequests = requestCharts(charts, needs.members, rows, state);
  const { main, others, growth } = chartRequests;
  const left = columns < minTwoStackColumns ? [] : allocate([...main, ...others, ...growth]);
  if (left.length === 0) return [{ columns, slots: allocate(requestOneStack(needs, chartRequests, rows, state)) }];
  const side = allocate(requestSide(needs, rows));
  if (side.length === 0) return [{ columns, slots: left }];
  return [
    { columns: columns - getSideColumns(columns) - gutter, slots: left },
    { columns: getSideColumns(columns), slots: side },
  ];
}

/** The stacks have the same width, so that their charts have the same time scale. */
function layOutLarge(columns: number, rows: number, needs: StackNeeds, state: UiState): readonly Stack[] {
  const allocateCharts = (charts: readonly PlacedChart[], maxRows: number) => {
    const { main, others, growth } = requestCharts(charts, needs.members, maxRows, state);
    return allocateRows(maxRows, [...main, ...others, ...growth], charts, state.hidden);
  };
  const lower = allocateCharts(needs.charts.slice(2), Math.min(rows >> 1, rows - minTextRows));
  const textRows = rows - sumBy(lower, (slot) => 1 + slot.rows + Number(slot.hasAxis));
  const upper = allocateRows(textRows, requestSide(needs, rows, 2), [], state.hidden);
  const width = (columns - gutter) >> 1;
  return [
    { columns: width, slots: allocateCharts(needs.charts.slice(0, 2), rows) },
    { columns: width, slots: [...upper, ...lower] },
  ];
}

const requestWriters = ({ writers }: StackNeeds, min: number, max: number): RowRequest[] =>
  writers === 'none' ? [] : [['writers', min, max]];

const requestEssentials = (needs: StackNeeds, eventRows: number): RowRequest[] => [
  ['events', 1, eventRows],
  ...(needs.writers === 'urgent' ? requestWriters(needs, 3, minWriterRows) : []),
];

/** The writers grow in steps, so that the events rarely move when a client starts to write. */
function requestSide(needs: StackNeeds, rows: number, clusterRows = 1 + needs.figures): RowRequest[] {
  const writerRows = Math.ceil((1 + needs.writerCount) / writerRowsStep) * writerRowsStep;
  const cluster: RowRequest[] = needs.figures === 0 ? [] : [['cluster', clusterRows]];
  return [
    ...requestEssentials(needs, minEventRows),
    ['may', needs.maintenance],
    ...(needs.isCalm ? cluster : []),
    ...requestWriters(needs, minWriterRows, usualWriterRows),
    ['events', 1, needs.isCalm ? 6 : 8],
    ...requestWriters(needs, minWriterRows, Math.min(writerRows, Math.floor(rows / 3))),
    ...cluster,
    ['events', 1, rows],
  ];
}

/** The figures of the Cluster block share one or two lines here. */
function requestOneStack(needs: StackNeeds, charts: ChartRequests, rows: number, { density }: UiState): RowRequest[] {
  const cluster: RowRequest[] = needs.isCalm && needs.figures > 0 ? [['cluster', 1, Math.min(2, needs.figures)]] : [];
  return [
    // Two rows of events have no title, which leaves room for the main chart or the Cluster line in a low pane.
    ...requestEssentials(needs, 2),
    ...charts.main,
    ['may', needs.maintenance],
    ...cluster,
    ['events', 1, needs.isCalm ? minEventRows : 4],
    ...(density === 'wide' ? charts.growth : []),
    ...charts.others,
    ...requestWriters(needs, minWriterRows, 6),
    ['events', 1, 6],
    ...charts.growth,
    ['events', 1, rows],
  ];
}

type ChartRequests = ReturnType<typeof requestCharts>;

/** Commit gets strips only with room to spare, or as the main chart, because it usually repeats fsync. */
function requestCharts(charts: readonly PlacedChart[], members: number, rows: number, { density }: UiState) {
  const isSingle = ({ chart }: PlacedChart) => chart === 'load' || chart === 'database';
  const strips = ({ pane }: PlacedChart, height: number): RowRequest => [pane, 1 + height * members];
  const requestUsual = (placed: PlacedChart): RowRequest =>
    isSingle(placed) ? [placed.pane, minChartRows, minChartRows + 1] : strips(placed, 2);
  const isDisk = ({ chart }: PlacedChart) => chart === 'fsync' || chart === 'commit';
  const requestHeatmap = (placed: PlacedChart) => strips(placed, minHeatmapRows.pane);
  const findCharts = (chart: AnyChart) => charts.filter((placed) => placed.chart === chart);
  const requestGrowth = (placed: PlacedChart): RowRequest[] => {
    const heights = density === 'wide' || isDisk(placed) ? [3, 4, 5, 6, 8] : [3, 4];
    if (!isSingle(placed)) return heights.map((height) => strips(placed, height));
    const maxRows = placed.chart === 'load' ? 19 : 9;
    return [[placed.pane, minChartRows, density === 'wide' ? rows : maxRows]];
  };
  return {
    main: charts
      .slice(0, 1)
      .flatMap((placed) => [...(isSingle(placed) ? [] : [strips(placed, 1)]), requestUsual(placed)]),
    others: [
      ...[...findCharts('fsync'), ...findCharts('load')].map(requestUsual),
      ...charts.slice(0, 1).filter(isDisk).map(requestHeatmap),
      ...findCharts('load').map(({ pane }): RowRequest => [pane, minRowsForReads]),
      ...findCharts('fsync').map(requestHeatmap),
      ...charts.filter(({ chart }) => !usualCharts.includes(chart)).map(requestUsual),
      ...findCharts('load').map(({ pane }): RowRequest => [pane, minRowsForReads, minRowsForReads + 3]),
      ...findCharts('commit').map(requestUsual),
    ],
    growth: charts.flatMap(requestGrowth),
  };
}

/** Serves the requests in order, and skips those that do not fit. The charts are in the order of their digits. */
function allocateRows(
  rows: number,
  requests: readonly RowRequest[],
  charts: readonly PlacedChart[],
  hidden: readonly PaneId[],
): Slot[] {
  const heights = new Map<PaneId, number>();
  const isChart = (pane: PaneId) => charts.some((placed) => placed.pane === pane);
  let remaining = rows;
  for (const [pane, min, max = min] of requests) {
    const current = heights.get(pane) ?? 0;
    const needsAxis = isChart(pane) && ![...heights.keys()].some(isChart);
    const overhead = current > 0 ? 0 : Number(heights.size > 0) + Number(needsAxis);
    const height = Math.min(max, current + remaining - overhead);
    if (hidden.includes(pane) || height < min || height <= current) continue;
    remaining -= height - current + overhead;
    heights.set(pane, height);
  }
  const order = [...charts.map(({ pane }) => pane), ...textPanes];
  const panes = order.filter((pane) => heights.has(pane));
  return panes.map((pane) => ({ pane, rows: heights.get(pane) ?? 0, hasAxis: pane === panes.findLast(isChart) }));
}
