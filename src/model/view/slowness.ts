import { formatValue } from '../../util/format.ts';
import type { Reading } from '../core/reading.ts';
import { isBreached } from '../core/severity.ts';
import { timings } from '../core/timings.ts';
import { computeBucketIncrease } from '../history/increase.ts';
import { findLastScrapeOfProcess } from '../history/member-history.ts';
import { rttAssessmentSeconds } from '../metrics/evaluate-round-trip.ts';
import { createMetricContext, type MetricContext } from '../metrics/evaluation.ts';
import { measureQuorumWait, roundTripFamily } from '../metrics/first-round-trip.ts';
import { usualFactor } from '../metrics/latency/allowance.ts';
import { countAbove } from '../metrics/quantile.ts';
import { withLevel } from '../metrics/read-metric.ts';
import { type MetricId, metricRegistry } from '../metrics/registry.ts';
import type { MemberSample } from '../sample/sample.ts';
import { type MemberReadings, type ReadingOptions, readMemberMetrics } from './readings.ts';

/** The measurement that makes a member too slow to rely on. `excess` is its ratio to the default warning threshold. */
export type Slowness = {
  readonly metric: keyof typeof slownessLabels;
  readonly seconds: number;
  readonly excess: number;
};

const slownessLabels = {
  walFsyncP99: 'fsync p99',
  backendCommitP99: 'commit p99',
  peerRttP99: 'peer RTT',
} as const;

/** "fsync p99 505 ms" */
export const formatSlowness = ({ metric, seconds }: Slowness): string =>
  `${slownessLabels[metric]} ${formatValue(seconds, 'seconds')}`;

type MeasuredMember = MemberReadings & { readonly context: MetricContext };

/** Returns the member's worst latency among those that `metrics/latency` judges to be slow. */
export function findSlowness(
  own: MeasuredMember,
  otherVoters: readonly MeasuredMember[],
  options: ReadingOptions,
): Slowness | undefined {
  const { read, links } = recallReadings(own.context, options) ?? own;
  const latencies: Readonly<Record<Slowness['metric'], Reading | undefined>> = {
    walFsyncP99: read('walFsyncP99'),
    backendCommitP99: read('backendCommitP99'),
    peerRttP99: findSlowLink(links, otherVoters),
  };
  const slow = (Object.keys(latencies) as Slowness['metric'][]).flatMap((metric) => {
    const { level = 'unknown', value: seconds = 0 } = latencies[metric] ?? {};
    return isBreached(level) ? { metric, seconds, excess: seconds / getWarningSeconds(metric) } : [];
  });
  // A slow fsync makes commits slow too, and the two would take turns on the screen.
  const hasSlowFsync = slow.some(({ metric }) => metric === 'walFsyncP99');
  return slow
    .filter(({ metric }) => !hasSlowFsync || metric !== 'backendCommitP99')
    .sort((a, b) => b.excess - a.excess)[0];
}

/**
 * It takes a minute to assess an RTT, so a new process could pass a member that an older one refuses. That needs slow
 * round trips on every link, which a fast read or the histograms since the member's start can rule out at once.
 */
export function canHaveSlowNetwork({ context: { moment, member }, links }: MeasuredMember): boolean {
  const page = member.metrics?.set;
  if (page === undefined || moment.historySeconds(rttAssessmentSeconds) > timings.gateWindowSeconds) return false;
  if ((measureQuorumWait(moment, member.id) ?? Infinity) < getWarningSeconds('peerRttP99') / 2) return false;
  const sinceStart = { from: page, to: page, restarted: true };
  const wasSlow = ({ id }: MemberSample): boolean => {
    const buckets = computeBucketIncrease(sinceStart, roundTripFamily, { To: id });
    return buckets !== undefined && countAbove(buckets, getWarningSeconds('peerRttP99')) >= minSlowRecords;
  };
  const peers = moment.sample.members.filter(({ id }) => id !== member.id);
  return peers.every(wasSlow) && links.every(({ level }) => level === 'unknown');
}

/** A member that loses its metrics can still be slow, so its last page counts for a few minutes. */
function recallReadings({ moment, member }: MetricContext, options: ReadingOptions): MemberReadings | undefined {
  const last = findLastScrapeOfProcess(moment, member);
  if (last === undefined || moment.secondsSince(last) >= timings.rebootSeconds) return undefined;
  return readMemberMetrics(
    createMetricContext(last, last.member(member.id) ?? member, timings.gateWindowSeconds),
    options,
  );
}

/** One distant peer slows a link of every member, so the member's fastest link decides. */
function findSlowLink(links: readonly Reading[], otherVoters: readonly MeasuredMember[]): Reading | undefined {
  if (!links.some(({ level }) => isBreached(level)) || links.some(({ level }) => level === 'ok')) return undefined;
  const listValues = (readings: readonly Reading[]) => readings.flatMap(({ value }) => value ?? []);
  const value = Math.min(...listValues(links));
  const others = otherVoters.flatMap((other) => listValues(other.links));
  const reading = withLevel({ value }, metricRegistry.peerRttP99.levels);
  // If all links are about as slow, the problem is the network and not this member.
  const isShared = others.length > 0 && value <= usualFactor * Math.min(...others);
  return isShared && reading.level === 'warning' ? undefined : reading;
}

/** A slow RTT counts only if two records in a row show it. */
const minSlowRecords = 2;

const getWarningSeconds = (metric: MetricId): number => metricRegistry[metric].levels?.warning ?? 1;
