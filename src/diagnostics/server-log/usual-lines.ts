import { usualFactor } from '../../model/metrics/latency/allowance.ts';
import { isExpectedLatency } from '../../model/metrics/latency/judgment.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { type LineStats, recentCountSeconds } from './line-stats.ts';
import type { LogKind } from './patterns/log-pattern.ts';
import { describeLargeResponses } from './slow-requests.ts';

/** What a running or recorded cluster has shown about its latency until `at`. */
export type KnownLatency = Pick<ClusterView, 'at'> & { readonly members: readonly MemberLatencyView[] };
type MemberLatencyView = Pick<MemberView, 'latency' | 'slowness'>;

/** One burst of slow fsyncs causes about this many lines on a quiet cluster. */
const burstLines = 10;

/** Whether the metrics of the cluster show that it always logs about this many of these lines. */
export function areLinesUsual(
  { countedBy }: Pick<LogKind, 'countedBy'>,
  stats: LineStats,
  view: KnownLatency | undefined,
): boolean {
  if (countedBy === undefined || !view?.members.some(hasUsualExcess)) return false;
  const { count, recentCount = count, lastStallAt = Number.NEGATIVE_INFINITY } = stats;
  const hasStalled = view.at - lastStallAt < recentCountSeconds * 1000;
  if (hasStalled || describeLargeResponses(stats) || view.members.some(({ slowness }) => slowness)) return false;
  const judgments = view.members.flatMap(({ latency }) => latency?.judgments[countedBy] ?? []);
  const usualRate = Math.max(...judgments.map(({ usual = 0 }) => usual));
  return judgments.every(isExpectedLatency) && recentCount <= usualFactor * usualRate * recentCountSeconds + burstLines;
}

const hasUsualExcess = ({ latency }: MemberLatencyView): boolean =>
  Object.values(latency?.judgments ?? {}).some(({ standing }) => standing);
