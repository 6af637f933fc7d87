import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type ChartId, chartIds } from '../../../src/model/core/traits.ts';
import { minChartRows } from '../../../src/ui/charts/chart.tsx';
import { drawSparklines } from '../../../src/ui/members/cells.ts';
import { joinSpans } from '../../../src/ui/widgets/row.ts';
import { defaultUiState, makePaneContext, makePaneMember, makePaneView, makeTrend } from '../panes/fixtures.ts';
import { drawChart } from './drawn-chart.ts';

/** The lowest and highest values that etcd can report. Its latency histograms cover 1 ms to 8.192 s. */
const ranges: Record<ChartId, readonly [number, number]> = {
  load: [0.2, 50_000],
  fsync: [0.0009, 8.192],
  commit: [0.0009, 8.192],
  database: [20_000, 2 ** 36],
  'round-trip': [0.0001, 3.3],
  behind: [1, 100_000],
  backlog: [1, 100_000],
  'slow-requests': [0.02, 1000],
  'answer-time': [0.0001, 10],
  cpu: [0.002, 64],
};

/** Charts that keep a change visible next to an earlier peak of any height. */
const withPeaks: readonly ChartId[] = ['load', 'fsync', 'commit', 'round-trip', 'behind', 'backlog', 'answer-time'];

const onLogScale = (min: number, max: number) =>
  fc.integer({ min: 0, max: 1000 }).map((step) => min * (max / min) ** (step / 1000));

/** A steady value, and then three buckets of five times or a fifth of it. */
function makeChangeArbitrary(chart: ChartId) {
  const [min, max] = ranges[chart];
  const peak = withPeaks.includes(chart) ? fc.option(onLogScale(min, max)) : fc.constant(null);
  return fc.record({ low: onLogScale(min, max / 5), isRise: fc.boolean(), peak });
}

function toTrend({ low, isRise, peak }: { low: number; isRise: boolean; peak: number | null }) {
  const [before, after] = isRise ? [low, 5 * low] : [5 * low, low];
  return makeTrend([peak ?? before, ...new Array(8).fill(before), after, after, after]);
}

const glyphs = fc.constantFrom('ascii', 'block' as const);
const makeMembers = (count: number) =>
  Array.from({ length: count }, (_, index) => makePaneMember(`${index}`, `cp-${index}`));

const readColumn = (lines: readonly string[], column: number) => lines.map((line) => line[column] ?? ' ').join('');

/** With this much history, each bucket is one column wide. */
const fullHistory = { watchedSeconds: 3600 };

describe.each(chartIds)('the chart %s', (chart) => {
  const isStrips = chart !== 'load' && chart !== 'database';

  test('shows a fivefold change and its scale at every size', () =>
    fc.assert(
      fc.property(
        makeChangeArbitrary(chart),
        fc.record({
          columns: fc.integer({ min: 56, max: 200 }),
          extraRows: fc.nat(30),
          members: fc.constantFrom(1, 3, 5, 7),
          glyphs,
          zoomed: fc.boolean(),
        }),
        (change, { columns, extraRows, members, glyphs, zoomed }) => {
          const rows = (isStrips ? 1 + members : minChartRows) + extraRows;
          const isHeatmap = (chart === 'fsync' || chart === 'commit') && rows > 4 * members;
          const lines = drawChart(chart, {
            view: makePaneView(makeMembers(members), fullHistory),
            // A line is linear, and a heatmap has few rows, so a peak can flatten them.
            trend: toTrend(zoomed || isHeatmap ? { ...change, peak: null } : change),
            columns,
            rows,
            display: { glyphs, colors: 'none' },
            state: { ...defaultUiState, zoomed },
          });
          // The first plot ends at the next title.
          const end = lines.findIndex((line, index) => index > 0 && /^(Reads|.* of cp-)/.test(line));
          const plot = lines.slice(1, end < 0 ? undefined : end);
          const [before, after] = [readColumn(plot, columns - 5), readColumn(plot, columns - 1)];
          const screen = lines.join('\n');
          expect(after.trim(), screen).not.toBe('');
          expect(after, screen).not.toBe(before);
          expect(`${lines[0]}\n${plot[0]}`, screen).toMatch(/ to .*\d.*\n|log \d.*\n|\n(cp-0)? *>?\d/);
        },
      ),
      { numRuns: 40 },
    ));
});

test.each(['walFsyncP99', 'backendCommitP99'] as const)('the sparkline of %s shows a fivefold change', (metric) =>
  fc.assert(
    fc.property(makeChangeArbitrary('fsync'), fc.integer({ min: 4, max: 40 }), glyphs, (change, columns, glyphs) => {
      const shown = makePaneView(makeMembers(1), fullHistory);
      const context = makePaneContext({ view: shown, trend: toTrend(change), display: { glyphs, colors: 'none' } });
      const text = joinSpans(drawSparklines(context, shown.members, metric, columns).lines.get('0') ?? []);
      expect(text.at(-1)).toMatch(/\S/);
      expect(text.at(-1), text).not.toBe(text.at(-4));
    }),
    { numRuns: 500 },
  ),
);
