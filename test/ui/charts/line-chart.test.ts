import { describe, expect, test } from 'vitest';
import type { MetricId } from '../../../src/model/metrics/registry.ts';
import { drawPlot } from '../../../src/ui/charts/line-chart.tsx';
import type { Display, PaneContext } from '../../../src/ui/pane.ts';
import { clusterView, memberView } from '../../model/views.ts';
import { calmState, member, reading, slowDisk, textOf, trendOf, view } from '../panes/stage.ts';
import { drawChart } from './drawn-chart.ts';

type Values = readonly (number | undefined)[];

const members = [member('a', 'cp-1'), member('b', 'cp-2', { role: 'leader' })];
const gibi = 2 ** 30;
const trendsOf =
  (values: Partial<Record<MetricId, Values>>): PaneContext['trend'] =>
  (request) =>
    trendOf(values[request.metric as MetricId] ?? [])(request);

function plot(values: Values, glyphs: Display['glyphs'] = 'block') {
  const time = { columns: values.length, bucketSeconds: 4, stretch: 1 };
  const series = { parts: [values], combine: 'max', time, unit: 'count', tone: 'series' } as const;
  const lines = drawPlot(series, { columns: values.length + 2, rows: 4, display: { glyphs, colors: 'none' } });
  return textOf(lines).map((line) => line.trimEnd());
}

describe('a line', () => {
  test.each([
    ['ascii', ['3   .-.', '    | |', "  --' |", '0     `']],
    ['block', ['3   ╭─╮', '    │ │', '  ──╯ │', '0     ╰']],
  ] as const)('in %s goes from each value to the next, on a scale from zero', (glyphs, expected) => {
    expect(plot([1, 1, 3, 3, 0], glyphs)).toEqual(expected);
  });

  test('does not zigzag between two rows, but shows a drop to zero', () => {
    expect(plot([3, 1.4, 1.6, 1.4, 0.3, 0]).slice(1)).toEqual(['   │', '   ╰───╮', '0      ╰']);
  });

  test('leaves gaps blank', () => {
    expect(plot([0, undefined, undefined, 3])).toEqual(['3    ─', '', '', '0 ─']);
    expect(plot([undefined, undefined])).toEqual(['1', '', '', '0']);
  });
});

describe('writes and reads', () => {
  const totals = { rangesPerSecond: 2100, writesPerSecond: 322 };
  const trend = trendsOf({ rangesPerSecond: [500, 250], writesPerSecond: [100, 50] });

  test('have a chart each: reads are summed over the members, and writes are the same on all', () => {
    const lines = drawChart('load', { view: view(members, { totals, baselineWritesPerSecond: 20 }), rows: 11, trend });
    expect(lines[0]).toBe('[3] Writes 322/s   usually 20/s');
    expect(lines[1]).toMatch(/^ +100 +─╮$/);
    expect(lines[6]).toBe('    Reads 2.1k/s');
    expect(lines[7]).toMatch(/^ +1k +─╮$/);
  });

  test('are on the base row only at zero', () => {
    const lines = drawChart('load', {
      view: view(members),
      rows: 5,
      trend: trendsOf({ writesPerSecond: [200, 1, 1, 0] }),
    });
    expect(lines.slice(3).map((line) => line.trim().replace(/ +/, ' '))).toEqual(['╰─╮', '0 ╰']);
  });

  test.each([
    ['unknown', {}, '[3] Writes -   Reads -'],
    ['idle', { totals: { writesPerSecond: 0, rangesPerSecond: 0 } }, '[3] Writes idle   Reads 0/s'],
    [
      'failing',
      { totals, quorum: { state: 'lost', voters: 2, healthy: 1, needed: 2, canLose: 0 } },
      '[3] Writes failing   Reads 2.1k/s',
    ],
  ] as const)('share one title in a short pane: %s', (_, changes, expected) => {
    expect(
      drawChart('load', { view: clusterView([memberView('cp-1', { role: 'leader' })], { totals: {}, ...changes }) })[0],
    ).toBe(expected);
  });
});

describe('the database', () => {
  const withReadings = (readings: object) =>
    view(members.map((one, index) => (index === 0 ? one : { ...one, readings: { ...one.readings, ...readings } })));
  const half = withReadings({
    dbSizeBytes: reading(4 * gibi),
    quotaUsedRatio: reading(0.5),
    dbGrowthBytesPerSecond: reading(gibi / 3600),
  });
  const trend = trendsOf({ dbSizeBytes: [4 * gibi] });

  test('of the largest member is drawn against its quota', () => {
    const lines = drawChart('database', { view: half, trend, rows: 4 });
    expect(lines[0]).toBe('[3] Database size 4.0G of 8.0G (50%)   growing 1.0G/h');
    expect(lines.slice(1).map((line) => line.replace(/ +/g, ' '))).toEqual([' 8.0G', ' ─', ' 0']);
  });

  test('fits the visible values on request, and says when its size is unknown', () => {
    expect(drawChart('database', { view: half, trend, state: { ...calmState, autoScale: true } })[1]).toMatch(
      /^ +4\.7G/,
    );
    expect(drawChart('database', { view: view([]) })[0]).toBe('[3] Database size unknown');
  });
});

test('a zoomed chart shows the selected member as a line', () => {
  const state = { ...calmState, zoomed: true, selectedId: 'd2034aa1' };
  const [title, top] = drawChart('fsync', { view: slowDisk(), state, trend: trendOf([0.05]) });
  expect(title).toBe('[3] WAL fsync p99 of cp-3 38.2 ms');
  expect(top).toMatch(/^ 50 ms +─$/);
});
