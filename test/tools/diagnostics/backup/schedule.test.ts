import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { findMaxCronGap } from '../../../../src/tools/diagnostics/backup/settings.ts';

const hours = (count: number) => count * 3600;

test.each<[string, number | undefined]>([
  ['0 */12 * * *', hours(12)],
  ['*/30 * * * *', hours(1)],
  ['15 2,8-10/2 * * *', hours(16)],
  ['0 3 * * 1-5', hours(72)],
  ['0 3 * * 7', hours(168)],
  ['0 0 1 * *', hours(31 * 24)],
  // On the first of the month, and on each Monday.
  ['0 0 1 * 1', hours(168)],
  ['@daily', hours(24)],
  ['@every 48h30m', hours(48.5)],
  ['@every day', undefined],
  ['CRON_TZ=Asia/Tokyo 0 6 ? Jan-Dec mon-fri', hours(72)],
  ['0 3 * * XYZ', undefined],
  ['0 25 * * *', undefined],
  ['0 */0 * * *', undefined],
  ['0 3 * * MON', hours(168)],
  ['0 3 * *', undefined],
  ['constructor', undefined],
  ['', undefined],
])('the longest time between two runs of %j', (schedule, seconds) => {
  expect(findMaxCronGap(schedule)).toBe(seconds);
});

test('any schedule has a positive gap or none', async () => {
  const word = fc.oneof(
    fc.constantFrom('*', '?', '0', '*/7', 'SUN', 'feb', '@every', '-1h', '0s', '9h', 'TZ=UTC'),
    fc.string(),
  );
  const hasValidGap = (words: string[]) => (findMaxCronGap(words.join(' ')) ?? 1) > 0;
  await fc.assert(fc.property(fc.array(word, { maxLength: 6 }), hasValidGap));
});
