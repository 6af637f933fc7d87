import { expect, test } from 'vitest';
import { estimateGroupSize } from '../../../../src/etcd/keyspace/sample-group.ts';

const large = { isLarge: true };
const other = { isLarge: false };

test('a complete read is exact', () => {
  expect(estimateGroupSize([{ ...large, count: 3, batches: [[10], [20], [60]] }], 3)).toEqual({ bytes: 90, error: 0 });
  expect(estimateGroupSize([], 0)).toEqual({ bytes: 0, error: 0 });
});

test('only objects of varying size have a margin of error', () => {
  expect(estimateGroupSize([{ ...large, count: 100, batches: [[50], [50], [50]] }], 100)).toEqual({
    bytes: 5000,
    error: 0,
  });
  const { bytes, error } = estimateGroupSize([{ ...large, count: 100, batches: [[40], [50], [60]] }], 100);
  expect(bytes).toBe(5000);
  // The standard deviation is 10, and 3 of 100 values were read. Student's t for that sample is 4.30.
  expect(error / (100 * Math.sqrt((100 * 0.97) / 3))).toBeCloseTo(4.3, 0);
});

test('objects read together count as one observation', () => {
  const estimateError = (batches: readonly (readonly number[])[]) =>
    estimateGroupSize([{ ...large, count: 1000, batches }], 1000).error;
  const apart = estimateError([[40], [40], [40], [60], [60], [60]]);
  const together = estimateError([
    [40, 40, 40],
    [60, 60, 60],
  ]);
  expect(together).toBeGreaterThan(2 * apart);
});

test('does not extrapolate from locations selected for their size', () => {
  const places = [
    { ...large, count: 1000, batches: [[900], [900]] },
    { ...other, count: 10, batches: [[100], [100]] },
    { ...other, count: 10, batches: [[120], [120]] },
  ];
  const { bytes, error } = estimateGroupSize(places, 1120);
  expect(bytes).toBe(900_000 + 1000 + 1200 + 100 * 110);
  expect(error).toBeGreaterThan(2 * 100 * Math.sqrt(200 / 2));
});
