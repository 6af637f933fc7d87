import type { PaneId, UiState } from '../state.ts';

/** How many lines the parts would take that are as long as there is to say. */
export type Needs = {
  readonly members: number;
  /** Whether the header has the line that says whether to go on with a maintenance. */
  readonly goOn?: boolean | undefined;
  readonly advice: number;
  /** Those of the advice that go before a chart. */
  readonly firstAdvice: number;
  readonly may: number;
  /** Who writes; `first` while that is the trouble. */
  readonly writers: { readonly rows: number; readonly first: boolean };
};

/** Panes below each other, a blank line between them, in a part of the screen's width. */
export type Stack = { readonly columns: number; readonly slots: readonly Slot[] };
export type Slot = { readonly pane: PaneId; readonly rows: number };

/** Blank cells between stacks. */
export const gutter = 3;

/** A title and the least that still is a chart. */
export const leastChart = 5;
const leaders = 3;
/** A title and the three heaviest. */
const leastWriters = 4;
const side = 40;

/** The columns of the stack that tells what happened and what one may do. */
export function sideColumns(columns: number): number {
  if (columns < 100) return columns;
  return columns < 160 ? side : Math.floor((columns - 2 * gutter) / 3);
}

/** What stands under the member table: one stack on a narrow screen, charts beside the rest on a wide one. */
export function stacksOf(columns: number, rows: number, needs: Needs, state: UiState): readonly Stack[] {
  if (rows <= 0) return [];
  const shown = (pane: PaneId) => !state.hidden.includes(pane);
  if (columns < 100) return [{ columns, slots: narrow(rows, needs, state) }];
  const right = sideSlots(rows, needs, shown);
  const charts = state.density === 'compact' || rows < leastChart ? [] : chartColumns(columns, rows, state, shown);
  if (charts.length === 0) return right.length === 0 ? [] : [{ columns, slots: right }];
  const taken = right.length === 0 ? 0 : sideColumns(columns) + gutter;
  const room = columns - taken - gutter * (charts.length - 1);
  const stacks = charts.map((slots, index) => ({
    columns: Math.floor(room / charts.length) + (index < room % charts.length ? 1 : 0),
    slots,
  }));
  return right.length === 0 ? stacks : [...stacks, { columns: sideColumns(columns), slots: right }];
}

/** The big chart above, the next ones below and beside it. */
function chartColumns(
  columns: number,
  rows: number,
  { density }: UiState,
  shown: (pane: PaneId) => boolean,
): readonly (readonly Slot[])[] {
  const places: readonly (readonly PaneId[])[] =
    columns < 160
      ? [['chart', 'chart-2']]
      : [
          ['chart', 'chart-3'],
          ['chart-2', 'chart-4'],
        ];
  return places.flatMap((panes) => {
    const [first, second] = panes.filter(shown);
    if (first === undefined) return [];
    const upper = Math.ceil((rows - 1) * 0.58);
    const lower = rows - 1 - upper;
    if (second === undefined || density === 'wide' || lower < leastChart) return [[{ pane: first, rows }]];
    return [
      [
        { pane: first, rows: upper },
        { pane: second, rows: lower },
      ],
    ];
  });
}

function sideSlots(rows: number, { may, writers }: Needs, shown: (pane: PaneId) => boolean): Slot[] {
  let left = rows;
  const take = (pane: PaneId, wanted: number, leave: number, least = wanted): Slot[] => {
    const height = Math.min(wanted, left - leave - 1);
    if (wanted === 0 || !shown(pane) || height < least) return [];
    left -= height + 1;
    return [{ pane, rows: height }];
  };
  const events = shown('events') ? 4 : 0;
  const least = Math.min(leastWriters, writers.rows);
  const first = writers.first ? take('writers', writers.rows, events, least) : [];
  // Who leads is in the table already: its history goes first where there is little room.
  const allowed = take('may', may, events);
  const who = writers.first ? [] : take('writers', writers.rows, events, least);
  const last = take('leaders', leaders, events);
  const below = [...who, ...allowed, ...last];
  if (events > 0) return [...first, { pane: 'events', rows: left }, ...below];
  const slots = [...first, ...below];
  return slots.map((slot, index) => (index === slots.length - 1 ? { ...slot, rows: slot.rows + left + 1 } : slot));
}

/** Below each other: a chart, what one may do, what happened. What happened has its two lines before all else. */
function narrow(rows: number, { may, writers }: Needs, state: UiState): Slot[] {
  const given = new Map<PaneId, number>();
  let left = rows;
  const take = (pane: PaneId, least: number, most = least) => {
    if (state.hidden.includes(pane)) return;
    const has = given.get(pane);
    // Nobody begins with what is left over.
    if (has === undefined && least === 0) return;
    const gap = has === undefined && given.size > 0 ? 1 : 0;
    const height = Math.min(most, (has ?? 0) + left - gap);
    if (height < least || height <= (has ?? 0)) return;
    left -= height - (has ?? 0) + gap;
    given.set(pane, height);
  };
  const charts = state.density !== 'compact';
  take('events', 1, 2);
  if (writers.first) take('writers', Math.min(3, writers.rows));
  if (charts) take('chart', leastChart);
  if (writers.first) take('writers', 0, writers.rows);
  if (may > 0) take('may', may);
  if (charts) take('chart', 0, state.density === 'wide' ? rows : 9);
  take('events', 0, 5);
  if (charts && state.density === 'normal') take('chart-2', leastChart + 1, 9);
  if (writers.rows > 0) take('writers', writers.rows);
  take('leaders', leaders);
  if (charts) take('chart', 0, 14);
  take(given.has('events') ? 'events' : 'chart', 0, rows);
  const order: readonly PaneId[] = ['writers', 'chart', 'chart-2', 'leaders', 'may', 'events'];
  return order.flatMap((pane) => {
    const height = given.get(pane);
    return height === undefined ? [] : [{ pane, rows: height }];
  });
}
