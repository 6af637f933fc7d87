/** Returns the lower median, or 0 for an empty list. */
export const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[Math.floor((values.length - 1) / 2)] ?? 0;

export function sum(values: readonly number[]): number {
  let total = 0;
  for (let index = 0; index < values.length; index += 1) total += values[index] ?? 0;
  return total;
}

export function sumBy<T>(items: readonly T[], select: (item: T) => number): number {
  let total = 0;
  for (const item of items) total += select(item);
  return total;
}

/** `min` wins if it exceeds `max`, as it does for the last index of an empty list. */
export const clamp = (value: number, min: number, max: number): number => Math.max(min, Math.min(max, value));

/** Uses the nearest-rank method. Returns undefined for an empty array. */
export const pickQuantile = (sorted: Float64Array, fraction: number): number | undefined =>
  sorted[Math.max(0, Math.ceil(sorted.length * fraction) - 1)];
