import { describe, expect, test } from 'vitest';
import type { MetricId } from '../../../src/model/metrics/registry.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { charts } from '../../../src/ui/charts/charts.ts';
import type { PaneProps } from '../../../src/ui/pane.ts';
import { member, reading, stage, textOf, tonesOf, trendOf, view } from '../panes/stage.ts';

const look = { glyphs: 'braille', colors: 'none' } as const;
const members = [member('a', 'cp-1'), member('b', 'cp-2', { role: 'leader' })];
const gibi = 2 ** 30;

/** The newest columns of each metric, the same for every member. */
const trendsOf =
  (values: Partial<Record<MetricId, readonly (number | undefined)[]>>): PaneProps['trend'] =>
  (request) =>
    trendOf(values[request.metric as MetricId] ?? [])(request);
const seen = (chart: 'load' | 'database', given: Partial<PaneProps>) =>
  textOf(charts[chart].draw(stage({ view: view(members), rows: 5, columns: 60, look, ...given }))).map((line) =>
    line.trimEnd(),
  );

describe('reads and writes', () => {
  const totals = { rangesPerSecond: 2100, writesPerSecond: 322 };

  test('reads of all members are summed above the line, writes are the same on each and hang below it', () => {
    const trend = trendsOf({ rangesPerSecond: [500, 250], writesPerSecond: [100, 50] });
    const props = stage({ view: view(members, { totals }), rows: 5, columns: 60, look, trend });
    const [title = '', ...grid] = textOf(charts.load.draw(props));
    expect(title).toMatch(/^reads 2\.1k\/s .*above +writes 322\/s +below/);
    expect(grid.map((line) => line.slice(-2))).toEqual(['⣿ ', '⣿⣿', '⣿⣿', '⣿ ']);
    expect([grid[0], grid[3]].map((line) => line?.slice(0, 7))).toEqual(['    1k ', '   100 ']);
  });

  test('what nobody counts is a dash', () => {
    expect(seen('load', {})[0]).toMatch(/^reads - +above +writes - +below/);
  });

  test('writes that are refused now are those of the newest column, not the rate of the last ten seconds', () => {
    const lost = view(members, { totals, quorum: { state: 'lost', voters: 2, healthy: 1, needed: 2, canLose: 0 } });
    const props = stage({ view: lost, rows: 5, trend: trendsOf({ writesPerSecond: [300, 0] }) });
    expect(props.diagnosis.badge.word).toBe('NO WRITES');
    expect(tonesOf(charts.load.draw(props)[0])).toContain('critical:0/s');
  });
});

describe('the database', () => {
  const full = (share: number) => {
    const base = member('c', 'cp-3');
    const readings = {
      ...base.readings,
      dbSizeBytes: reading(8 * gibi * share),
      quotaUsedRatio: reading(share, share > 0.8 ? 'warning' : 'ok'),
      dbGrowthBytesPerSecond: reading(gibi / 3600),
    };
    return view([...members, { ...base, readings }]);
  };

  test('the largest one stands against its quota, with what it grows by', () => {
    const [title, first, ...rest] = seen('database', { view: full(0.5), trend: trendsOf({ dbSizeBytes: [4 * gibi] }) });
    expect(title).toContain('4.0G of 8.0G   growing 1.0G/h');
    expect(first).toMatch(/^ +8\.0G ┈+$/);
    expect(rest.map((line) => line.endsWith('⣿'))).toEqual([false, true, true]);
  });

  test('its title warns when its quota does', () => {
    const tones = (share: number) => tonesOf(charts.database.draw(stage({ view: full(share), rows: 5 }))[0]);
    expect(tones(0.9)).toContain('warning:7.2G of 8.0G');
    expect(tones(0.5)).toContain('plain:4.0G of 8.0G');
  });

  test('without a quota it fits what it shows, and without a size it says so', () => {
    const without = (...metrics: readonly MetricId[]) =>
      view(
        members.map((one) => ({
          ...one,
          readings: { ...one.readings, ...Object.fromEntries(metrics.map((id) => [id, reading(undefined)])) },
        })),
      );
    const trend = trendsOf({ dbSizeBytes: [gibi] });
    expect(seen('database', { view: without('quotaBytes'), trend })[0]).toMatch(/^database +2\.1G +growing/);
    expect(seen('database', { view: without('dbSizeBytes'), trend })[2]?.trim()).toBe('size unknown');
  });

  test('its colours follow the bounds of the quota, those of the configuration too', () => {
    const trend = trendsOf({ dbSizeBytes: [8 * gibi] });
    const colours = (bounds?: ClusterView['bounds']) => {
      const lines = charts.database.draw(stage({ view: { ...full(1), bounds }, rows: 12, look, trend }));
      return lines.flatMap((line) =>
        tonesOf(line)
          .filter((text) => text.endsWith(':⣿'))
          .map((text) => text.slice(0, -2)),
      );
    };
    const five = Array(5).fill('ok');
    expect(colours()).toEqual(['warning', 'warning', 'filling', 'filling', 'filling', ...five]);
    expect(colours({ quotaUsedRatio: { warning: 0.6, critical: 0.8 } })).toEqual([
      'critical',
      'critical',
      'warning',
      'warning',
      'filling',
      ...five,
    ]);
  });
});
