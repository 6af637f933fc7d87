import { sum } from '../../util/math.ts';
import { hourMs } from '../../util/time.ts';
import type { Reading } from '../core/reading.ts';
import { isBreached } from '../core/severity.ts';
import { timings } from '../core/timings.ts';
import { findLastStart, getSecondsSinceRestart, listEpisodes } from '../history/episodes/episodes.ts';
import { getLocalStartTime, getProcessAge } from '../history/episodes/process-start.ts';
import { countActiveLinks } from '../history/link-evidence.ts';
import { findLastScrapeOfProcess, hasStoredEntry } from '../history/member-history.ts';
import type { Moment } from '../history/moment.ts';
import { getRateOverTime } from '../history/rate-over-time.ts';
import { isLeaderWorking } from '../history/write-availability.ts';
import type { Readings } from '../metrics/custom-metrics.ts';
import { createMetricContext, type MetricContext } from '../metrics/evaluation.ts';
import { getDataGrowth, maxImminentSeconds } from '../metrics/growth.ts';
import { type MetricId, metricRegistry } from '../metrics/registry.ts';
import { findSilentPairs } from '../metrics/silent-links.ts';
import { getBackupThresholds } from '../metrics/thresholds.ts';
import {
  getAccess,
  getUniqueLabel,
  hasNoData,
  hasResponded,
  isLearner,
  isUnstarted,
  isWitnessed,
} from '../sample/access.ts';
import { listSeries } from '../sample/metric-set.ts';
import type { ClusterSample, MemberSample } from '../sample/sample.ts';
import { sumSeries } from '../sample/series-index.ts';
import { getClusterVersion, getMemberVersion, listVersions } from '../sample/versions.ts';
import { findDisturbance, isRejectingAsLearner } from './after-effects.ts';
import { deriveAlarms } from './alarms.ts';
import { deriveLeadership, hasFailedOverOften, isLeaderUnstable } from './leadership.ts';
import { deriveMemberState, type StateEvidence } from './members/derive-member-state.ts';
import { deriveHealth } from './members/health.ts';
import { findIndirectEvidence, measureIndirectUptime } from './members/indirect.ts';
import { addLeaderLosses, isHeardByPeers } from './members/leader-contact.ts';
import { deriveReadState, hadLateRead } from './members/member-reads.ts';
import { sortMembers } from './members/members.ts';
import { findPacketLoss, hasUnconfirmedLoss } from './members/packet-loss.ts';
import { canHaveSlowNetwork, findSlowness } from './members/slowness.ts';
import { assessStarvation } from './members/starvation.ts';
import { deriveControlPlane } from './nodes/control-plane.ts';
import { isFailingOnLiveHost } from './nodes/failed-boot.ts';
import { addPhase } from './nodes/node-phase.ts';
import { findNodeShortfall } from './nodes/node-return.ts';
import { findLockedStop } from './nodes/planned-stop.ts';
import { derivePastView } from './past.ts';
import { deriveQuorum } from './quorum.ts';
import { type MemberReadings, type ReadingOptions, readMemberMetrics } from './readings.ts';
import { getMaxRevision, getMaxTerm, measureClusterRevisionRate } from './revision.ts';
import type { ClusterView, MemberRole, MemberView, ViewFreshness } from './view.ts';
import { deriveWrites, getWritesWindow } from './writes.ts';

/** The input of the checks: the view without findings or anything derived from them. */
export type Facts = Omit<ClusterView, 'findings' | 'causes' | 'unmeasured' | 'alerts' | 'events' | 'timeline'>;

/** Rates and percentiles cover the `windowSeconds` before the moment. */
export function deriveFacts(moment: Moment, windowSeconds: number, options: ReadingOptions): Facts {
  const { thresholds, latency } = options;
  const customMetrics = thresholds?.customMetrics;
  const { sample } = moment;
  const alarms = deriveAlarms(sample);
  const leader = deriveLeadership(moment);
  const contexts = sample.members.map((member) => createMetricContext(moment, member, windowSeconds));
  const measured = contexts.map((context) => ({
    ...readMemberMetrics(context, options),
    context,
    member: context.member,
  }));
  const rtt = Object.fromEntries(
    measured
      .filter(({ member }) => hasResponded(member) && getAccess(member) !== 'indirect')
      .map((one) => [one.member.id, one.rtt]),
  );
  const sorted = sortMembers(
    measured.map((own) => {
      const otherVoters = measured.filter((other) => other !== own && !isLearner(other.member));
      const indirect = isWitnessed(own.member) ? findIndirectEvidence(moment, own.member) : undefined;
      const evidence = {
        ...own,
        alarms: alarms.filter(({ memberId }) => memberId === own.member.id),
        latency: latency?.get(own.member.id),
        indirect,
        reads: indirect?.isInRaft ? 'heard' : deriveReadState(moment, own.member),
        slowness: findSlowness(own, otherVoters, options),
      };
      return deriveMemberView(evidence, leader);
    }),
  );
  const members = addLeaderLosses(moment, sorted);
  const maintenances = moment.changes('maintenances').at(-1)?.value;
  return {
    at: sample.at,
    intervalSeconds: sample.intervalSeconds,
    windowSeconds,
    customMetrics,
    historySeconds: moment.historySeconds(windowSeconds),
    watchedSeconds: Math.min(hourMs, moment.at - moment.oldest.at) / 1000,
    past: derivePastView(moment, members),
    isHistoryShort: moment.historySeconds() < timings.idleClusterSeconds,
    clusterId: sample.clusterId,
    freshness: deriveFreshness(moment),
    quorum: deriveQuorum(moment, members),
    leader,
    isLeaderUnstable: isLeaderUnstable(moment),
    hasFailedOverOften: hasFailedOverOften(moment),
    commitsStalledSince: moment.changes('commitStall').at(-1)?.value,
    isLeaderWorking: isLeaderWorking(sample, moment.previous?.sample),
    term: getMaxTerm(sample),
    revision: getMaxRevision(sample),
    revisionPerSecond: measureClusterRevisionRate(moment),
    baselineWritesPerSecond: getRateOverTime(moment, getMaxRevision)?.baseline,
    compactRevision: findCompactRevision(sample),
    versions: listVersions(sample),
    clusterVersion: getClusterVersion(sample),
    storageVersion: sample.members.find(({ status }) => status?.storageVersion)?.status?.storageVersion,
    totals: sumTotals(members),
    alarms,
    members,
    endpoints: sample.endpoints,
    unpolled: sample.unasked,
    lock: sample.reservation,
    lockProgress: moment.changes('lock').at(-1)?.value,
    lockProblem: sample.lockProblem,
    backups: sample.diagnostics?.backups,
    logSummary: sample.diagnostics?.logSummary,
    snapshotFileAt: sample.diagnostics?.snapshotFileAt,
    certificates: sample.certificates,
    backupThresholds: getBackupThresholds(thresholds),
    explicitEndpoints: sample.given,
    writes: deriveWrites(moment, getWritesWindow(windowSeconds)),
    controlPlane: sample.controlPlane && deriveControlPlane(sample.controlPlane),
    nodeSteps: maintenances?.map((record) =>
      addPhase(
        record,
        members.find(({ id }) => id === record.memberId),
      ),
    ),
    writeAvailability: [...moment.changes('writes')],
    notices: sample.notices,
    kubernetes: sample.kubernetes,
    fallbackReason: sample.fallbackReason,
    isEtcdAbsent: sample.isEtcdAbsent,
    rtt,
    silentPairs: findSilentPairs(moment),
  };
}

/** The metric is -1 when nothing was ever compacted. */
function findCompactRevision(sample: ClusterSample): number | undefined {
  const revisions = sample.members.flatMap(({ metrics }) =>
    metrics ? (sumSeries(metrics.set, 'etcd_debugging_mvcc_compact_revision') ?? []) : [],
  );
  const highest = Math.max(...revisions);
  return highest >= 0 ? highest : undefined;
}

/** Members that never started do not affect freshness. */
function deriveFreshness(moment: Moment): ViewFreshness {
  const complete = moment.changes('allResponded').at(-1);
  if (complete?.value) return { state: 'complete', completeAt: moment.at };
  const anyResponded = moment.changes('anyResponded').at(-1);
  const isStale =
    anyResponded?.value === false && moment.mono - anyResponded.mono > 2 * moment.sample.intervalSeconds * 1000;
  return { state: isStale ? 'stale' : 'partial', completeAt: complete?.previousAt };
}

type MemberEvidence = StateEvidence &
  MemberReadings &
  Pick<MemberView, 'latency'> & { readonly context: MetricContext };

function deriveMemberView(evidence: MemberEvidence, leader: Facts['leader']): MemberView {
  const { context, alarms, read, reads, links, indirect } = evidence;
  const { member, moment } = context;
  const readings = dropStaleDiskLatency(evidence.readings);
  const episodes = listEpisodes(moment, member.id);
  const isExpected = (metric: MetricId): boolean => {
    const check = { metric, tags: metricRegistry[metric].check?.tags };
    return isRejectingAsLearner(moment, member.id, check) || findDisturbance(moment, member.id, check) !== undefined;
  };
  const label = getUniqueLabel(moment.sample.members, member);
  const symptoms = { read, links, windowSeconds: context.windowSeconds ?? timings.gateWindowSeconds, isExpected };
  const starvation = assessStarvation(moment, { id: member.id, label, sample: member, readings }, symptoms);
  const packetLoss = hasResponded(member) ? findPacketLoss(moment, member.id) : undefined;
  const state = deriveMemberState({ ...evidence, starvation, packetLoss }, { moment, leader });
  const health = deriveHealth({
    member,
    readings,
    alarms,
    secondsSinceRestart: getSecondsSinceRestart(moment, member.id),
    state,
    reads,
    slowness: evidence.slowness,
    isApiReachable: moment.sample.clusterId !== undefined,
    isExpected,
  });
  return {
    id: member.id,
    label,
    role: deriveRole(member, leader.id),
    state,
    ...health,
    access: getAccess(member),
    version: getMemberVersion(member),
    ageSeconds: measureResponseAge(context),
    observedUptimeSeconds: measureObservedUptime(context),
    startedAt: getLocalStartTime(member.metrics),
    hasServedMetrics: moment.memberChanges(member.id, 'access').some(({ value }) => value === 'full'),
    recalledUptimeSeconds: recallUptime(context),
    restartedAt: findLastStart(episodes)?.at,
    lastOutcome: episodes.findLast(({ kind, end }) => kind !== 'cut-off' && end !== undefined)?.outcome,
    mayHaveDiverged: moment.memberChanges(member.id, 'divergence').at(-1)?.value === 'suspected',
    shortfall: findNodeShortfall(moment, member),
    lockedStop: findLockedStop(moment, member.id),
    failsOnLiveHost: isFailingOnLiveHost(moment, member, state),
    isDiskUnverified: !(indirect?.hasStoredEntry || hasStoredEntry(moment, member.id)),
    indirect,
    slowness: evidence.slowness,
    starvation,
    reads,
    hadLateRead: hadLateRead(moment, member.id),
    lostPeers: listLostPeers(moment, member),
    isHeardByPeers: isHeardByPeers(moment, member),
    packetLoss,
    hasUnconfirmedTrend: hasUnconfirmedLoss(moment, member.id) || hasUnconfirmedRise(moment, member.id, readings),
    mayHaveSlowNetwork: canHaveSlowNetwork(evidence),
    latency: evidence.latency,
    relayAgeSeconds: measureRelayAge(context),
    readings,
    alarms,
    sample: member,
  };
}

function hasUnconfirmedRise(moment: Moment, id: string, readings: Readings): boolean {
  const freeBytes = (readings.quotaBytes.value ?? Infinity) - (readings.dbInUseBytes.value ?? 0);
  const { perSecond = 0 } = getDataGrowth(moment, id).rise ?? {};
  return readings.secondsToQuota.value === undefined && freeBytes < perSecond * maxImminentSeconds;
}

function deriveRole(member: MemberSample, leaderId: string | undefined): MemberRole {
  if (isUnstarted(member)) return 'unstarted';
  if (isLearner(member)) return 'learner';
  if (member.id === leaderId) return 'leader';
  return hasNoData(member) && !isWitnessed(member) ? 'unknown' : 'follower';
}

function listLostPeers(moment: Moment, member: MemberSample): readonly string[] | undefined {
  const links = member.metrics ? listSeries(member.metrics.set, 'etcd_network_active_peers') : [];
  const lost = links.flatMap(({ value, labels: { Remote: id } }) =>
    value === 0 && id && countActiveLinks(moment, member, id) === 0 ? id : [],
  );
  return lost.length === 0 ? undefined : lost;
}

function measureRelayAge({ member: { metrics }, moment }: MetricContext): number | undefined {
  return metrics?.relay && Math.max(0, moment.secondsSince(metrics));
}

function measureResponseAge({ member, moment }: MetricContext): number | undefined {
  if (hasResponded(member)) return 0;
  const lastResponseAt = moment.memberChanges(member.id, 'access').at(-1)?.previousAt;
  return lastResponseAt === undefined ? undefined : (moment.at - lastResponseAt) / 1000;
}

/** Reads the last page, so that a slow scrape or a lost tunnel does not make the uptime unknown. */
function recallUptime({ member, moment }: MetricContext): number | undefined {
  const seconds = getProcessAge(findLastScrapeOfProcess(moment, member)?.member(member.id)?.metrics, moment.at);
  return Number.isFinite(seconds) ? seconds : undefined;
}

/** A lower bound for the uptime. A restart between two polls shows only as a new connection. */
function measureObservedUptime({ member, moment }: MetricContext): number | undefined {
  if (!hasResponded(member)) return undefined;
  const changes = moment.memberChanges(member.id, 'access');
  const first = changes[changes.findLastIndex(({ value }) => value === 'down') + 1];
  const connected = member.status?.connectedMono ?? Number.NEGATIVE_INFINITY;
  if (first && isWitnessed(member)) return measureIndirectUptime(moment, member.id, first.mono);
  return first && Math.max(0, moment.mono - Math.max(first.mono, connected)) / 1000;
}

/** While a member's replication is stalled, the latency of its earlier disk writes is misleading. */
function dropStaleDiskLatency(readings: Readings): Readings {
  if (!isBreached(readings.standstillSeconds.level)) return readings;
  const none: Reading = { level: 'unknown', unknown: { reason: 'no-observations' } };
  return { ...readings, walFsyncP99: none, backendCommitP99: none };
}

/** Each member counts its own share of these, so the cluster total is the sum. */
const summedMetrics: readonly MetricId[] = [
  'rangesPerSecond',
  'txnsPerSecond',
  'watchers',
  'slowWatchers',
  'slowApplyPerSecond',
  'slowReadIndexPerSecond',
  'proposalsPending',
  'proposalsFailedPerSecond',
  'heartbeatFailuresPerSecond',
  'clientSentBytesPerSecond',
  'clientReceivedBytesPerSecond',
  'peerSentBytesPerSecond',
  'peerReceivedBytesPerSecond',
];

/** Every member applies the same log and counts all of these, so the cluster total is the maximum. */
const replicatedMetrics: readonly MetricId[] = [
  'putsPerSecond',
  'deletesPerSecond',
  'proposalsCommittedPerSecond',
  'proposalsAppliedPerSecond',
  'keys',
];

/** A total is omitted if a member with metrics lacks the value, because it would be too low. */
function sumTotals(members: readonly MemberView[]): Readonly<Partial<Record<MetricId, number>>> {
  const withMetrics = members.filter(({ access }) => access === 'full' || access === 'metrics-only');
  const totals: Partial<Record<MetricId, number>> = {};
  const add = (metrics: readonly MetricId[], aggregate: (values: readonly number[]) => number) => {
    for (const metric of metrics) {
      const values = withMetrics.flatMap(({ readings }) => readings[metric].value ?? []);
      if (withMetrics.length > 0 && values.length === withMetrics.length) totals[metric] = aggregate(values);
    }
  };
  // A member without metrics serves clients too, so the sum of the others would be too low.
  if (!members.some(({ access }) => access === 'api-only' || access === 'indirect')) add(summedMetrics, sum);
  add(replicatedMetrics, (values) => Math.max(...values));
  // The write rate also comes from Status, so it is known for members without metrics.
  const writes = members.flatMap(({ readings }) => readings.writesPerSecond.value ?? []);
  if (writes.length > 0) totals.writesPerSecond = Math.max(...writes);
  return totals;
}
