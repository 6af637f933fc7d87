/** `at` is wall ms, and `mono` is elapsed ms. */
export type SampleTime = { readonly sampleNumber: number; readonly at: number; readonly mono: number };

/** The first sample with a new value. `previousAt` is the wall ms of the last sample with the old value. */
export type ValueChange<T> = SampleTime & { readonly previousAt?: number | undefined; readonly value: T };

/** A value over time: only its changes are kept, and it can be read at any sample. */
export type ValueChanges<T> = {
  record(time: SampleTime, value: T): void;
  at(sampleNumber: number): ValueChange<T> | undefined;
  /** Changes up to sample `sampleNumber`, oldest first. */
  upTo(sampleNumber: number): readonly ValueChange<T>[];
  /** Inserts older changes, which are visible from sample `sampleNumber` on. */
  prepend(sampleNumber: number, older: readonly ValueChange<T>[]): void;
  /** Replaces every value, oldest first. */
  rewrite(map: (value: T) => T): void;
  /** Drops the changes that no sample from `sampleNumber` on needs. */
  evictBefore(sampleNumber: number): void;
};

const evictionBatch = 256;

export function createValueChanges<T>(isEqual = (a: T, b: T) => a === b, maxChanges = 2000): ValueChanges<T> {
  const changes: ValueChange<T>[] = [];
  let previousAt: number | undefined;
  /** The list as it was before `prepend`, which earlier samples still return. */
  let earlier = { until: 0, changes: [] as readonly ValueChange<T>[] };
  return {
    record({ sampleNumber, at, mono }, value) {
      const last = changes.at(-1);
      if (!last || !isEqual(last.value, value)) {
        changes.push({ sampleNumber, at, mono, previousAt, value });
        if (changes.length > maxChanges) changes.shift();
      }
      previousAt = at;
    },
    at: (sampleNumber) => changes.findLast((change) => change.sampleNumber <= sampleNumber),
    upTo(sampleNumber) {
      if (sampleNumber < earlier.until) return earlier.changes.filter((change) => change.sampleNumber <= sampleNumber);
      if ((changes[changes.length - 1]?.sampleNumber ?? 0) <= sampleNumber) return changes;
      return changes.slice(0, changes.findLastIndex((change) => change.sampleNumber <= sampleNumber) + 1);
    },
    prepend(sampleNumber, older) {
      earlier = { until: sampleNumber, changes: [...changes] };
      changes.unshift(...older);
    },
    rewrite(map) {
      for (const [index, change] of changes.entries()) changes[index] = { ...change, value: map(change.value) };
    },
    evictBefore(sampleNumber) {
      // Dropping many at once is cheaper than shifting the array for each.
      while ((changes[evictionBatch]?.sampleNumber ?? Number.POSITIVE_INFINITY) <= sampleNumber)
        changes.splice(0, evictionBatch);
    },
  };
}
