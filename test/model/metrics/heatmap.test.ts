import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { fitHeatmapRows, formatRowBound, pickShade } from '../../../src/model/metrics/heatmap.ts';

const bounds = [...Array.from({ length: 14 }, (_, index) => 0.001 * 2 ** index), Number.POSITIVE_INFINITY];
const toHistogram = (counts: Record<number, number>) => ({
  bounds,
  counts: bounds.map((_, index) => counts[index] ?? 0),
});

const histogram = fc
  .array(fc.tuple(fc.nat(14), fc.integer({ min: 1, max: 100_000 })), { minLength: 1, maxLength: 4 })
  .map((entries) => toHistogram(Object.fromEntries(entries)));
const members = fc.array(fc.array(histogram, { minLength: 1, maxLength: 5 }), { minLength: 1, maxLength: 3 });

test('every observation has a shade in exactly one row, however few rows there are', () =>
  fc.assert(
    fc.property(members, fc.integer({ min: 1, max: 20 }), (all, maxRows) => {
      const rows = fitHeatmapRows(all, maxRows);
      expect(rows).toHaveLength(Math.min(maxRows, bounds.length));
      for (const column of all.flat())
        for (const bound of bounds.filter((_, index) => column.counts[index])) {
          const own = rows.filter(({ low, high }) => bound > low && bound <= high);
          expect(own.map((row) => pickShade(column, row) >= 0)).toEqual([true]);
        }
    }),
  ));

test('a healthy disk is at the bottom, and the tail shares rows first', () => {
  const label = (counts: Record<number, number>) => fitHeatmapRows([[toHistogram(counts)]], 4).map(formatRowBound);
  expect(label({ 0: 1, 2: 90, 3: 9 })).toEqual(['4', '8', '16', '32']);
  expect(label({ 1: 90, 6: 1 })).toEqual(['2', '4', '16', '64']);
  expect(label({ 14: 1 })).toEqual(['2s', '4s', '8s', '>8s']);
});

test('members without observations have no rows', () =>
  expect(fitHeatmapRows([[undefined, toHistogram({})]], 4)).toEqual([]));
