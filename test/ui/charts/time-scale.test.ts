import { expect, test } from 'vitest';
import { drawAxis } from '../../../src/ui/charts/time-axis.tsx';
import { fitTimeScale, getColumnSeconds, maxSpanSeconds, spreadBuckets } from '../../../src/ui/charts/time-scale.ts';
import { toLineTexts } from '../panes/fixtures.ts';
import { plainDisplay } from '../render.ts';

const fitScale = (history: number, intervalSeconds = 2, max: number = maxSpanSeconds.chart) =>
  fitTimeScale({ intervalSeconds, watchedSeconds: history }, 70, max);

test.each([
  [0, 105],
  [105, 105],
  [106, 140],
  [200, 210],
  [300, 420],
  [3600, 700],
])('with %i s of history, 70 columns cover %i s', (history, seconds) => {
  expect(Math.round(70 * getColumnSeconds(fitScale(history)))).toBe(seconds);
});

test('a zoomed chart covers up to an hour, and a bucket holds at least three polls', () => {
  expect(70 * getColumnSeconds(fitScale(3600, 2, maxSpanSeconds.zoomed))).toBeGreaterThanOrEqual(3600);
  expect(fitScale(0, 30).bucketSeconds).toBe(90);
});

test('the newest bucket is complete, and the oldest may be partial', () => {
  expect(spreadBuckets([...'abc'], { columns: 7, bucketSeconds: 4, stretch: 3 }).join('')).toBe('abbbccc');
});

test('the axis has round times at their true columns, and marks where there is room', () => {
  const time = { columns: 60, bucketSeconds: 6, stretch: 1 };
  const axis = (...columns: number[]) => {
    const marks = columns.map((column) => ({ column, text: 'cp-2 down', tone: 'dim' as const }));
    return toLineTexts([drawAxis({ area: { columns: 62, rows: 1, display: plainDisplay }, time, marks })])[0];
  };
  expect(axis()).toBe(`  ${'-6m'.padEnd(20)}${'-4m'.padEnd(20)}${'-2m'.padEnd(17)}now`);
  expect(axis(35, 30)).toMatch(/^ {2}-6m +-4m +cp-2 down \^ +-2m +now$/);
  expect(axis(5)).toMatch(/^ {2}-6m {2}\^ /);
});
