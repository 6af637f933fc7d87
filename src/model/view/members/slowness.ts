import { formatValue } from '../../../util/format.ts';
import type { Reading } from '../../core/reading.ts';
import { isBreached } from '../../core/severity.ts';
import { timings } from '../../core/timings.ts';
import { getProcessAge } from '../../history/episodes/process-start.ts';
import { computeBucketIncrease } from '../../history/increase.ts';
import { findLastScrapeOfProcess } from '../../history/member-history.ts';
import type { Moment } from '../../history/moment.ts';
import { rttAssessmentSeconds } from '../../metrics/evaluate-round-trip.ts';
import { createMetricContext, type MetricContext } from '../../metrics/evaluation.ts';
import { measureQuorumWait, roundTripFamily } from '../../metrics/first-round-trip.ts';
import { establishedSeconds, usualFactor } from '../../metrics/latency/allowance.ts';
import { compareWithUsual } from '../../metrics/latency/read-latency.ts';
import { countAbove } from '../../metrics/quantile.ts';
import { withLevel } from '../../metrics/read-metric.ts';
import { type MetricId, metricRegistry } from '../../metrics/registry.ts';
import type { MemberSample } from '../../sample/sample.ts';
import { type MemberReadings, type ReadingOptions, readMemberMetrics } from '../readings.ts';

/** The measurement that makes a member slow. `excess` is its ratio to the default warning threshold. */
export type Slowness = {
  readonly metric: keyof typeof slownessLabels;
  readonly seconds: number;
  readonly excess: number;
  /** A quorum can rely on the member nevertheless. See `isTolerable`. */
  readonly isTolerable: boolean;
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
    const reading = latencies[metric];
    if (reading === undefined || !isBreached(reading.level)) return [];
    const { value: seconds = 0 } = reading;
    const excess = seconds / getWarningSeconds(metric);
    return { metric, seconds, excess, isTolerable: isTolerable(metric, reading, own.context) };
  });
  const harmful = slow.filter((slowness) => !slowness.isTolerable);
  const candidates = harmful.length > 0 ? harmful : slow;
  // A slow fsync makes commits slow too, and the two would take turns on the screen.
  const hasSlowFsync = candidates.some(({ metric }) => metric === 'walFsyncP99');
  return candidates
    .filter(({ metric }) => !hasSlowFsync || metric !== 'backendCommitP99')
    .sort((a, b) => b.excess - a.excess)[0];
}

/**
 * etcd wants an election timeout of five heartbeats, which a slow fsync delays, and of ten RTTs. The p99 of an RTT is
 * near the upper bound of its bucket, which overstates it. A backend commit delays applies, but no heartbeat.
 */
const electionMargins = { walFsyncP99: 5, backendCommitP99: 2, peerRttP99: 8 } as const;
const defaultElectionMs = 1000;

/** Up to this multiple of its threshold, a disk neither delays a heartbeat nor makes a request slow. */
const harmlessDiskFactor = 5;

/** A slow RTT is lasting once it has this many records. etcd makes four a minute, so this is an hour. */
const minLastingRecords = 240;

/** A latency endangers a quorum if it leaves little margin to the election timeout, or can be a fault in progress. */
function isTolerable(metric: Slowness['metric'], reading: Reading, { moment, member }: MetricContext): boolean {
  const { value = Number.POSITIVE_INFINITY, usual } = reading;
  const { members } = moment.sample;
  const electionMs = Math.min(...members.map(({ flags }) => flags?.electionMs ?? defaultElectionMs));
  if (value * electionMargins[metric] > electionMs / 1000) return false;
  const isUsual = usual !== undefined && compareWithUsual(reading, 'seconds') === undefined;
  if (metric === 'peerRttP99')
    return (
      isUsual || listPeerIds(moment, member).every((id) => countRecords(member, id, value / 2) >= minLastingRecords)
    );
  const isEstablished = member.metrics !== undefined && getProcessAge(member.metrics, moment.at) >= establishedSeconds;
  return value <= harmlessDiskFactor * getWarningSeconds(metric) || (isUsual && isEstablished);
}

const listPeerIds = ({ sample }: Moment, member: MemberSample): readonly string[] =>
  sample.members.flatMap(({ id }) => (id === member.id ? [] : id));

/** How many RTTs above `seconds` the member has recorded for a peer since its start. */
function countRecords({ metrics }: MemberSample, peerId: string, seconds: number): number {
  const page = metrics?.set;
  const buckets =
    page && computeBucketIncrease({ from: page, to: page, restarted: true }, roundTripFamily, { To: peerId });
  return buckets ? countAbove(buckets, seconds) : 0;
}

/**
 * It takes a minute to assess an RTT, so a new process could pass a member that an older one refuses. That needs slow
 * round trips on every link, which a fast read or the histograms since the member's start can rule out at once.
 */
export function canHaveSlowNetwork({ context: { moment, member }, links }: MeasuredMember): boolean {
  if (!member.metrics || moment.historySeconds(rttAssessmentSeconds) > timings.gateWindowSeconds) return false;
  const warning = getWarningSeconds('peerRttP99');
  if ((measureQuorumWait(moment, member.id) ?? Infinity) < warning / 2) return false;
  const wasSlow = (id: string): boolean => countRecords(member, id, warning) >= minSlowRecords;
  return listPeerIds(moment, member).every(wasSlow) && links.every(({ level }) => level === 'unknown');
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
  const { usual } = links.find((link) => link.value === value) ?? {};
  return isShared && reading.level === 'warning' ? undefined : { ...reading, usual };
}

/** A slow RTT counts only if two records in a row show it. */
const minSlowRecords = 2;

const getWarningSeconds = (metric: MetricId): number => metricRegistry[metric].levels?.warning ?? 1;
