import { expect, test } from 'vitest';
import type { Reading } from '../../../src/model/core/reading.ts';
import type { MetricId } from '../../../src/model/metrics/registry.ts';
import { drawValue } from '../../../src/ui/members/cells.ts';
import { fitTableShape } from '../../../src/ui/members/columns.ts';
import { listTones, makePaneContext, makePaneMember, makePaneView } from '../panes/fixtures.ts';
import { plainDisplay } from '../render.ts';

/** Returns `tone:text` of a metric's figure in the table. */
function describeCell(metric: MetricId, reading: Reading, columns = 100, more = {}): string | undefined {
  const base = makePaneMember('a', 'cp-1');
  const shown = { ...base, readings: { ...base.readings, [metric]: reading, ...more } };
  const context = makePaneContext({ view: makePaneView([shown]) });
  const column = fitTableShape(context.view, columns, { [metric]: true }, plainDisplay).columns.find(
    ({ key }) => key === metric,
  );
  if (column === undefined) throw new Error(`${metric} has no column`);
  return listTones([drawValue(context, shown, column)])[0];
}

test('a wide table shows the database next to its quota', () => {
  const none = { level: 'ok', unknown: { reason: 'no-quota' } } as const;
  expect(describeCell('quotaUsedRatio', { value: 0.26, level: 'ok' }, 120)).toBe('plain:2.1G / 8.0G   26%');
  expect(describeCell('quotaUsedRatio', none, 120, { quotaBytes: none })).toBe('dim:2.1G / no quota');
});

test.each([
  ['in whole milliseconds', 'walFsyncP99', { value: 0.0041, level: 'ok' }, 'plain:4 ms'],
  ['never as zero', 'walFsyncP99', { value: 0.0004, level: 'ok' }, 'plain:<1 ms'],
  ['with a sign beyond its warning', 'walFsyncP99', { value: 0.0382, level: 'warning' }, 'warning:38 ms!'],
  ['with two beyond its critical bound', 'walFsyncP99', { value: 1.2, level: 'critical' }, 'critical:1.2 s!!'],
  [
    'without one for a single slow write, which proves nothing',
    'walFsyncP99',
    { value: 0.0229, level: 'unknown' },
    'plain:23 ms',
  ],
  ['with both signs next to three digits', 'walFsyncP99', { value: 0.662, level: 'critical' }, 'critical:662 ms!!'],
  ['per hour for what grows', 'dbGrowthBytesPerSecond', { value: 1024, level: 'ok' }, 'plain:3.5M'],
  ['as a time for how long it runs', 'uptimeSeconds', { value: 71, level: 'ok' }, 'plain:1m11s'],
  ['as a share', 'quotaUsedRatio', { value: 0.26, level: 'ok' }, 'plain:26%'],
  ['as none without a quota', 'quotaUsedRatio', { level: 'ok', unknown: { reason: 'no-quota' } }, 'dim:none'],
  ['as a dash where nobody knows it', 'walFsyncP99', { value: undefined, level: 'unknown' }, 'dim:-'],
] as const)('a number is shown %s', (_, metric, reading, expected) => {
  expect(describeCell(metric, reading)).toBe(expected);
});
