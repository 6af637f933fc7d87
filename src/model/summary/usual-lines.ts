import { usualFactor } from '../metrics/latency/allowance.ts';
import { isExpectedLatency } from '../metrics/latency/judgment.ts';
import type { LineCounts } from '../sample/log-sample.ts';
import type { ClusterView, MemberView } from '../view/view.ts';

/** The time over which a line's weight in `recentCount` decays. */
export const recentCountSeconds = 900;

/** What a running or recorded cluster has shown about its latency until `at`. */
export type KnownLatency = Pick<ClusterView, 'at'> & { readonly members: readonly MemberLatencyView[] };
type MemberLatencyView = Pick<MemberView, 'latency' | 'slowness'>;

/** One burst of slow fsyncs causes about this many lines on a quiet cluster. */
const burstLines = 10;

/** Whether the metrics of the cluster show that it always logs about this many of these lines. */
export function areLinesUsual(counts: LineCounts, view: KnownLatency | undefined): boolean {
  const { countedBy, count, recentCount = count, largeCount, lastStallAt = Number.NEGATIVE_INFINITY } = counts;
  if (countedBy === undefined || !view?.members.some(hasUsualExcess)) return false;
  const hasStalled = view.at - lastStallAt < recentCountSeconds * 1000;
  if (hasStalled || largeCount || view.members.some(({ slowness }) => slowness)) return false;
  const judgments = view.members.flatMap(({ latency }) =>
    Object.entries(latency?.judgments ?? {}).flatMap(([metric, judgment]) => (metric === countedBy ? judgment : [])),
  );
  const usualRate = Math.max(...judgments.map(({ usual = 0 }) => usual));
  return judgments.every(isExpectedLatency) && recentCount <= usualFactor * usualRate * recentCountSeconds + burstLines;
}

const hasUsualExcess = ({ latency }: MemberLatencyView): boolean =>
  Object.values(latency?.judgments ?? {}).some(({ standing }) => standing);
