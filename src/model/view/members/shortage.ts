import { formatBytes, formatCount, formatRatio, formatSeconds } from '../../../util/format.ts';
import { isPresent } from '../../core/step.ts';
import type { ColumnDefinition, Moment } from '../../history/moment.ts';
import type { Readings } from '../../metrics/custom-metrics.ts';
import { evaluateHostRate, evaluateQuery } from '../../metrics/evaluate-query.ts';
import { createMetricContext } from '../../metrics/evaluation.ts';
import { usualFactor } from '../../metrics/latency/allowance.ts';
import { type MetricQuery, quantile, rate } from '../../metrics/query.ts';
import { metricRegistry } from '../../metrics/registry.ts';
import {
  hasSlowResponse,
  hasSlowScrape,
  hasSlowStatus,
  isConnectionRejected,
  isHostUnreachable,
} from '../../sample/access.ts';
import type { MemberSample } from '../../sample/sample.ts';

/** A lack of CPU or memory that slows a member down. */
export type Shortage = {
  /** Members with the same summary are reported together. */
  readonly summary: string;
  /** The kernel measures all but the last, which is only a symptom. */
  readonly kind: 'memory' | 'cpu-limit' | 'busy-host' | 'steal' | 'slow-responses';
  readonly evidence: readonly string[];
  readonly explainsDiskLatency?: boolean;
  /** A mild shortage yields to any other measured problem. */
  readonly isMild?: boolean;
  /** If true, slow responses alone are enough to report the shortage. Otherwise a check must have fired too. */
  readonly isConclusive?: boolean;
};

export type ShortageSubject = {
  readonly id: string;
  readonly label: string;
  readonly sample: MemberSample;
  readonly readings: Readings;
};

/** A shortage counts as ongoing through pauses up to this long. */
const maxPauseSeconds = 8;

/** Wraps `detect` in a function that returns its last result within `seconds`. */
function trackLatest<T>(detect: (past: Moment, id: string) => T | undefined) {
  const foundColumn: ColumnDefinition = (past, id) => Number(detect(past, id) !== undefined);
  return (moment: Moment, id: string, seconds = maxPauseSeconds): T | undefined => {
    const isFound = moment.column(foundColumn, id);
    const last = moment.findLast(({ sampleNumber }) => isFound.at(sampleNumber) === 1, seconds);
    return last && detect(last, id);
  };
}

/** Detects throttling at the member's cgroup CPU limit, from the kernel's counters. */
function detectThrottling(moment: Moment, member: ShortageSubject): Shortage | undefined {
  const light = member.sample.host?.etcdThrottles ? findLightThrottling(moment, member.id) : undefined;
  if (light === undefined) return undefined;
  const heavy = findHeavyThrottling(moment, member.id);
  const { throttles, wait } = heavy ?? light;
  return {
    summary: 'its CPU limit is too low',
    kind: 'cpu-limit',
    evidence: [
      `the kernel throttles ${member.label} at its CPU limit ${formatCount(throttles)} times per second`,
      ...(wait === undefined ? [] : [`it waits ${formatSeconds(wait)} for a CPU each time it is runnable`]),
    ],
    // The p99 of a slow period is its longest pause, which heavy throttling can stretch to many CFS periods.
    explainsDiskLatency: canExplainDiskLatency(member, wait ?? 0, heavy !== undefined),
    isMild: heavy === undefined,
    isConclusive: heavy !== undefined,
  };
}

/**
 * Whether this run-queue wait per timeslice explains the fsync latency that etcd reports. A disk that is as usual needs
 * no explanation, however long its tail is.
 */
function canExplainDiskLatency({ readings }: ShortageSubject, waitSeconds: number, usesMedian = false): boolean {
  const { level, median, value = 0, usual = 0 } = readings.walFsyncP99;
  const [now, before] = usesMedian && median ? [median.value, median.usual] : [value, usual];
  const isExplained =
    level === 'ok' || now <= Math.max(fastFsyncSeconds, usualFactor * before + waitSeconds * p99WaitFactor);
  return isExplained && (readings.hostDiskWaitSeconds.value ?? 0) < fastFsyncSeconds;
}

/** A p99 write can wait for a CPU this many times as long as the average timeslice does. */
const p99WaitFactor = 20;
/** A disk with a higher average latency is slow regardless of the CPU. */
const fastFsyncSeconds = 0.01;

/** A member is throttled from this rate on. The maximum is ten, because a CFS period lasts 100 ms. */
const minThrottlesPerSecond = 2.5;
const heavyThrottlesPerSecond = 5;
/** Minimum total wait per second, so that a few timeslices of an idle or stopped process prove nothing. */
export const minCpuWaitSeconds = 0.2;

/** Throttling is measured over this time. In a longer one, earlier timeslices would outweigh the throttled ones. */
const throttleWindowSeconds = 4;

/** The seconds per second that the member's threads currently wait for a CPU. */
export const measureCpuWait = (moment: Moment, { sample }: ShortageSubject): number =>
  evaluateHostRate('etcdWaitSeconds', createMetricContext(moment, sample, throttleWindowSeconds)).value ?? 0;

const findLightThrottling = trackLatest((moment, id) => measureThrottling(moment, id, minThrottlesPerSecond));
const findHeavyThrottling = trackLatest((moment, id) => measureThrottling(moment, id, heavyThrottlesPerSecond));

function measureThrottling(moment: Moment, id: string, minPerSecond: number) {
  const member = moment.member(id);
  if (!member?.host?.etcdThrottles) return undefined;
  const context = createMetricContext(moment, member, throttleWindowSeconds);
  const [throttles = 0, waited, timeslices] = (['etcdThrottles', 'etcdWaitSeconds', 'etcdTurns'] as const).map(
    (counter) => evaluateHostRate(counter, context).value,
  );
  if (throttles < minPerSecond || (waited !== undefined && waited < minCpuWaitSeconds)) return undefined;
  return { throttles, wait: waited !== undefined && timeslices ? waited / timeslices : undefined };
}

/** Detects from the kernel's per-process counters that a member waits for memory or CPU. */
export function measureShortage(moment: Moment, member: ShortageSubject, windowSeconds: number): Shortage | undefined {
  const throttling = detectThrottling(moment, member);
  // Throttling explains the CPU waits in the window, even after it has ended.
  if (!throttling && member.sample.host?.etcdThrottles && findLightThrottling(moment, member.id, windowSeconds))
    return detectEtcdSwapping(member);
  const waits = detectCpuWait(moment, member, windowSeconds);
  return detectEtcdSwapping(member) ?? (throttling && waits ? { ...throttling, isMild: false } : (throttling ?? waits));
}

const thresholds = {
  /** Per timeslice. On an oversubscribed host where etcd gets its share, the wait is a few ms at most. */
  waitSeconds: 0.015,
  stolenRatio: 0.5,
  busyRatio: 0.95,
  /** 1 MiB with 4 KiB pages. */
  swapPagesPerSecond: 256,
  faultsPerSecond: 10,
};

function detectCpuWait(moment: Moment, member: ShortageSubject, windowSeconds: number): Shortage | undefined {
  const wait = member.readings.cpuWaitSeconds.value ?? 0;
  if (wait < thresholds.waitSeconds) return undefined;
  const waited = evaluateHostRate('etcdWaitSeconds', createMetricContext(moment, member.sample, windowSeconds));
  if ((waited.value ?? 0) < minCpuWaitSeconds) return undefined;
  const busy = describeBusyHost(member.readings.hostCpuRatio.value);
  return {
    ...busy,
    evidence: [`${member.label} waits ${formatSeconds(wait)} for a CPU each time it is runnable`, ...busy.evidence],
    explainsDiskLatency: canExplainDiskLatency(member, wait),
  };
}

function describeBusyHost(busy: number | undefined): Shortage {
  return {
    summary: 'the host is overloaded',
    kind: 'busy-host',
    evidence: busy === undefined ? [] : [`host CPU usage is ${formatRatio(busy)}`],
  };
}

function detectEtcdSwapping(member: ShortageSubject): Shortage | undefined {
  const { majorFaultsPerSecond, swappedBytes } = member.readings;
  const [faults, bytes] = [majorFaultsPerSecond.value ?? 0, swappedBytes.value ?? 0];
  const swapping = detectHostSwapping(member);
  if (swapping === undefined || faults < thresholds.faultsPerSecond || bytes === 0) return undefined;
  const swappedText = `${formatBytes(bytes)} of etcd's memory is swapped out, with ${formatCount(faults)} major page faults per second`;
  return { ...swapping, evidence: [swappedText, ...swapping.evidence], explainsDiskLatency: true };
}

function detectHostSwapping(member: ShortageSubject): Shortage | undefined {
  const pagesPerSecond = member.readings.hostSwapPagesPerSecond.value ?? 0;
  if (pagesPerSecond < thresholds.swapPagesPerSecond) return undefined;
  return {
    summary: 'the host is swapping',
    kind: 'memory',
    evidence: [`the host swaps ${formatCount(pagesPerSecond)} pages per second`],
  };
}

/** Steal time never shows up as thread wait time. Other host metrics count only if etcd's are unreadable. */
export function guessShortage(member: ShortageSubject): Shortage | undefined {
  const { hostCpuStolenRatio, hostCpuRatio, cpuWaitSeconds, swappedBytes } = member.readings;
  const [stolen, busy] = [hostCpuStolenRatio.value ?? 0, hostCpuRatio.value ?? 0];
  if (stolen >= thresholds.stolenRatio)
    return {
      summary: 'CPU steal is high',
      kind: 'steal',
      evidence: [`CPU steal time is ${formatRatio(stolen)}`],
    };
  const swapping = swappedBytes.value === undefined ? detectHostSwapping(member) : undefined;
  const isBusy = cpuWaitSeconds.value === undefined && isSaturated(member);
  return swapping ?? (isBusy ? describeBusyHost(busy) : undefined);
}

export const isSaturated = ({ readings }: ShortageSubject): boolean =>
  (readings.hostCpuRatio.value ?? 0) + (readings.hostCpuStolenRatio.value ?? 0) >= thresholds.busyRatio;

/**
 * Infers CPU starvation of a remote member from slow Status and metrics responses, which need no disk or peer. Network
 * distance would delay all responses equally, and would not affect etcd's internal timings.
 */
export function inferShortage(moment: Moment, member: ShortageSubject): Shortage | undefined {
  // A slow scrape after a few timeouts means that the member is still starved.
  const isLate = member.sample.metrics !== undefined && hasSlowScrape(member.sample);
  const last = findSlowResponses(moment, member.id, isLate ? responseWindowSeconds : maxPauseSeconds);
  const { statusError } = member.sample;
  // The kernel accepts connections for a process, however starved that is.
  if (last === undefined || isHostUnreachable(statusError) || isConnectionRejected(statusError)) return undefined;
  const { responseTimes, internalDelays } = last;
  const variation = `response times of ${member.label} vary: ${responseTimes}`;
  if (internalDelays !== undefined)
    return {
      explainsDiskLatency: true,
      ...slowResponses,
      isConclusive: true,
      evidence: [variation, ...internalDelays],
    };
  return {
    explainsDiskLatency: canExplainDiskLatency(member, 0),
    ...slowResponses,
    evidence: [variation, 'its metrics time out'],
  };
}

const slowResponses = { summary: 'slow responses', kind: 'slow-responses' } as const;

const responseWindowSeconds = 20;
/** Delays suggest a CPU limit if they differ by this much, because it throttles for the rest of a 100 ms period. */
const minSpreadSeconds = 0.09;

const findSlowResponses = trackLatest((moment, id) => {
  const member = moment.member(id);
  // There is nothing to infer if the kernel reports the wait time.
  if (member === undefined || member.host?.etcdWaitSeconds !== undefined || !hasSlowResponse(member)) return undefined;
  const history = moment.past(responseWindowSeconds).flatMap((past) => past.member(id) ?? []);
  const samples = history.slice(history.findIndex(hasSlowResponse));
  const hasShare = (matches: (sample: MemberSample) => boolean, share: number) =>
    samples.filter(matches).length >= share * samples.length;
  // Require some responses, because a frozen or defragmenting member sends none.
  const times = samples.flatMap(({ status }) => status?.rttSeconds ?? []);
  if (times.length < 2 || !hasShare(hasSlowScrape, 0.7) || !hasShare(hasSlowStatus, 0.4)) return undefined;
  // The first response time can include connection setup.
  const [shortest, longest] = [Math.min(...times), Math.max(...times.slice(1))];
  if (longest < Math.max(2 * shortest, shortest + minSpreadSeconds)) return undefined;
  const scrapeTimes = samples.flatMap(({ metrics }) => metrics?.seconds ?? []);
  const scrapeText =
    scrapeTimes.length === 0 ? 'metrics timed out' : `metrics ${formatSeconds(Math.max(...scrapeTimes))}`;
  const responseTimes = `Status ${formatSeconds(shortest)} to ${formatSeconds(longest)}, ${scrapeText}`;
  const internalDelays = describeInternalDelays(moment, id);
  const isErratic = times.length >= 4 && longest >= 4 * shortest && hasShare(({ metrics }) => !metrics, 0.7);
  return internalDelays !== undefined || isErratic ? { responseTimes, internalDelays } : undefined;
});

const lateHeartbeats = rate('etcd_server_heartbeat_send_failures_total');
/** A starved process still completes many fsyncs between two waits for a CPU. */
const quickFsync = quantile(0.25, 'etcd_disk_wal_fsync_duration_seconds');
/** Above these values, the member's own load is the problem. */
const maxLoad = { cores: 1, sentBytesPerSecond: 8 * 2 ** 20 };
const slowCommitSeconds = 0.05;

/** Evidence of delays inside the process despite a fast disk and a light load. */
function describeInternalDelays(moment: Moment, id: string): readonly string[] | undefined {
  const scraped = moment.findLast((past) => past.member(id)?.metrics !== undefined, responseWindowSeconds);
  const member = scraped?.member(id);
  if (scraped === undefined || member === undefined) return undefined;
  const context = createMetricContext(scraped, member, responseWindowSeconds);
  const read = (query: MetricQuery) => evaluateQuery(query, context).value;
  const [cores, fsync] = [read(metricRegistry.cpuCores.query), read(quickFsync)];
  const isBusy = (read(metricRegistry.clientSentBytesPerSecond.query) ?? 0) >= maxLoad.sentBytesPerSecond;
  if (cores === undefined || cores >= maxLoad.cores || isBusy || (fsync ?? 0) > fastFsyncSeconds) return undefined;
  const heartbeats = read(lateHeartbeats) ?? 0;
  const applies = read(metricRegistry.slowApplyPerSecond.query) ?? 0;
  const commit = read(metricRegistry.backendCommitP99.query) ?? 0;
  const [delay] = [
    heartbeats > 0 && `${formatCount(heartbeats)} heartbeats per second are late`,
    applies > 0 && `${formatCount(applies)} requests per second are slow`,
    commit >= slowCommitSeconds && `commits take ${formatSeconds(commit)} (p99)`,
  ].filter(isPresent);
  const disk = fsync === undefined ? '' : `many fsyncs take only ${formatSeconds(fsync)}, and `;
  if (delay === undefined) return undefined;
  return [`inside etcd, ${delay}`, `${disk}etcd uses ${formatRatio(cores)} of a CPU`];
}
