import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { diagnosisOf } from '../../../src/model/summary/diagnosis.ts';
import { blankView } from '../../../src/model/view/blank-view.ts';
import { type AnyChart, type ChartId, chartIds } from '../../../src/model/view/cause.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { charts, chartsFor, nextChart } from '../../../src/ui/charts/charts.ts';
import type { Look } from '../../../src/ui/pane.ts';
import { causeOf } from '../../model/cause-of.ts';
import { calmState, member, slowDisk, stage, textOf, trendOf, view, wrongSizes } from '../panes/stage.ts';

const well = view([member('a', 'cp-1'), member('b', 'cp-2', { role: 'leader' })]);
const shownFor = (seen: ClusterView, chart?: ChartId) => chartsFor(seen, diagnosisOf(seen), { ...calmState, chart });

describe('the places for charts', () => {
  const slow = slowDisk({ causes: [causeOf({ cause: 'slow-disk', subject: 'd2034aa1', chart: 'fsync' })] });

  test.each([
    ['begin with what clients do while all is well', well, undefined, ['load', 'fsync', 'database', 'commit']],
    ['begin with what shows the trouble', slow, undefined, ['fsync', 'load', 'database', 'commit']],
    ['begin with what the person chose', slow, 'cpu', ['cpu', 'load', 'fsync', 'database']],
  ] as const)('%s', (_, seen, chart, expected) => {
    expect(shownFor(seen, chart).slice(0, 4)).toEqual(expected);
  });

  test('hold what gRPC tells where no member gives metrics', () => {
    const silent = view(['a', 'b'].map((id) => member(id, id, { access: 'api-only' })));
    expect(shownFor(silent).slice(0, 3)).toEqual(['load', 'database', 'answer-time']);
  });

  test('never hold the same one twice', () => {
    for (const chart of chartIds) expect(new Set(shownFor(slow, chart)).size).toBe(shownFor(slow, chart).length);
  });
});

test('the next chart goes through all of them, and then back to what the trouble asks for', () => {
  const seen: string[] = [];
  const next = (chart?: AnyChart) => nextChart(blankView, chart);
  for (let chart = next(); chart !== undefined; chart = next(chart)) seen.push(chart);
  expect(seen).toEqual(Object.keys(charts));
});

describe.each(chartIds)('the chart %s', (id) => {
  const number = fc.oneof(
    fc.double(),
    fc.constantFrom(undefined, Number.NaN, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY, 0, -1, 1e300),
  );

  test('fills exactly its room, whatever the values are', () =>
    fc.assert(
      fc.property(
        fc.integer({ min: 20, max: 200 }),
        fc.integer({ min: 1, max: 40 }),
        fc.array(number, { maxLength: 80 }),
        fc.constantFrom<Look['glyphs']>('ascii', 'block', 'braille'),
        fc.boolean(),
        (columns, rows, values, glyphs, autoScale) => {
          const look = { glyphs, colors: 'none' } as const;
          const state = { ...calmState, autoScale };
          const props = stage({ view: slowDisk(), trend: trendOf(values, [-2]), columns, rows, look, state });
          const lines = charts[id].draw(props);
          expect(wrongSizes(lines, props)).toEqual([]);
          if (glyphs === 'ascii') expect(textOf(lines).join('')).toMatch(/^[\x20-\x7e]*$/);
        },
      ),
      { numRuns: 60 },
    ));

  test('stands without members', () => {
    const props = stage({ view: view([]), rows: 6 });
    expect(wrongSizes(charts[id].draw(props), props)).toEqual([]);
  });
});
