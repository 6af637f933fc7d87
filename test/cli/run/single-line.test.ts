import { expect, test } from 'vitest';
import { makeClusterView, makeMemberView, makeReadings, viewTimeMs } from '../../../lab/samples/views.ts';
import { createStatusLineTest } from '../../../src/cli/run/top/top.ts';
import type { Reading } from '../../../src/model/core/reading.ts';

const quiet: Reading = { level: 'unknown', unknown: { reason: 'no-observations' } };
const slowOnce: Reading = { value: 0.6, level: 'unknown' };
const slow: Reading = { value: 0.6, level: 'critical' };
const hidden: Reading = { level: 'unknown', unknown: { reason: 'no-metrics' } };

/** Counts the views, half a second apart, until the line is printed. */
function countViewsUntilPrinted(...disks: readonly Reading[]): number {
  const isWhole = createStatusLineTest();
  const views = Array.from({ length: 9 }, (_, index) => {
    const walFsyncP99 = disks[Math.min(index, disks.length - 1)] ?? expect.fail('a disk is given');
    const member = makeMemberView('cp-1', { readings: { ...makeReadings(), walFsyncP99 } });
    return makeClusterView([makeMemberView('cp-2'), member], { at: viewTimeMs + index * 500 });
  });
  return views.findIndex(isWhole) + 1;
}

test.each([
  ['at once where the disks are judged', [slow], 1],
  ['at once where no page tells', [hidden], 1],
  ['with the second slow write', [slowOnce, slow], 2],
  ['after the usual two seconds where nothing is written', [quiet], 4],
  ['after them where one slow write stays alone', [quiet, slowOnce], 4],
])('a single line is printed %s', (_, disks, views) => {
  expect(countViewsUntilPrinted(...disks)).toBe(views);
});

test('a single line waits for the inspection of this host, up to two seconds', () => {
  const { sample } = makeMemberView('cp-1');
  const member = makeMemberView('cp-1', { sample: { ...sample, host: { upSeconds: 1, isStartPending: true } } });
  const views = [0, 500, 1000, 1500].map((ms) => makeClusterView([member], { at: viewTimeMs + ms }));
  expect(views.map(createStatusLineTest())).toEqual([false, false, false, true]);
});
