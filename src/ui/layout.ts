import type { AnyChart } from '../model/view/cause.ts';
import { clamp } from '../util/math.ts';
import { minRowsForReads } from './charts/chart.tsx';
import type { PlacedChart } from './charts/charts.ts';
import type { PaneId, UiState } from './state.ts';

/** The rows of each part of the screen, from the top. The footer takes the last row. */
export type Layout = {
  /** The header includes the blank line below it. */
  readonly header: number;
  /** The member table, including its header row. */
  readonly table: number;
  /** The blank line below the table. */
  readonly tableGap: number;
  readonly alerts: number;
  /** The blank line below the alerts. */
  readonly alertsGap: number;
  readonly overlay: number;
  readonly stacks: readonly Stack[];
};

/** The rows that each pane needs for its content. */
export type LayoutNeeds = {
  readonly members: number;
  /** Whether the header has the GO, WAIT or STOP line of a maintenance. */
  readonly hasProceedLine: boolean;
  /** `min` holds the first step, `compact` all advice, and `full` also one line per breach. */
  readonly alerts: { readonly min: number; readonly compact: number; readonly full: number };
  /** The main chart comes first. */
  readonly charts: readonly PlacedChart[];
  readonly maintenance: number;
  /** Writers are `urgent` when they explain the current problem. */
  readonly writers: 'none' | 'normal' | 'urgent';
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
const minLineRows = 5;
const minEventRows = 3;
const minWriterRows = 4;

/** These charts keep their order, whichever is the main one. Any other main chart goes above them. */
const fixedOrder: readonly AnyChart[] = ['fsync', 'commit', 'load'];

const textPanes: readonly PaneId[] = ['events', 'may', 'writers'];

/** Below this size, the table, the leader-change counter and the alerts do not all fit. */
const minSize = { columns: 56, rows: 9 };

/** From this size on, a terminal has a footer and can show overlays, even if it has no room for the table. */
export const hasFooter = (columns: number, rows: number): boolean => columns >= 40 && rows >= 6;

const minDiagnosticRows = 4;

/**
 * Allocates rows to the header, the table and the first advice step, then to the other advice, the events and the
 * charts. The table starts on the same line in every state. Returns undefined if only a status line fits.
 */
export function computeLayout(columns: number, rows: number, needs: LayoutNeeds, state: UiState): Layout | undefined {
  const { overlay } = state;
  const hasOverlay = overlay.kind !== 'none' && overlay.kind !== 'prompt';
  const isSmall = columns < minSize.columns || rows < minSize.rows;
  if (isSmall && !(hasFooter(columns, rows) && (hasOverlay || state.zoomed))) return undefined;
  const header = isSmall ? 1 : (state.hasFullHeader ? 2 : 1) + Number(needs.hasProceedLine) + Number(rows >= 12);
  const body = rows - header - 1;
  const empty: Layout = { header, table: 0, tableGap: 0, alerts: 0, alertsGap: 0, overlay: 0, stacks: [] };

  if (overlay.kind === 'diagnostic' && overlay.question === undefined && !isSmall) {
    const table = fitTable(needs, body - minDiagnosticRows);
    const tableGap = Number(body - table > 2 * minDiagnosticRows);
    return { ...empty, table, tableGap, overlay: body - table - tableGap };
  }
  if (hasOverlay) return { ...empty, overlay: body };
  if (state.zoomed && state.focus === 'members') return { ...empty, table: body };
  if (state.zoomed && state.focus === 'advice') return { ...empty, alerts: body };
  if (state.zoomed) return { ...empty, stacks: [layOutZoomed(columns, body, needs, state.focus)] };
  return { ...empty, ...layOutPanes(columns, rows, body, needs, state) };
}

const fitTable = ({ members }: LayoutNeeds, maxRows: number): number => 1 + clamp(members, 1, maxRows - 1);

function layOutPanes(columns: number, rows: number, body: number, needs: LayoutNeeds, state: UiState) {
  const isHidden = (pane: PaneId) => state.hidden.includes(pane);
  const requested = isHidden('advice') ? { min: 0, compact: 0, full: 0 } : needs.alerts;
  const table = isHidden('members') ? 1 : fitTable(needs, body - requested.min);
  const tableGap = Number(body - table > clamp(requested.compact, 1, 4));
  const available = body - table - tableGap;
  const alerts = Math.min(available, rows >= 30 ? requested.full : requested.compact);
  const alertsGap = Number(alerts > 0 && available - alerts > (alerts > 1 ? 1 : 4));
  // A tall screen has a blank line above the footer.
  const rest = available - alerts - alertsGap - Number(rows >= 30);
  return { table, tableGap, alerts, alertsGap, stacks: layOutStacks(columns, rest, needs, state) };
}

/** In Tab order. */
export function listVisiblePanes(layout: Layout | undefined, { hidden, zoomed }: UiState): readonly PaneId[] {
  if (layout === undefined) return ['members'];
  return [
    ...(layout.table > 0 && (zoomed || !hidden.includes('members')) ? (['members'] as const) : []),
    ...(layout.alerts > 0 ? (['advice'] as const) : []),
    ...layout.stacks.flatMap(({ slots }) => slots.map(({ pane }) => pane)),
  ];
}

/** Returns the width of the stack that holds the events. */
export const getSideColumns = (columns: number): number =>
  columns < minTwoStackColumns ? columns : Math.max(40, Math.floor(columns / 3));

function layOutZoomed(columns: number, rows: number, { charts }: LayoutNeeds, pane: PaneId): Stack {
  const hasAxis = charts.some((placed) => placed.pane === pane);
  return { columns, slots: [{ pane, rows: rows - Number(hasAxis), hasAxis }] };
}

/** Lays out what is below the alerts: one stack on a narrow screen, and the charts next to the rest on a wide one. */
function layOutStacks(columns: number, rows: number, needs: LayoutNeeds, state: UiState): readonly Stack[] {
  const shown = needs.charts.filter(({ pane }) => !state.hidden.includes(pane));
  const charts = shown.slice(0, { normal: shown.length, wide: 1, compact: 0 }[state.density]);
  const allocate = (requests: readonly RowRequest[]) => allocateRows(rows, requests, charts, state.hidden);
  const { main, others, growth } = requestCharts(charts, needs.members, rows, state);
  const writers = (min: number, max: number): RowRequest[] => (needs.writers === 'none' ? [] : [['writers', min, max]]);
  const first: RowRequest[] = [
    ['events', 1, minEventRows],
    ...(needs.writers === 'urgent' ? writers(3, minWriterRows) : []),
  ];
  const maintenance: RowRequest = ['may', needs.maintenance];
  const last: RowRequest = ['events', 1, rows];
  if (columns < minTwoStackColumns) {
    const moreEvents: RowRequest = ['events', 1, 4];
    const wide = state.density === 'wide' ? growth : [];
    const requests = [...first, ...main, maintenance, moreEvents, ...wide, ...others, ...writers(minWriterRows, 6)];
    return [{ columns, slots: allocate([...requests, ['events', 1, 6], ...growth, last]) }];
  }
  // The writers have a fixed place, so that nothing moves when a client starts to write.
  const side = allocate([...first, maintenance, ...writers(minWriterRows, Math.floor(rows / 2)), last]);
  const left = allocate([...main, ...others, ...growth]);
  if (left.length === 0 || side.length === 0) return [{ columns, slots: [...left, ...side] }];
  return [
    { columns: columns - getSideColumns(columns) - gutter, slots: left },
    { columns: getSideColumns(columns), slots: side },
  ];
}

function requestCharts(charts: readonly PlacedChart[], members: number, rows: number, { density }: UiState) {
  const isLine = ({ chart }: PlacedChart) => chart === 'load' || chart === 'database';
  const strips = ({ pane }: PlacedChart, height: number): RowRequest => [pane, 1 + height * members];
  const requestMin = (placed: PlacedChart): RowRequest[] =>
    isLine(placed) ? [[placed.pane, minLineRows]] : [strips(placed, 1), strips(placed, 2)];
  const findCharts = (chart: AnyChart) => charts.filter((placed) => placed.chart === chart);
  const commit = findCharts('commit').map((placed) => strips(placed, 2));
  const reads = findCharts('load').map(({ pane }): RowRequest => [pane, minRowsForReads]);
  const rest = charts.filter(({ chart }) => !fixedOrder.includes(chart));
  const requestGrowth = (placed: PlacedChart): RowRequest[] => {
    if (!isLine(placed))
      return density === 'wide' ? [4, 6, 8].map((height) => strips(placed, height)) : [strips(placed, 4)];
    return [[placed.pane, minLineRows, density === 'wide' ? rows : placed.chart === 'load' ? 17 : 9]];
  };
  return {
    main: charts.slice(0, 1).flatMap(requestMin),
    others: [
      ...[...findCharts('fsync'), ...findCharts('load')].flatMap(requestMin),
      ...(members > 3 ? [...reads, ...commit] : [...commit, ...reads]),
      ...rest.map((placed) => (isLine(placed) ? ([placed.pane, minLineRows] as const) : strips(placed, 2))),
    ],
    growth: charts.flatMap(requestGrowth),
  };
}

/** Serves the requests in order, and skips those that do not fit. */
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
  const rank = (placed: PlacedChart) => {
    const index = fixedOrder.indexOf(placed.chart);
    return index < 0 && placed !== charts[0] ? fixedOrder.length : index;
  };
  const order = [...charts.toSorted((a, b) => rank(a) - rank(b)).map(({ pane }) => pane), ...textPanes];
  const panes = order.filter((pane) => heights.has(pane));
  return panes.map((pane) => ({ pane, rows: heights.get(pane) ?? 0, hasAxis: pane === panes.findLast(isChart) }));
}
