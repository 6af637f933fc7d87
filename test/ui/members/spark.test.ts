import { describe, expect, test } from 'vitest';
import type { TrendRequest } from '../../../src/model/metrics/trends.ts';
import type { Alert } from '../../../src/model/view/finding.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { sparkColumn, sparkSpans } from '../../../src/ui/members/cells.ts';
import type { PaneProps } from '../../../src/ui/pane.ts';
import { row } from '../../../src/ui/widgets/row.ts';
import { at } from '../../model/views.ts';
import { member, slowDisk, stage, trendOf, view } from '../panes/stage.ts';

type Values = readonly (number | undefined)[];

/** The sparkline of cp-3, which has a slow disk, in columns of ten seconds unless there are more than 24. */
function sparkOf(shown: ClusterView, values: Values, failed: readonly number[] = [], columns = 24) {
  const subject = shown.members.at(-1);
  if (subject === undefined) throw new Error('a sparkline is about a member');
  return row(
    columns,
    sparkSpans(stage({ view: shown, trend: trendOf(values, failed) }), subject, 'walFsyncP99', columns),
  );
}
const textOf = (...given: Parameters<typeof sparkOf>) =>
  sparkOf(...given)
    .map(({ text }) => text)
    .join('');
const runsOf = (alerts: readonly Alert[], values: Values, failed?: readonly number[]) =>
  sparkOf(slowDisk({ alerts }), values, failed).map(({ text, tone }) => `${tone} ${text.trimStart()}`);

const [fsync] = slowDisk().alerts;
if (fsync === undefined) throw new Error('the slow disk has an alert');
const calm = slowDisk({ alerts: [] });

describe('the values', () => {
  test('end at the right with the newest, and are blank before the history began', () => {
    expect(textOf(calm, [0.001, 0.01, 0.02])).toBe('.-='.padStart(24));
    expect(textOf(calm, [0.001, 0.01, 0.02], [], 2)).toBe('-=');
  });

  test('have an x for a failed poll and a blank for a gap', () => {
    expect(textOf(calm, [0.001, undefined, undefined, 0.001], [-2]).trimStart()).toBe('. x.');
    expect(runsOf([], [0.001, undefined, undefined, 0.001], [-2])).toEqual(['calm . ', 'critical x', 'calm .']);
  });

  test('are asked for in columns of a round time that reach back about four minutes', () => {
    const asked: TrendRequest[] = [];
    const trend: PaneProps['trend'] = (request) => {
      asked.push(request);
      return trendOf([0.001])(request);
    };
    const props = stage({ view: slowDisk(), trend });
    for (const columns of [24, 54]) sparkSpans(props, member('a', 'cp-1'), 'walFsyncP99', columns);
    expect(asked.map(({ columns, secondsPerColumn }) => columns * secondsPerColumn)).toEqual([240, 270]);
  });
});

describe('the colour', () => {
  const high = [0.02, 0.02, 0.02, 0.02, 0.02, 0.02];
  const since = (seconds: number, changes: Partial<Alert> = {}) => ({
    ...fsync,
    raisedAt: at - seconds * 1000,
    ...changes,
  });

  test.each([
    ['is calm without an alert, however high the value: one slow write proves nothing', [], ['calm ======']],
    ['is that of the alert from its beginning on', [since(25)], ['calm ===', 'warning ===']],
    ['is calm again after its end', [since(45, { clearedAt: at - 25_000 })], ['calm =', 'warning ===', 'calm ==']],
    [
      'is calm while the alert waits for its end',
      [since(45, { goneAt: at - 25_000 })],
      ['calm =', 'warning ===', 'calm =='],
    ],
    ['is red for a critical one', [since(25, { severity: 'critical' })], ['calm ===', 'critical ===']],
    ['is not that of another member', [since(25, { subject: 'b71f2c10' })], ['calm ======']],
    ['is not that of another check', [since(25, { check: 'backend-commit-p99' })], ['calm ======']],
    ['is not that of what is harmless', [since(25, { severity: 'info' })], ['calm ======']],
  ] as const)('%s', (_, alerts, expected) => {
    expect(runsOf(alerts, high)).toEqual(expected);
  });

  test('of a run does not end at a gap', () => {
    const twice = [since(30, { clearedAt: at - 25_000 }), since(5)];
    expect(runsOf(twice, [0.02, undefined, 0.02])).toEqual(['calm ', 'warning = =']);
  });
});

test('without any value it says why instead of drawing a calm line', () => {
  const base = member('a', 'cp-1');
  const without = (unknown: object) => {
    const readings = { ...base.readings, walFsyncP99: { level: 'unknown', unknown } } as typeof base.readings;
    return textOf(view([{ ...base, readings }]), []).trimEnd();
  };
  expect(without({ reason: 'no-metrics' })).toBe('no metrics');
  expect(without({ reason: 'collecting', secondsLeft: 4 })).toContain('4s');
  expect(textOf(calm, [], [-1]).trim()).toBe('x');
});

test.each([
  [24, 2, 'fsync p99, last 4m'],
  [24, 30, 'fsync p99, last 24m'],
  [14, 2, 'fsync p99, 4m'],
  [12, 2, 'fsync p99'],
])('the head over %i cells with a poll every %i s: %s', (columns, interval, expected) => {
  const props = stage({ view: slowDisk({ intervalSeconds: interval }) });
  expect(sparkColumn(props, 'walFsyncP99', columns, 1).head[0]?.text.trimEnd()).toBe(expected);
});

test('while the configuration holds its alert back, what is beyond the bound is not drawn as well', () => {
  const tones = (waits: ClusterView['waits']) =>
    sparkOf({ ...slowDisk({ alerts: [] }), waits }, [0.001, 0.02]).map(({ tone }) => tone);
  expect(tones(undefined)).toEqual(['calm']);
  expect(tones({ 'wal-fsync-p99': 600 })).toEqual(['calm', 'warning']);
});
