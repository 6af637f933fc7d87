/** Uses the nearest-rank method. Returns undefined for an empty array. */
export const pickQuantile = (sorted: Float64Array, fraction: number): number | undefined =>
  sorted[Math.max(0, Math.ceil(sorted.length * fraction) - 1)];
