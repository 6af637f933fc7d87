import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type ChartId, chartIds } from '../../../src/model/core/traits.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import type { AnyChart } from '../../../src/model/view/cause.ts';
import { blankView, type ClusterView } from '../../../src/model/view/view.ts';
import { pickNextChart, placeCharts } from '../../../src/ui/charts/charts.ts';
import type { Display } from '../../../src/ui/pane.ts';
import { makeCause } from '../../model/make-cause.ts';
import { defaultUiState, makePaneMember, makePaneView, makeSlowDiskView, makeTrend } from '../panes/fixtures.ts';
import { drawChart } from './drawn-chart.ts';

const healthy = makePaneView([makePaneMember('a', 'cp-1'), makePaneMember('b', 'cp-2', { role: 'leader' })]);
const listCharts = (seen: ClusterView, chart?: ChartId) =>
  placeCharts(seen, getDiagnosis(seen), { ...defaultUiState, chart }).map((placed) => placed.chart);

describe('chart slots', () => {
  const slow = makeSlowDiskView({ causes: [makeCause({ cause: 'slow-disk', subject: 'd2034aa1', chart: 'fsync' })] });

  test.each([
    ['begin with what clients do while all is well', healthy, undefined, ['load', 'fsync', 'database', 'commit']],
    ['begin with what shows the trouble', slow, undefined, ['fsync', 'load', 'database', 'commit']],
    ['begin with what the person chose', slow, 'cpu', ['cpu', 'load', 'fsync', 'database']],
  ] as const)('%s', (_, seen, chart, expected) => {
    expect(listCharts(seen, chart).slice(0, 4)).toEqual(expected);
  });

  test('show gRPC data when no member has metrics', () => {
    const silent = makePaneView(['a', 'b'].map((id) => makePaneMember(id, id, { access: 'api-only' })));
    expect(listCharts(silent).slice(0, 3)).toEqual(['load', 'database', 'answer-time']);
  });

  test('never show the same chart twice', () => {
    for (const chart of chartIds) expect(new Set(listCharts(slow, chart)).size).toBe(listCharts(slow, chart).length);
  });
});

test('next chart cycles through all charts, then returns to the one for the current problem', () => {
  const seen: string[] = [];
  const next = (chart?: AnyChart) => pickNextChart(blankView, chart);
  for (let chart = next(); chart !== undefined; chart = next(chart)) seen.push(chart);
  expect(seen).toEqual(chartIds);
});

describe.each(chartIds)('the chart %s', (id) => {
  const number = fc.oneof(
    fc.double(),
    fc.constantFrom(undefined, Number.NaN, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY, 0, -1, 1e300),
  );

  test('fills its area exactly for any values', () =>
    fc.assert(
      fc.property(
        fc.integer({ min: 20, max: 200 }),
        fc.integer({ min: 1, max: 40 }),
        fc.array(number, { maxLength: 80 }),
        fc.constantFrom<Display['glyphs']>('ascii', 'block'),
        fc.boolean(),
        (columns, rows, values, glyphs, autoScale) => {
          const display = { glyphs, colors: 'none' } as const;
          const state = { ...defaultUiState, autoScale };
          const lines = drawChart(id, {
            view: makeSlowDiskView(),
            trend: makeTrend(values, [-2]),
            columns,
            rows,
            display,
            state,
          });
          expect(lines).toHaveLength(rows);
          expect(lines.filter((line) => line.length > columns)).toEqual([]);
          if (glyphs === 'ascii') expect(lines.join('')).toMatch(/^[\x20-\x7e]*$/);
        },
      ),
      { numRuns: 25 },
    ));

  test('renders without members', () => {
    expect(drawChart(id, { view: makePaneView([]), rows: 6 })).toHaveLength(6);
  });
});
