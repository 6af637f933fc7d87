import { describe, expect, test } from 'vitest';
import type { MetricId } from '../../../src/model/metrics/registry.ts';
import { drawPlot } from '../../../src/ui/charts/line-chart.tsx';
import type { Display, PaneContext } from '../../../src/ui/pane.ts';
import {
  defaultUiState,
  makePaneMember,
  makePaneReading,
  makePaneView,
  makeSlowDiskView,
  makeTrend,
  toLineTexts,
} from '../panes/fixtures.ts';
import { drawChart } from './drawn-chart.ts';

type Values = readonly (number | undefined)[];

const members = [makePaneMember('a', 'cp-1'), makePaneMember('b', 'cp-2', { role: 'leader' })];
const gibi = 2 ** 30;
const makeTrends =
  (values: Partial<Record<MetricId, Values>>): PaneContext['trend'] =>
  (request) =>
    makeTrend(values[request.metric as MetricId] ?? [])(request);

function plot(values: Values, glyphs: Display['glyphs'] = 'block') {
  const time = { columns: values.length, bucketSeconds: 4, stretch: 1 };
  const area = { columns: values.length + 2, rows: 4, display: { glyphs, colors: 'none' } } as const;
  const lines = drawPlot({ area, series: { values, time, unit: 'count' }, tone: 'series' });
  return toLineTexts(lines).map((line) => line.trimEnd());
}

describe('a line', () => {
  test.each([
    ['ascii', ['3   .-.', '    | |', "  --' |", '0     `']],
    ['block', ['3   ╭─╮', '    │ │', '  ──╯ │', '0     ╰']],
  ] as const)('in %s goes from each value to the next', (glyphs, expected) => {
    expect(plot([1, 1, 3, 3, 0], glyphs)).toEqual(expected);
  });

  test('leaves gaps blank, and has no scale without values', () => {
    expect(plot([0, undefined, undefined, 3])).toEqual(['3    ─', '', '', '0 ─']);
    expect(plot([undefined, undefined])).toEqual([]);
  });
});

describe('the database', () => {
  const withReadings = (readings: object) =>
    makePaneView(
      members.map((one, index) => (index === 0 ? one : { ...one, readings: { ...one.readings, ...readings } })),
    );
  const sized = { dbSizeBytes: makePaneReading(7 * gibi), dbInUseBytes: makePaneReading(1.25 * gibi) };
  const trend = makeTrends({ dbSizeBytes: [6 * gibi, 7 * gibi], dbInUseBytes: [1.3 * gibi, 1.25 * gibi] });
  const draw = (readings: object, state = defaultUiState) =>
    drawChart('database', { view: withReadings({ ...sized, ...readings }), trend, state, rows: 4 }).map((line) =>
      line.replace(/ +/g, ' '),
    );

  test('shows the bytes in use of the largest member, scaled to their values', () => {
    expect(draw({ secondsSinceCompaction: makePaneReading(95) })).toEqual([
      'Database in use 1.3G of 7.0G on disk compacted 1m ago',
      ' 1.3G ─╮',
      ' │',
      ' 1.25G ╰',
    ]);
  });

  test('is drawn against its quota when it is nearly full, unless the user asks for the visible values', () => {
    const full = {
      quotaUsedRatio: makePaneReading(0.875, 'warning'),
      dbGrowthBytesPerSecond: makePaneReading(gibi / 3600),
    };
    const [title, top, , bottom] = draw(full);
    expect([title, top, bottom]).toEqual([
      'Database size 7.0G of 8.0G (88%) growing 1.0G/h 1.3G in use',
      ' 8G ──',
      ' 0',
    ]);
    expect(draw(full, { ...defaultUiState, autoScale: true })[3]).toBe(' 6G ─╯');
  });

  test('says when its size is unknown', () => {
    expect(drawChart('database', { view: makePaneView([]) })[0]).toBe('Database size unknown');
  });
});

describe('a zoomed chart', () => {
  const state = { ...defaultUiState, zoomed: true };

  test('shows the selected member as a line', () => {
    const given = {
      view: makeSlowDiskView(),
      state: { ...state, autoScale: true, selectedId: 'd2034aa1' },
      trend: makeTrend([0, 0.05]),
    };
    const [title, top] = drawChart('fsync', given);
    expect(title).toBe('WAL fsync p99 of cp-3 38.2 ms');
    expect(top).toMatch(/^ +50ms +╭$/);
  });

  test('shows all members on one scale if none is selected', () => {
    const trend: PaneContext['trend'] = (request) => makeTrend([request.memberId === 'd2034aa1' ? 0.1 : 0])(request);
    const lines = drawChart('fsync', {
      view: makeSlowDiskView(),
      state: { ...state, autoScale: true },
      trend,
      rows: 13,
    });
    expect(lines).toHaveLength(13);
    expect(lines.filter((line) => line.includes('100ms')).map((line) => line.endsWith('─'))).toEqual([
      false,
      false,
      true,
    ]);
  });
});
