import { clamp, sum } from '../../util/math.ts';
import type { BucketIncrease } from '../history/increase.ts';

/** One histogram per time bucket, oldest first. Undefined is a gap. */
export type Histograms = readonly (BucketIncrease | undefined)[];

/** A row has the histogram buckets in (`low`, `high`], in seconds. */
export type HeatmapRow = { readonly low: number; readonly high: number };

/** The lowest row also takes the faster buckets, if they have less than this share of a member's operations. */
const minBottomShare = 0.05;

/**
 * Returns `minRows` to `maxRows` rows that cover all observations of all members, lowest first. If there are more
 * buckets than rows, neighbors share a row, starting with the tail.
 */
export function fitHeatmapRows(
  members: readonly Histograms[],
  maxRows: number,
  minRows = maxRows,
): readonly HeatmapRow[] {
  const bounds = members.flat().find((histogram) => histogram !== undefined)?.bounds ?? [];
  const totals = members.map((histograms) => sumCounts(histograms, bounds)).filter((counts) => sum(counts) > 0);
  if (totals.length === 0) return [];
  const last = Math.max(...totals.map((counts) => counts.findLastIndex((count) => count > 0)));
  const bottom = Math.min(...totals.map(findBottom));
  const count = Math.min(clamp(last - bottom + 1, minRows, maxRows), bounds.length);
  // Spare rows go above the data, so that a healthy disk is low.
  const first = Math.min(bottom, bounds.length - count);
  const buckets = Math.max(count, last - first + 1);
  const [size, wider] = [Math.floor(buckets / count), buckets % count];
  const getHigh = (row: number) => bounds[first + (row + 1) * size + Math.max(0, row + 1 - count + wider) - 1] ?? 0;
  return Array.from({ length: count }, (_, row) => ({ low: row === 0 ? 0 : getHigh(row - 1), high: getHigh(row) }));
}

function sumCounts(histograms: Histograms, bounds: readonly number[]): number[] {
  const totals = bounds.map(() => 0);
  for (const { bounds: own = [], counts = [] } of histograms.filter((one) => one !== undefined))
    for (let index = 0, row = 0; index < own.length; index += 1) {
      // Members can have different buckets, so each goes into the row that contains its upper bound.
      while ((bounds[row] ?? Number.NaN) < (own[index] ?? 0)) row += 1;
      if (row < totals.length) totals[row] = (totals[row] ?? 0) + (counts[index] ?? 0);
    }
  return totals;
}

function findBottom(counts: readonly number[]): number {
  let rest = minBottomShare * sum(counts);
  return counts.findIndex((count) => {
    rest -= count;
    return rest < 0;
  });
}

function countInRow({ bounds, counts }: BucketIncrease, { low, high }: HeatmapRow): number {
  let total = 0;
  for (let index = 0; (bounds[index] ?? Number.NaN) <= high; index += 1)
    if ((bounds[index] ?? 0) > low) total += counts[index] ?? 0;
  return total;
}

/** The share of a column's operations above which each shade begins. Even a single operation has a shade. */
export const shadeShares: readonly number[] = [0, 0.02, 0.15, 0.4, 0.7];

/** Returns an index of `shadeShares`, or -1 if the cell is empty. */
export function pickShade(histogram: BucketIncrease | undefined, row: HeatmapRow): number {
  const count = histogram ? countInRow(histogram, row) : 0;
  if (histogram === undefined || count === 0) return -1;
  const total = sum(histogram.counts);
  return shadeShares.findLastIndex((share) => count > share * total);
}

/** The upper bound in at most three characters: "512" (ms), "2s", ">8s". */
export function formatRowBound({ low, high }: HeatmapRow): string {
  if (!Number.isFinite(high)) return low < 1 ? 'inf' : `>${Math.round(low)}s`;
  return high < 1 ? String(Math.round(high * 1000)) : `${Math.round(high)}s`;
}
