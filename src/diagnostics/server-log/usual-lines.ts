import { usualFactor } from '../../model/metrics/latency/allowance.ts';
import { isExpectedLatency } from '../../model/metrics/latency/judgment.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { type LineStats, recentCountSeconds } from './line-stats.ts';
import type { LogKind } from './patterns/log-pattern.ts';
import { describeLargeResponses } from './slow-requests.ts';

/** One burst of slow fsyncs causes about this many lines on a quiet cluster. */
const burstLines = 10;

/** Whether the metrics of the running cluster show that it always logs about this many of these lines. */
export function areLinesUsual({ countedBy }: LogKind, stats: LineStats, view: ClusterView | undefined): boolean {
  if (countedBy === undefined || !view?.findings.some(({ isUsual }) => isUsual)) return false;
  const { count, recentCount = count, lastStallAt = Number.NEGATIVE_INFINITY } = stats;
  const hasStalled = view.at - lastStallAt < recentCountSeconds * 1000;
  if (hasStalled || describeLargeResponses(stats) || view.members.some(({ slowness }) => slowness)) return false;
  const judgments = view.members.flatMap(({ latency }) => latency?.judgments[countedBy] ?? []);
  const usualRate = Math.max(...judgments.map(({ usual = 0 }) => usual));
  return judgments.every(isExpectedLatency) && recentCount <= usualFactor * usualRate * recentCountSeconds + burstLines;
}
