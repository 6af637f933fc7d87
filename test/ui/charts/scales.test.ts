import { expect, test } from 'vitest';
import {
  fitLinearScale,
  fitTimeScale,
  getColumnSeconds,
  getThresholdScale,
  maxSpanSeconds,
  scaleValue,
  spreadBuckets,
} from '../../../src/ui/charts/scales.ts';
import { drawAxis } from '../../../src/ui/charts/time-axis.tsx';
import { plainLook } from '../drawn.ts';
import { textOf } from '../panes/stage.ts';

const scaleFor = (history: number, intervalSeconds = 2, max: number = maxSpanSeconds.chart) =>
  fitTimeScale({ intervalSeconds, leader: { changes: 0, coveredSeconds: history, spans: [] } }, 70, max);

test.each([
  [0, 105],
  [105, 105],
  [106, 140],
  [200, 210],
  [300, 420],
  [3600, 420],
])('with %i s of history, 70 columns cover %i s', (history, seconds) => {
  expect(Math.round(70 * getColumnSeconds(scaleFor(history)))).toBe(seconds);
});

test('a zoomed chart covers up to an hour, and a bucket holds at least three polls', () => {
  expect(70 * getColumnSeconds(scaleFor(3600, 2, maxSpanSeconds.zoomed))).toBeGreaterThanOrEqual(3600);
  expect(scaleFor(0, 30).bucketSeconds).toBe(90);
});

test('the newest bucket is complete, and the oldest may be partial', () => {
  expect(spreadBuckets([...'abc'], { columns: 7, bucketSeconds: 4, stretch: 3 }).join('')).toBe('abbbccc');
});

test('the axis has round times at their true columns, and marks where there is room', () => {
  const time = { columns: 60, bucketSeconds: 6, stretch: 1 };
  const axis = (...columns: number[]) => {
    const marks = columns.map((column) => ({ column, text: 'cp-2 down', tone: 'dim' as const }));
    return textOf([drawAxis({ area: { columns: 62, rows: 1, display: plainLook }, time, marks })])[0];
  };
  expect(axis()).toBe(`  ${'-6m'.padEnd(20)}${'-4m'.padEnd(20)}${'-2m'.padEnd(17)}now`);
  expect(axis(35, 30)).toMatch(/^ {2}-6m +-4m +cp-2 down \^ +-2m +now$/);
  expect(axis(5)).toMatch(/^ {2}-6m {2}\^ /);
});

test('a linear scale ends at the next round number, and ignores what is not finite', () => {
  const tops = [[], [0], [0.13, Number.NaN, Number.POSITIVE_INFINITY], [21], [700]].map(
    (values) => fitLinearScale(values).max,
  );
  expect(tops).toEqual([1, 1, 0.2, 30, 1000]);
});

test('only an upper threshold gives a fixed scale', () => {
  expect(getThresholdScale({ warning: 0.01, critical: 0.5 })).toEqual({ threshold: 0.01, max: 0.5 });
  expect(getThresholdScale({ critical: 4 })).toEqual({ threshold: 4, max: 40 });
  expect([
    getThresholdScale({ warning: 5, below: true }),
    getThresholdScale({ warning: 0 }),
    getThresholdScale(),
  ]).toEqual([undefined, undefined, undefined]);
});

test('every scale starts at zero and clips at its ends', () => {
  for (const scale of [{ max: 10 }, { threshold: 1, max: 10 }])
    expect([0, -1, Number.NaN, 10, 99].map((value) => scaleValue(value, scale))).toEqual([0, 0, 0, 1, 1]);
});
