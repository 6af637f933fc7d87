import { formatValue } from '../../util/format.ts';
import type { Reading } from '../core/reading.ts';
import { isBreached } from '../core/severity.ts';
import { timings } from '../core/timings.ts';
import { computeBucketIncrease } from '../history/increase.ts';
import { findLastScrapeOfProcess } from '../history/member-history.ts';
import { evaluateRoundTrip, roundTripFamily, rttAssessmentSeconds } from '../metrics/evaluate-round-trip.ts';
import { createMetricContext, type MetricContext } from '../metrics/evaluation.ts';
import { countAbove } from '../metrics/quantile.ts';
import { readMetric, withLevel } from '../metrics/read-metric.ts';
import { type MetricId, metricRegistry } from '../metrics/registry.ts';
import { getAccess } from '../sample/access.ts';
import type { MemberSample } from '../sample/sample.ts';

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
  linearizableReadSeconds: 'read latency',
} as const;

/** A member's latencies against the default thresholds. */
export type Latencies = Readonly<Record<Slowness['metric'], Pick<Reading, 'value' | 'level'>>>;

/** "fsync p99 505 ms" */
export const formatSlowness = ({ metric, seconds }: Slowness): string =>
  `${slownessLabels[metric]} ${formatValue(seconds, 'seconds')}`;

/**
 * `read` has the readings of `context`. A member that loses its metrics can still be slow, so its last page counts
 * for a few minutes.
 */
export function readLatencies(context: MetricContext, read: (metric: MetricId) => Reading): Latencies {
  const lastScrape = findLastScrapeOfProcess(context.moment, context.member);
  const isRecent = lastScrape !== undefined && context.moment.secondsSince(lastScrape) < timings.rebootSeconds;
  const moment = isRecent ? lastScrape : context.moment;
  const source = createMetricContext(
    moment,
    moment.member(context.member.id) ?? context.member,
    timings.gateWindowSeconds,
  );
  const readDisk = (metric: MetricId): Reading => {
    const { query, levels } = metricRegistry[metric];
    return !isRecent && context.windowSeconds === source.windowSeconds
      ? read(metric)
      : readMetric(query, source, levels);
  };
  const { value, level } = read('linearizableReadSeconds');
  return {
    walFsyncP99: readDisk('walFsyncP99'),
    backendCommitP99: readDisk('backendCommitP99'),
    peerRttP99: readFastestLink(source),
    // A read waits for the member's disk and network, so it replaces missing metrics.
    linearizableReadSeconds: { value, level: getAccess(context.member) === 'api-only' ? level : 'unknown' },
  };
}

/**
 * A member is slow above the critical threshold, or above the warning threshold if it also takes this many times as
 * long as the fastest voter. If all voters have the same modest hardware, none is less reliable than another.
 */
const slowFactor = 2;

/** Returns the member's worst measurement, or undefined if it is not slow. */
export function findSlowness(own: Latencies, otherVoters: readonly Latencies[]): Slowness | undefined {
  const slow = (Object.keys(slownessLabels) as Slowness['metric'][]).flatMap((metric) => {
    const { level, value: seconds = 0 } = own[metric];
    if (!isBreached(level)) return [];
    const others = otherVoters.flatMap((other) => other[metric].value ?? []);
    const isRead = metric === 'linearizableReadSeconds';
    // Without another measurement, a slow link says nothing about which of its ends is at fault.
    const isUsual =
      others.length === 0 ? isRead || metric === 'peerRttP99' : seconds <= slowFactor * Math.min(...others);
    // Read latency includes the network delay from etcdoc, so it counts only relative to the other voters.
    if (isUsual && (isRead || level === 'warning')) return [];
    return { metric, seconds, excess: seconds / getWarningSeconds(metric) };
  });
  return slow.sort((a, b) => b.excess - a.excess)[0];
}

/**
 * It takes a minute to assess an RTT, so a new process could pass a member that an older one refuses. That needs slow
 * round trips on every link, which the histograms since the member's start can rule out at once.
 */
export function canHaveSlowNetwork(context: MetricContext): boolean {
  const { moment, member } = context;
  const page = member.metrics?.set;
  if (page === undefined || moment.historySeconds(rttAssessmentSeconds) > timings.gateWindowSeconds) return false;
  const sinceStart = { from: page, to: page, restarted: true };
  const wasSlow = ({ id }: MemberSample): boolean => {
    const buckets = computeBucketIncrease(sinceStart, roundTripFamily, { To: id });
    return buckets !== undefined && countAbove(buckets, getWarningSeconds('peerRttP99')) >= minSlowRecords;
  };
  return listPeers(context).every(wasSlow) && readLinks(context).every(({ level }) => level === 'unknown');
}

/** One distant peer raises the round-trip time of every member, so the member's fastest link decides. */
function readFastestLink(context: MetricContext): Latencies['peerRttP99'] {
  const links = readLinks(context);
  const values = links.flatMap(({ value }) => value ?? []);
  const value = values.length === 0 ? undefined : Math.min(...values);
  const isConfirmed = links.some(({ level }) => isBreached(level));
  return isConfirmed ? withLevel({ value }, metricRegistry.peerRttP99.levels) : { value, level: 'unknown' };
}

/** A slow RTT counts only if two records in a row show it. */
const minSlowRecords = 2;

const getWarningSeconds = (metric: MetricId): number => metricRegistry[metric].levels?.warning ?? 1;

const listPeers = ({ moment, member }: MetricContext) => moment.sample.members.filter(({ id }) => id !== member.id);

const readLinks = (context: MetricContext): Reading[] =>
  listPeers(context).map(({ id }) => withLevel(evaluateRoundTrip(id, context), metricRegistry.peerRttP99.levels));
