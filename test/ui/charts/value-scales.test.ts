import { expect, test } from 'vitest';
import {
  fitLinearScale,
  fitRange,
  fitRateScale,
  fitStripScale,
  getHeight,
} from '../../../src/ui/charts/value-scales.ts';

const fsync = { warning: 0.01, critical: 0.5 };
const repeat = (value: number, count: number) => new Array(count).fill(value);

test('a linear scale ends at the next round number, and ignores what is not finite', () => {
  const lists = [[], [0], [0.17, Number.NaN, Number.POSITIVE_INFINITY], [21], [101], [700]];
  expect(lists.map((values) => fitLinearScale(values, 1).max)).toEqual([1, 1, 0.2, 30, 150, 1000]);
});

test('a steady rate fills at most half of its chart', () => {
  expect(fitRateScale(repeat(2.2, 60), 4).max).toBe(5);
});

test('an old peak sets the scale of a rate, unless it would flatten a change in progress', () => {
  const history = [2000, ...repeat(2, 50)];
  expect(fitRateScale(history, 4).max).toBe(2000);
  expect(fitRateScale([...history, 10, 10], 4).max).toBe(30);
});

test.each([
  [1, 2],
  [2, 4],
  [3, 8],
  [6, 16],
])('in %i rows, the threshold is %i eighths high whatever the values are', (rows, height) => {
  for (const values of [[], [0.00099], [0.004, 0.2], [0.00099, 8.192]]) {
    const scale = fitStripScale(values, rows, 'seconds', fsync);
    expect([getHeight(0.01, scale), getHeight(0.0101, scale)]).toEqual([height, height + 1]);
  }
});

test('a log scale grows to hold every value', () => {
  expect(fitStripScale([0.003], 2, 'seconds', fsync)).toMatchObject({ kind: 'log', min: 0.0005, max: 0.5 });
  expect(fitStripScale([0.00013, 4], 2, 'seconds', fsync)).toMatchObject({ min: expect.closeTo(0.0001, 9), max: 5 });
  expect(fitStripScale([0.002], 2, 'seconds')).toEqual({ kind: 'log', steps: 15, min: 0.002, max: 0.05 });
  expect(fitStripScale([0.2], 2, 'cores').kind).toBe('linear');
});

test('every value has a height within the chart', () => {
  for (const scale of [fitLinearScale([10], 1), fitStripScale([0.003], 1, 'seconds', fsync)])
    expect([0, -1, Number.NaN, 99].map((value) => getHeight(value, scale))).toEqual([1, 1, 1, scale.steps]);
});

test('the range of a line fits its values, but does not magnify noise', () => {
  const mebi = 2 ** 20;
  const toMebi = (values: number[]) => Object.values(fitRange(values, 'bytes')).map((end) => end / mebi);
  expect(toMebi([258.4 * mebi, 269 * mebi])).toEqual([258, 270]);
  expect(toMebi([412 * mebi, 412 * mebi + 4096])).toEqual([412, 422]);
  expect(fitRange([0, undefined], 'count')).toEqual({ min: 0, max: 1 });
});
