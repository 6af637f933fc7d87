import { describe, expect, test } from 'vitest';
import { makeDownMember, viewTimeMs } from '../../../lab/samples/views.ts';
import type { Alert } from '../../../src/model/view/finding.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { drawBars, selectBars } from '../../../src/ui/charts/bars.ts';
import { fitStripScale } from '../../../src/ui/charts/value-scales.ts';
import {
  listTones,
  makePaneContext,
  makePaneMember,
  makePaneView,
  makeSlowDiskView,
  makeTrend,
  toLineTexts,
} from '../panes/fixtures.ts';
import { colorDisplay } from '../render.ts';

type Values = readonly (number | undefined)[];

const [fsync] = makeSlowDiskView().alerts;
if (fsync === undefined) throw new Error('the slow disk has an alert');
const makeCalmView = (changes: Partial<ClusterView> = {}) =>
  makePaneView([makePaneMember('d2034aa1', 'cp-3')], changes);

/** Draws the fsync history of the last member in buckets of ten seconds. */
function draw(shown: ClusterView, values: Values, { failed = [] as number[], rows = 1, stretch = 1 } = {}) {
  const subject = shown.members.at(-1) ?? makePaneMember('a', 'a');
  const time = { columns: values.length * stretch, bucketSeconds: 10, stretch };
  const context = makePaneContext({ view: shown, trend: makeTrend(values, failed) });
  const bars = selectBars(context, subject, { metric: 'walFsyncP99', memberId: subject.id }, time);
  return drawBars(bars, time, fitStripScale(values, rows, 'seconds', bars.levels), colorDisplay);
}

describe('the height', () => {
  test('of a strip is low up to the threshold, and leaves a gap to the strip above', () => {
    const lines = draw(makeCalmView(), [0, 0.005, 0.01, 0.0101, 0.5, 9], { rows: 2 });
    expect(toLineTexts(lines)).toEqual(['    ▃▇', '▁▄▄▅██']);
  });

  test('of a sparkline stays low up to the threshold', () => {
    expect(toLineTexts(draw(makeCalmView(), [0.001, 0.01, 0.0101, 0.5]))).toEqual(['▁▂▃▇']);
  });

  test('is blank for a gap and x for a failed poll', () => {
    expect(
      toLineTexts(draw(makeCalmView(), [0.001, undefined, undefined, 0.001], { failed: [-2], stretch: 2 })),
    ).toEqual(['▁▁  xx▁▁']);
  });
});

describe('the color', () => {
  const high = new Array(8).fill(0.02);
  const since = (seconds: number, changes: Partial<Alert> = {}) => ({
    ...fsync,
    raisedAt: viewTimeMs - seconds * 1000,
    ...changes,
  });
  const runs = (shown: ClusterView, values: Values = high, failed: number[] = []) =>
    (draw(shown, values, { failed })[0] ?? []).map(({ text, tone }) => `${tone} ${text.length}`);

  test.each([
    ['is green without an alert', [], ['normal 8']],
    ['is orange from just before the alert', [since(10)], ['normal 5', 'warning 3']],
    [
      'is green again after the alert',
      [since(45, { clearedAt: viewTimeMs - 25_000 })],
      ['normal 2', 'warning 4', 'normal 2'],
    ],
    [
      'is green while the alert waits to clear',
      [since(45, { absentSince: viewTimeMs - 25_000 })],
      ['normal 2', 'warning 4', 'normal 2'],
    ],
    ['is not red below the critical threshold', [since(10, { severity: 'critical' })], ['normal 5', 'warning 3']],
    ["ignores another member's alert", [since(25, { subject: 'b71f2c10' })], ['normal 8']],
    ["ignores another check's alert", [since(25, { check: 'backend-commit-p99' })], ['normal 8']],
    ['ignores an info alert', [since(25, { severity: 'info' })], ['normal 8']],
  ] as const)('%s', (_, alerts, expected) => {
    expect(runs(makeCalmView({ alerts }))).toEqual(expected);
  });

  test('is green within the threshold even during an alert, so orange is never lower than green', () => {
    const shown = makeCalmView({ alerts: [since(60, { severity: 'critical' })] });
    expect(runs(shown, [0.02, 0.009, 0.9])).toEqual(['warning 1', 'normal 1', 'critical 1']);
  });

  test('is gray for a spike of another metric that raised no alert', () => {
    const shown = makeCalmView();
    const member = shown.members[0] ?? expect.fail();
    const context = makePaneContext({ view: shown, trend: makeTrend([0.001, 0.2]) });
    const time = { columns: 2, bucketSeconds: 10, stretch: 1 };
    expect(selectBars(context, member, { metric: 'peerRttP99', memberId: member.id }, time).tones).toEqual([
      'normal',
      'spike',
    ]);
  });

  test('follows the threshold alone while the config delays the alert', () => {
    expect(runs(makeCalmView({ alertDelays: { 'wal-fsync-p99': 600 } }), [0.001, 0.02])).toEqual([
      'normal 1',
      'warning 1',
    ]);
  });

  test('of a failed poll is red only during the current outage', () => {
    const failures = (shown: ClusterView) => listTones(draw(shown, [0, 0, 0, 0, 0], { failed: [-5, -1] })[0]);
    expect(failures(makeCalmView())).toEqual(['dim:x', 'normal:▁▁▁', 'dim:x']);
    expect(failures(makePaneView([makeDownMember('cp-3')]))).toEqual(['dim:x', 'normal:▁▁▁', 'critical:x']);
  });
});
