import type { Levels } from '../../model/metrics/registry.ts';

/**
 * The vertical scale of a chart, which starts at zero. With a threshold, it is linear up to the threshold and logarithmic from there to `max`.
 * Such a scale never changes, so members and days can be compared.
 */
export type ValueScale = { readonly max: number; readonly threshold?: number | undefined };

type Values = readonly (number | undefined)[];

/** Returns the fixed scale of a metric, or undefined if it has no upper threshold. */
export function thresholdScale({ warning, critical, below }: Levels = {}): ValueScale | undefined {
  const threshold = warning ?? critical;
  if (!threshold || below) return undefined;
  return { threshold, max: critical !== undefined && critical > threshold ? critical : 10 * threshold };
}

/** Returns a linear scale up to the next of 1, 2, 3, 5, 10, ... so that it stays the same while the values move a little. */
export function linearScale(values: Values, minimum = 0): ValueScale {
  const highest = findHighest([minimum, ...values]);
  if (!highest) return { max: 1 };
  const unit = 10 ** Math.floor(Math.log10(highest) + 1e-9);
  return { max: unit * ([1, 2, 3, 5].find((step) => step >= highest / unit - 1e-9) ?? 10) };
}

/** Returns the height of a value, from 0 to 1. `thresholdHeight` is the height of the threshold. */
export function heightOf(value: number, { max, threshold }: ValueScale, thresholdHeight = 0.5): number {
  const height =
    threshold === undefined
      ? value / max
      : value <= threshold
        ? (value / threshold) * thresholdHeight
        : thresholdHeight + (Math.log(value / threshold) / Math.log(max / threshold)) * (1 - thresholdHeight);
  return height > 0 ? Math.min(1, height) : 0;
}

export function findHighest(values: Values): number | undefined {
  let highest: number | undefined;
  for (const value of values)
    if (value !== undefined && Number.isFinite(value) && (highest === undefined || value > highest)) highest = value;
  return highest;
}
