import { describe, expect, test } from 'vitest';
import { fieldDisks } from '../../../lab/inject/field-disks.ts';
import { getShownValue } from '../../../src/model/core/reading.ts';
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
  return { figures, tones: bars.tones, line };
}

describe.each(fieldDisks)('on the disk %s', (disk) => {
  test.each([1, 2, 3])('the usual latency is steady, low and green (seed %i)', (seed) => {
    const { figures, tones, line } = watchLastMember({ disk, seed });
    const settled = figures.slice(30);
    expect(settled.filter((figure, index) => index > 0 && figure !== settled[index - 1]).length).toBeLessThan(12);
    expect(tones.filter((tone) => tone === 'normal').length).toBeGreaterThanOrEqual(26);
    expect(line.replace(/[^▁▂▃]/g, '').length).toBeGreaterThanOrEqual(26);
  });

  test('the figure follows a fault within 10 s, and the fault stands out without color', () => {
    const fault: FieldPlan['fault'] = (name, second, duration) => duration + (name === 'c' && second > 240 ? 0.08 : 0);
    const { figures, tones, line } = watchLastMember({ disk, fault });
    expect(Math.min(...figures.slice(125))).toBeGreaterThan(0.08);
    expect(new Set(tones.slice(-4))).toEqual(new Set(['warning']));
    expect(line).toMatch(/[▅▆▇]{4}$/);
  });
});
