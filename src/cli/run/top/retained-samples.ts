import type { Monitor } from '../../../model/monitor.ts';
import type { ClusterSample } from '../../../model/sample/sample.ts';

/** `first` and `last` are sample numbers, both inclusive. */
export const listRetainedSamples = (monitor: Monitor, first: number, last: number): ClusterSample[] =>
  Array.from({ length: last - first + 1 }, (_, offset) => monitor.sampleAt(first + offset) ?? []).flat();
