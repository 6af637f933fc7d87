import type { Reading } from '../basics/reading.ts';
import { isBeyondBound } from '../basics/severity.ts';
import { hasStoredEntry, secondsSinceRestart } from '../history/member-state.ts';
import type { Moment } from '../history/moment.ts';
import { startedAt } from '../history/process-start.ts';
import { evaluate } from '../metrics/evaluate-recipe.ts';
import { type MetricContext, metricContextAt } from '../metrics/evaluation.ts';
import { metricOf, type OwnMetrics, ownMetricIds, type Readings } from '../metrics/own-metrics.ts';
import { readMetric, withLevel } from '../metrics/read-metric.ts';
import { type MetricId, metricIds, registry } from '../metrics/registry.ts';
import { silentPairs } from '../metrics/silent-links.ts';
import type { LevelsOf } from '../metrics/thresholds.ts';
import { accessOf, answered, isLearner, tellsNothing, unstarted } from '../sample/access.ts';
import { labelAmong } from '../sample/labels.ts';
import type { ClusterSample, MemberSample } from '../sample/sample.ts';
import { total } from '../sample/series-index.ts';
import { clusterVersionOf, versionOf, versionsOf } from '../sample/versions.ts';
import { alarmsOf } from './alarms.ts';
import { controlPlaneOf } from './control-plane.ts';
import { healthOf } from './health.ts';
import { leadershipOf } from './leadership.ts';
import { sortMembers } from './member-order.ts';
import { endedOutage } from './outage.ts';
import { quorumOf } from './quorum.ts';
import { waitedForElection } from './reboots.ts';
import { revisionOf, revisionPerSecond, termOf } from './revision.ts';
import { whyStarting } from './starting.ts';
import type { Alarm, ClusterView, Freshness, MemberView, Role } from './view.ts';
import { writesOver, writesSeconds } from './writes.ts';

/** The view without findings and what follows from them: what the checks read. */
export type Facts = Omit<ClusterView, 'findings' | 'causes' | 'unmeasured' | 'alerts' | 'events' | 'happenings'>;

/** The facts of a moment; rates and percentiles are taken over the window before it. */
export function deriveFacts(moment: Moment, levelsOf: LevelsOf, windowSeconds: number, ownMetrics?: OwnMetrics): Facts {
  const { sample } = moment;
  const alarms = alarmsOf(sample);
  const leader = leadershipOf(moment);
  const contexts = sample.members.map((member) => metricContextAt(moment, member, windowSeconds));
  const members = sortMembers(
    contexts.map((context) => memberViewOf(context, readingsOf(context, levelsOf, ownMetrics), alarms, leader.id)),
  );
  return {
    at: sample.at,
    intervalSeconds: sample.intervalSeconds,
    windowSeconds,
    ownMetrics,
    historySeconds: moment.historySeconds(windowSeconds),
    clusterId: sample.clusterId,
    freshness: freshnessOf(moment),
    quorum: quorumOf(moment, members),
    leader,
    commitsNothingSince: moment.changes('commitsNothing').at(-1)?.value,
    term: termOf(sample),
    revision: revisionOf(sample),
    revisionPerSecond: revisionPerSecond(moment),
    compactRevision: compactRevision(sample),
    versions: versionsOf(sample),
    clusterVersion: clusterVersionOf(sample),
    storageVersion: sample.members.find(({ status }) => status?.storageVersion)?.status?.storageVersion,
    totals: totalsOf(members),
    alarms,
    members,
    endpoints: sample.endpoints,
    reservation: sample.reservation,
    given: sample.given,
    writes: writesOver(moment, writesSeconds(windowSeconds)),
    controlPlane: sample.controlPlane && controlPlaneOf(sample.controlPlane),
    nodeSteps: moment.changes('nodeSteps').at(-1)?.value,
    writesStates: [...moment.changes('writes')],
    notices: sample.notices,
    rtt: Object.fromEntries(
      contexts
        .filter(({ member }) => accessOf(member) !== 'down')
        .map((context) => [context.member.id, rttFrom(context, levelsOf)]),
    ),
    silentPairs: silentPairs(moment),
  };
}

/** The metric is -1 when nothing was ever compacted. */
function compactRevision(sample: ClusterSample): number | undefined {
  const known = sample.members.flatMap(({ metrics }) =>
    metrics ? (total(metrics.set, 'etcd_debugging_mvcc_compact_revision') ?? []) : [],
  );
  const best = Math.max(...known);
  return best >= 0 ? best : undefined;
}

/** Whether all members answered, some, or none for a while; those that never started do not count. */
function freshnessOf(moment: Moment): Freshness {
  const complete = moment.changes('allAnswered').at(-1);
  if (complete?.value) return { state: 'complete', completeAt: moment.at };
  const answered = moment.changes('anyAnswered').at(-1);
  const stale = answered?.value === false && moment.mono - answered.mono > 2 * moment.sample.intervalSeconds * 1000;
  return { state: stale ? 'stale' : 'partial', completeAt: complete?.previousAt };
}

/** The round trips from a member to each of the others, as it measures them itself. */
function rttFrom(context: MetricContext, levelsOf: LevelsOf): Readonly<Record<string, Reading>> {
  const row: Record<string, Reading> = {};
  for (const { id } of context.moment.sample.members) {
    if (id === context.member.id) continue;
    row[id] = withLevel(evaluate({ kind: 'roundTrip', to: id }, context), levelsOf('peerRttP99'));
  }
  return row;
}

/** Each member counts its own part of these, so the number of the cluster is the sum. */
const summed: readonly MetricId[] = [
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

/** Every member applies the same log and so counts all of these: the number of the cluster is the highest one. */
const replicated: readonly MetricId[] = [
  'putsPerSecond',
  'deletesPerSecond',
  'proposalsCommittedPerSecond',
  'proposalsAppliedPerSecond',
  'keys',
];

/** Numbers of the whole cluster. One that a member with metrics does not have is left out, because it would be too low. */
function totalsOf(members: readonly MemberView[]): Readonly<Partial<Record<MetricId, number>>> {
  const full = members.filter(({ access }) => access === 'full' || access === 'metrics-only');
  const totals: Partial<Record<MetricId, number>> = {};
  const add = (metrics: readonly MetricId[], of: (values: readonly number[]) => number) => {
    for (const metric of metrics) {
      const values = full.flatMap(({ readings }) => readings[metric].value ?? []);
      if (full.length > 0 && values.length === full.length) totals[metric] = of(values);
    }
  };
  // A member without metrics serves clients too, so the sum of the others would be too low.
  if (!members.some(({ access }) => access === 'api-only'))
    add(summed, (values) => values.reduce((sum, value) => sum + value, 0));
  add(replicated, (values) => Math.max(...values));
  // Status tells it too, of members without metrics.
  const writes = members.flatMap(({ readings }) => readings.writesPerSecond.value ?? []);
  if (writes.length > 0) totals.writesPerSecond = Math.max(...writes);
  return totals;
}

/** All that is shown of one member. */
function memberViewOf(
  context: MetricContext,
  read: Readings,
  alarms: readonly Alarm[],
  leaderId: string | undefined,
): MemberView {
  const { member, moment } = context;
  const own = alarms.filter(({ memberId }) => memberId === member.id);
  const readings = withoutOldWrites(read);
  const nodeSteps = moment.changes('nodeSteps').at(-1)?.value;
  const elections = { at: moment.at, intervalSeconds: moment.sample.intervalSeconds, nodeSteps };
  const health = healthOf({
    member,
    readings,
    alarms: own,
    secondsSinceRestart: secondsSinceRestart(moment, member.id),
    starting: whyStarting(moment, member),
    apiAnswers: moment.sample.clusterId !== undefined,
    isPast: (check) => endedOutage(moment, check, member.id) !== undefined || waitedForElection(elections, check),
  });
  return {
    id: member.id,
    label: labelAmong(moment.sample.members, member),
    role: roleOf(member, leaderId),
    ...health,
    access: accessOf(member),
    version: versionOf(member),
    ageSeconds: ageSeconds(context),
    seenSeconds: seenSeconds(context),
    startedAt: member.metrics && startedAt(member.metrics.set),
    untested: !hasStoredEntry(moment, member.id),
    relayAgeSeconds: relayAgeSeconds(context),
    readings,
    alarms: own,
    sample: member,
  };
}

function roleOf(member: MemberSample, leaderId: string | undefined): Role {
  if (unstarted(member)) return 'unstarted';
  if (isLearner(member)) return 'learner';
  if (member.id === leaderId) return 'leader';
  return tellsNothing(member) ? 'unknown' : 'follower';
}

function relayAgeSeconds({ member: { metrics }, moment }: MetricContext): number | undefined {
  return metrics?.relay && Math.max(0, moment.secondsSince(metrics));
}

function ageSeconds({ member, moment }: MetricContext): number | undefined {
  if (answered(member)) return 0;
  const lastAnswer = moment.memberChanges(member.id, 'access').at(-1)?.previousAt;
  return lastAnswer === undefined ? undefined : Math.max(0, (moment.at - lastAnswer) / 1000);
}

/** For how long the process has surely run. A restart between two polls can only be seen by the connection, which ends with the process. */
function seenSeconds({ member, moment }: MetricContext): number | undefined {
  if (!answered(member)) return undefined;
  const changes = moment.memberChanges(member.id, 'access');
  const first = changes[changes.findLastIndex(({ value }) => value === 'down') + 1];
  const connected = member.status?.connectedMono ?? Number.NEGATIVE_INFINITY;
  return first && Math.max(0, moment.mono - Math.max(first.mono, connected)) / 1000;
}

/** How long a disk took for earlier writes says nothing of it while it is given new ones and finishes none. */
function withoutOldWrites(readings: Readings): Readings {
  if (!isBeyondBound(readings.standstillSeconds.level)) return readings;
  const none: Reading = { level: 'unknown', unknown: { reason: 'no-observations' } };
  return { ...readings, walFsyncP99: none, backendCommitP99: none };
}

/** All metrics of the registry and of the config file for one member. */
function readingsOf(context: MetricContext, levelsOf: LevelsOf, ownMetrics: OwnMetrics | undefined): Readings {
  const readings: Record<string, Reading> = {};
  for (const metric of metricIds) readings[metric] = readMetric(registry[metric].recipe, context, levelsOf(metric));
  for (const metric of ownMetricIds({ ownMetrics })) {
    const reading = readMetric(metricOf({ ownMetrics }, metric).recipe, context, levelsOf(metric));
    // A recording or the daemon of another host may have left the family out: the version of etcd need not be the reason.
    readings[metric] =
      reading.unknown?.reason === 'not-exposed' ? { ...reading, unknown: { reason: 'not-read' } } : reading;
  }
  return readings as Readings;
}
