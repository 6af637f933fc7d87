import { describe, expect, test } from 'vitest';
import { fieldDisks } from '../../../lab/inject/field-disks.ts';
import { getShownReading, getShownValue } from '../../../src/model/core/reading.ts';
import { computeQuantile } from '../../../src/model/metrics/quantile.ts';
import { createMonitor, screenOptions } from '../../../src/model/monitor.ts';
import { drawBars, fitBarScale, selectBars } from '../../../src/ui/charts/bars.ts';
import { type FieldPlan, simulateFieldCluster } from '../../model/field-cluster.ts';
import { makePaneContext, toLineTexts } from '../panes/fixtures.ts';
import { colorDisplay } from '../render.ts';

const time = { columns: 30, bucketSeconds: 10, stretch: 1 };

/** Returns the fsync figures of c, and its sparkline at the end of five minutes. */
function watchLastMember(plan: Omit<FieldPlan, 'seconds'>) {
  const monitor = createMonitor(screenOptions);
  const views = simulateFieldCluster({ ...plan, seconds: 298 }).map((sample) => monitor.push(sample));
  const view = views.at(-1) ?? expect.fail();
  const context = makePaneContext({ view, trend: (request) => monitor.trend(request) });
  const all = view.members.map((one) => selectBars(context, one, { metric: 'walFsyncP99', memberId: one.id }, time));
  const bars = all[2] ?? expect.fail();
  const [line = ''] = toLineTexts(drawBars(bars, time, fitBarScale(all, 1, 'seconds'), colorDisplay));
  const figures = views.map(({ members }) => getShownValue(members[2]?.readings.walFsyncP99 ?? expect.fail()) ?? 0);
  return {
    figures,
    tones: bars.tones,
    line,
    reading: getShownReading(view.members[2]?.readings.walFsyncP99 ?? expect.fail()),
  };
}

describe.each(fieldDisks)('on the disk %s', (disk) => {
  test.each([1, 2, 3])('a healthy disk is green and low, but not flat (seed %i)', (seed) => {
    const { tones, line } = watchLastMember({ disk, seed });
    expect(new Set(tones)).toEqual(new Set(['normal']));
    expect(line.replace(/[^▁▂▃]/g, '').length, line).toBeGreaterThanOrEqual(18);
    expect(new Set(line.trim()).size, line).toBeGreaterThan(1);
  });

  test('the figure is the measured p99 of more than the window', () => {
    const { reading } = watchLastMember({ disk });
    expect(reading.windowSeconds).toBeGreaterThan(290);
    expect(reading.value).toBe(computeQuantile(reading.buckets ?? expect.fail(), 0.99)?.value);
  });

  test('the figure follows a fault within 10 s, and the fault stands out without color', () => {
    const fault: FieldPlan['fault'] = (name, second, duration) => duration + (name === 'c' && second > 240 ? 0.08 : 0);
    const { figures, tones, line } = watchLastMember({ disk, fault });
    expect(Math.min(...figures.slice(125))).toBeGreaterThan(0.08);
    expect(new Set(tones.slice(-4))).toEqual(new Set(['warning']));
    expect(line).toMatch(/[▅▆▇]{4}$/);
  });
});
