import { describe, expect, test } from 'vitest';
import type { AnyChart } from '../../src/model/view/cause.ts';
import { computeLayout, type Layout, type LayoutNeeds, listVisiblePanes } from '../../src/ui/layout.ts';
import { panes } from '../../src/ui/pane.ts';
import { gutter } from '../../src/ui/stacks.ts';
import { initialState, type UiState } from '../../src/ui/state.ts';

const sum = (numbers: readonly number[]) => numbers.reduce((all, one) => all + one, 0);
const chartPanes = ['chart', 'chart-2', 'chart-3', 'chart-4'] as const;
const place = (...charts: readonly AnyChart[]) =>
  chartPanes.map((pane, index) => ({ pane, chart: charts[index] ?? 'cpu' }));

const healthy: LayoutNeeds = {
  members: 3,
  hasProceedLine: false,
  alerts: { min: 1, compact: 1, full: 1 },
  charts: place('load', 'fsync', 'database', 'commit'),
  maintenance: 0,
  writers: 'normal',
  writerCount: 4,
  figures: 7,
  isCalm: true,
};
const slowDisk: LayoutNeeds = {
  ...healthy,
  isCalm: false,
  alerts: { min: 2, compact: 5, full: 7 },
  charts: place('fsync', 'load', 'database', 'commit'),
};

function listProblems(layout: Layout, columns: number, rows: number): string[] {
  const { header, table, tableGap, alerts, alertsGap, overlay, stacks } = layout;
  const above = [header, table, tableGap, alerts, alertsGap, overlay];
  const heights = stacks.map(({ slots }) => sum(slots.map((slot) => slot.rows + Number(slot.hasAxis) + 1)) - 1);
  const height = sum(above) + Math.max(0, ...heights) + 1;
  const width = sum(stacks.map((stack) => stack.columns)) + gutter * (stacks.length - 1);
  return [
    ...(height > rows ? [`${height} rows`] : []),
    // Two stacks of the same width can leave one column.
    ...(stacks.length > 0 && width !== columns && width + Number(stacks[0]?.columns === stacks[1]?.columns) !== columns
      ? [`${width} columns`]
      : []),
    ...(above.some((part) => part < 0) || stacks.some(({ slots }) => slots.some((slot) => slot.rows < 1))
      ? ['negative']
      : []),
  ];
}

const all = panes.map(({ id }) => id);
const states: Readonly<Record<string, Partial<UiState>>> = {
  default: {},
  compact: { density: 'compact' },
  wide: { density: 'wide' },
  'one-line header': { hasFullHeader: false },
  'no charts': { hidden: chartPanes },
  'no events': { hidden: ['events'] },
  'all hidden': { hidden: all },
  'zoomed chart': { zoomed: true, focus: 'chart' },
  'zoomed table': { zoomed: true },
  help: { overlay: { kind: 'help' } },
  diagnostic: { overlay: { kind: 'diagnostic', id: 'disk', events: [], running: true } },
};

test.each(Object.entries(states))('%s: the panes fit every size', (_, state) => {
  const wrong: string[] = [];
  for (const columns of [56, 60, 80, 99, 100, 121, 160, 250])
    for (let rows = 9; rows <= 70; rows++)
      for (const members of [0, 1, 3, 5, 7])
        for (const base of [healthy, slowDisk, { ...slowDisk, hasProceedLine: true, writers: 'urgent' as const }]) {
          const layout = computeLayout(
            columns,
            rows,
            { ...base, members, maintenance: rows % 4 },
            { ...initialState, ...state },
          );
          const problems = layout ? listProblems(layout, columns, rows) : ['no layout'];
          wrong.push(...problems.map((problem) => `${columns}x${rows}, ${members} members: ${problem}`));
        }
  expect(wrong).toEqual([]);
});

/** Lists the panes below the alerts. `|` separates the stacks. */
function sketch(columns: number, rows: number, needs: LayoutNeeds, state: Partial<UiState> = {}): string | undefined {
  const name = (pane: string) => needs.charts.find((one) => one.pane === pane)?.chart ?? pane;
  return computeLayout(columns, rows, needs, { ...initialState, ...state })
    ?.stacks.map(({ slots }) => slots.map(({ pane }) => name(pane)).join(' '))
    .join(' | ');
}

describe('space', () => {
  test.each([
    [120, 40, healthy, 'load fsync | cluster writers events'],
    [200, 50, healthy, 'load fsync | cluster writers events database commit'],
    [120, 40, { ...healthy, members: 5 }, 'load fsync | cluster writers events'],
    [
      120,
      40,
      { ...slowDisk, charts: place('commit', 'load', 'fsync', 'database') },
      'commit load fsync | writers events',
    ],
    [
      120,
      40,
      { ...slowDisk, charts: place('behind', 'load', 'fsync', 'database') },
      'behind load fsync | writers events',
    ],
    [80, 24, healthy, 'load cluster events'],
    [80, 24, slowDisk, 'fsync events'],
    [80, 24, { ...slowDisk, writers: 'urgent' }, 'writers events'],
    [100, 15, healthy, 'cluster events'],
    [80, 12, slowDisk, ''],
    [55, 40, healthy, undefined],
    [200, 8, healthy, undefined],
  ] as const)('at %ix%i goes to the most important panes (%#)', (columns, rows, needs, expected) => {
    expect(sketch(columns, rows, needs)).toBe(expected);
  });

  test('goes to the main chart alone in the wide layout, and to no chart in the compact one', () => {
    expect(sketch(120, 40, slowDisk, { density: 'wide' })).toBe('fsync | writers events');
    expect(sketch(120, 40, slowDisk, { density: 'compact' })).toBe('writers events');
  });

  test('is kept for the first step, even if members must scroll', () => {
    expect(computeLayout(80, 12, { ...slowDisk, members: 7 }, initialState)).toMatchObject({ table: 6, alerts: 2 });
  });

  test('is kept for the members while a diagnostic runs', () => {
    expect(computeLayout(80, 12, healthy, { ...initialState, ...states.diagnostic })).toMatchObject({
      table: 4,
      overlay: 4,
    });
  });
});

test('Tab goes through the panes on the screen, from the top', () => {
  const order = (columns: number) => listVisiblePanes(computeLayout(columns, 24, slowDisk, initialState), initialState);
  expect(order(80)).toEqual(['members', 'advice', 'chart', 'events']);
  expect(order(30)).toEqual(['members']);
});
