import { describe, expect, test } from 'vitest';
import { viewTimeMs } from '../../lab/samples/views.ts';
import type { Diagnosis } from '../../src/model/summary/diagnosis.ts';
import { getDiagnosis } from '../../src/model/summary/diagnosis.ts';
import type { AnyChart } from '../../src/model/view/cause.ts';
import { paneIds } from '../../src/model/view/pane-ids.ts';
import { computeLayout, type Layout, type LayoutNeeds, listVisiblePanes } from '../../src/ui/layout.ts';
import { stackedPanes } from '../../src/ui/registry.ts';
import { gutter } from '../../src/ui/stacks.ts';
import { initialState, type UiState } from '../../src/ui/state.ts';
import { makePaneContext, makePaneMember, makePaneReading, makePaneView } from './panes/fixtures.ts';

const sum = (numbers: readonly number[]) => numbers.reduce((all, one) => all + one, 0);
const chartPanes = ['chart', 'chart-2', 'chart-3', 'chart-4'] as const;
const place = (...charts: readonly AnyChart[]) =>
  chartPanes.map((pane, index) => ({ pane, chart: charts[index] ?? 'cpu' }));

const rates = { writesPerSecond: 1, deletesPerSecond: 0, bytesPerSecond: 100 };
const writer = { ...rates, resource: 'pods', namespaces: [], share: 0.25, nowPerSecond: 1, objects: 1, keys: [] };
const member = makePaneMember('a', 'cp-1');
/** Four writers, and six figures for the Cluster block. */
const view = makePaneView(
  [
    {
      ...member,
      readings: { ...member.readings, watchers: makePaneReading(400), dbInUseRatio: makePaneReading(1) },
      sample: { ...member.sample, servingCertNotAfter: viewTimeMs + 1e10 },
    },
  ],
  {
    ...{ totals: { keys: 900 }, revision: 70n, term: 4n, snapshotFileAt: viewTimeMs },
    writes: {
      seconds: 60,
      writers: [...'abcd'].map((name) => ({ ...writer, writer: name, exact: true })),
      others: rates,
      total: rates,
    },
  },
);

/** Returns the rows that the panes ask for if there is this problem. */
function requestFor(problem?: Diagnosis['chart']): LayoutNeeds['requestRows'] {
  const diagnosis: Diagnosis = {
    ...getDiagnosis(view),
    ...{ chart: problem ?? 'load', notes: [], do: problem ? ['Look at it.'] : [] },
    badge: problem
      ? { label: 'DEGRADED', level: 'warning', color: 'orange' }
      : { label: 'HEALTHY', level: 'ok', color: 'green' },
  };
  const context = makePaneContext({ view, diagnosis });
  return (stack) =>
    stackedPanes.flatMap(({ id, requestRows }) => requestRows(context, stack).map((rows) => ({ ...rows, pane: id })));
}

const healthy: LayoutNeeds = {
  members: 3,
  hasProceedLine: false,
  alerts: { min: 1, compact: 1, full: 1 },
  charts: place('load', 'fsync', 'database', 'commit'),
  overlay: 'none',
  requestRows: requestFor(),
};
const slowDisk: LayoutNeeds = {
  ...healthy,
  requestRows: requestFor('fsync'),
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

const states: Readonly<Record<string, Partial<UiState>>> = {
  default: {},
  compact: { density: 'compact' },
  wide: { density: 'wide' },
  'one-line header': { hasFullHeader: false },
  'no charts': { hidden: chartPanes },
  'no events': { hidden: ['events'] },
  'all hidden': { hidden: paneIds },
  'zoomed chart': { zoomed: true, focus: 'chart' },
  'zoomed table': { zoomed: true },
};

const busy: LayoutNeeds = { ...slowDisk, hasProceedLine: true, requestRows: requestFor('load') };

test.each([
  ...Object.entries(states).map(([name, state]) => [name, state, 'none'] as const),
  ['an overlay', {}, 'full'] as const,
  ['an overlay below the table', {}, 'belowTable'] as const,
])('%s: the panes fit every size', (_, state, overlay) => {
  const wrong: string[] = [];
  for (const columns of [56, 60, 80, 99, 100, 121, 160, 250])
    for (let rows = 9; rows <= 70; rows++)
      for (const members of [0, 1, 3, 5, 7])
        for (const base of [healthy, slowDisk, busy]) {
          const due = { pane: 'maintenance', priority: 'due', min: rows % 4 } as const;
          const needs: LayoutNeeds = {
            ...base,
            members,
            overlay,
            requestRows: (stack) => [...base.requestRows(stack), due],
          };
          const layout = computeLayout(columns, rows, needs, { ...initialState, ...state });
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
    [80, 24, { ...slowDisk, requestRows: requestFor('load') }, 'writers events'],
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
    expect(computeLayout(80, 12, { ...healthy, overlay: 'belowTable' }, initialState)).toMatchObject({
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
