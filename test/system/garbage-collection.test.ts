import { expect, test } from 'vitest';
import { createGarbageCollection } from '../../src/system/garbage-collection.ts';

test('collects garbage periodically, not after each sample', () => {
  let now = 0;
  const collected: number[] = [];
  const collect = createGarbageCollection(
    () => collected.push(now),
    () => now,
    () => 80e6,
  );
  for (; now <= 30_000; now += 2000) collect();
  expect(collected).toEqual([6000, 14_000, 22_000, 30_000]);
});

test('a full collection runs every two minutes', () => {
  let now = 0;
  const full: number[] = [];
  const collect = createGarbageCollection(
    (isFull) => isFull && full.push(now),
    () => now,
    () => 80e6,
  );
  for (; now <= 300_000; now += 15_000) collect();
  expect(full).toEqual([120_000, 240_000]);
});

test.each([
  [500, 60],
  [1, 200],
])('with a sample every %i ms, a full collection runs every %i samples', (ms, samples) => {
  let now = 0;
  const full: number[] = [];
  const collect = createGarbageCollection(
    (isFull) => isFull && full.push(now / ms),
    () => now,
    () => 80e6,
  );
  for (now = ms; now <= 2 * samples * ms; now += ms) collect();
  expect(full).toEqual([samples, 2 * samples]);
});

test('a full collection runs sooner while the memory grows', () => {
  let now = 0;
  const full: number[] = [];
  const collect = createGarbageCollection(
    (isFull) => isFull && full.push(now),
    () => now,
    () => 80e6 + 200 * Math.min(now, 70_000),
  );
  for (now = 2000; now <= 200_000; now += 2000) collect();
  expect(full).toEqual([32_000, 64_000, 184_000]);
});

test('does not force collection on Node.js', () => {
  let now = 0;
  const collect = createGarbageCollection(undefined, () => now);
  now = 60_000;
  expect(collect).not.toThrow();
});
