import { expect, test } from 'vitest';
import { withLevel } from '../../../src/model/metrics/read-metric.ts';

const bounds = [0.008, 0.016, 0.032, Number.POSITIVE_INFINITY];

test.each([
  [[148, 0, 2, 0], { count: 2, needed: 5, isExact: true }],
  [[140, 8, 2, 0], { count: 2, needed: 5, isExact: false }],
  [[4, 0, 2, 0], { count: 2, needed: 3, isExact: true }],
  [[145, 0, 5, 0], undefined],
])('a p99 over its threshold with the buckets %j counts %j', (counts, slow) => {
  const reading = withLevel({ value: 0.024, bucket: [0.016, 0.032], buckets: { bounds, counts } }, { warning: 0.01 });
  expect(reading.slow).toEqual(slow);
  expect(reading.level).toBe(slow ? 'unknown' : 'warning');
});
