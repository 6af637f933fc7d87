import type { ClusterSample, MemberSample, MetricsSample } from '../sample/sample.ts';
import { readAt, restartedBetween } from './process-start.ts';

/**
 * Returns a function that takes one member's samples in order. If the counters were reset since the member's previous
 * metrics page, it returns the number of the sample with that page.
 */
export function createResetDetector(): (
  number: number,
  sample: ClusterSample,
  member: MemberSample,
) => number | undefined {
  let previous: { readonly number: number; readonly page: MetricsSample; readonly at: number } | undefined;
  return (number, sample, { metrics: page }) => {
    const before = previous;
    // A page that another daemon passed on appears in several samples.
    if (page === undefined || (page.relay && page.mono === before?.page.mono)) return undefined;
    previous = { number, page, at: readAt(sample, page) };
    return before && restartedBetween(before.page.set, page.set, before.at) ? before.number : undefined;
  };
}
