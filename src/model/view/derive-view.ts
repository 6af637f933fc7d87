import { rememberRecent } from '../basics/get-or-create.ts';
import type { Reading } from '../basics/reading.ts';
import { isBeyondBound } from '../basics/severity.ts';
import { hasStoredEntry, secondsSinceRestart } from '../history/member-history.ts';
import type { Moment } from '../history/moment.ts';
import { localStartTime } from '../history/process-start.ts';
import { rateOverTime } from '../history/rate-over-time.ts';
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
import { deriveMemberState, type StateEvidence } from './derive-member-state.ts';
import { healthOf } from './health.ts';
import { isLeaderUnstable } from './leader-stability.ts';
import { leadershipOf } from './leadership.ts';
import { sortMembers } from './member-order.ts';
import type { MemberState } from './member-state.ts';
import { describeEndedOutage, waitedForElection } from './outage.ts';
import { quorumOf } from './quorum.ts';
import { revisionOf, revisionPerSecond, termOf } from './revision.ts';
import { sumTotals } from './totals.ts';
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
  const rtt = Object.fromEntries(
    contexts.filter(({ member }) => answered(member)).map((context) => [context.member.id, rttFrom(context, levelsOf)]),
  );
  const all = contexts.map((context) => collectEvidence(context, alarms, levelsOf, ownMetrics));
  const members = sortMembers(
    all.map((evidence) => memberViewOf(evidence, deriveMemberState(evidence, { moment, all, leader, rtt }), leader.id)),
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
    isLeaderUnstable: isLeaderUnstable(moment),
    commitsNothingSince: moment.changes('commitsNothing').at(-1)?.value,
    term: termOf(sample),
    revision: revisionOf(sample),
    revisionPerSecond: revisionPerSecond(moment),
    usualWritesPerSecond: rateOverTime(moment, revisionOf)?.usual,
    compactRevision: compactRevision(sample),
    versions: versionsOf(sample),
    clusterVersion: clusterVersionOf(sample),
    storageVersion: sample.members.find(({ status }) => status?.storageVersion)?.status?.storageVersion,
    totals: sumTotals(members),
    alarms,
    members,
    endpoints: sample.endpoints,
    unasked: sample.unasked,
    lock: sample.reservation,
    lockProblem: sample.lockProblem,
    given: sample.given,
    writes: writesOver(moment, writesSeconds(windowSeconds)),
    controlPlane: sample.controlPlane && controlPlaneOf(sample.controlPlane),
    nodeSteps: moment.changes('nodeSteps').at(-1)?.value,
    writesStates: [...moment.changes('writes')],
    notices: sample.notices,
    rtt,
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

type MemberEvidence = StateEvidence & { readonly context: MetricContext; readonly readings: Readings };

function collectEvidence(
  context: MetricContext,
  alarms: readonly Alarm[],
  levelsOf: LevelsOf,
  ownMetrics?: OwnMetrics,
): MemberEvidence {
  const { member } = context;
  const readings = readingsOf(context, levelsOf, ownMetrics);
  const read = (metric: MetricId): Reading => {
    const { recipe, levels } = registry[metric];
    return levelsOf(metric) === levels ? readings[metric] : readMetric(recipe, context, levels);
  };
  return { context, member, readings, read, alarms: alarms.filter(({ memberId }) => memberId === member.id) };
}

/** All that is shown of one member. */
function memberViewOf(evidence: MemberEvidence, state: MemberState, leaderId: string | undefined): MemberView {
  const { context, alarms } = evidence;
  const { member, moment } = context;
  const readings = withoutOldWrites(evidence.readings);
  const health = healthOf({
    member,
    readings,
    alarms,
    secondsSinceRestart: secondsSinceRestart(moment, member.id),
    state,
    apiAnswers: moment.sample.clusterId !== undefined,
    isPast: (tags) => describeEndedOutage(moment, tags, member.id) !== undefined || waitedForElection(moment, tags),
  });
  return {
    id: member.id,
    label: labelAmong(moment.sample.members, member),
    role: roleOf(member, leaderId),
    state,
    ...health,
    access: accessOf(member),
    version: versionOf(member),
    ageSeconds: ageSeconds(context),
    seenSeconds: seenSeconds(context),
    startedAt: localStartTime(member.metrics),
    restartedAt: moment.memberChanges(member.id, 'restartedAt').at(-1)?.value,
    mayHaveDiverged: moment.memberChanges(member.id, 'divergence').at(-1)?.value === 'suspected',
    untested: !hasStoredEntry(moment, member.id),
    relayAgeSeconds: relayAgeSeconds(context),
    readings,
    alarms,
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

const planFor = rememberRecent((levelsOf: LevelsOf) =>
  metricIds.map((metric) => ({ metric, recipe: registry[metric].recipe, levels: levelsOf(metric) })),
);

/** Copying an object is faster than adding its properties one by one. */
const blankReadings = Object.fromEntries(metricIds.map((metric) => [metric, { level: 'unknown' } as const]));

/** All metrics of the registry and of the config file for one member. */
function readingsOf(context: MetricContext, levelsOf: LevelsOf, ownMetrics: OwnMetrics | undefined): Readings {
  const readings: Record<string, Reading> = { ...blankReadings };
  for (const { metric, recipe, levels } of planFor(levelsOf)) readings[metric] = readMetric(recipe, context, levels);
  for (const metric of ownMetricIds({ ownMetrics })) {
    const reading = readMetric(metricOf({ ownMetrics }, metric).recipe, context, levelsOf(metric));
    // A recording or the daemon of another host may have left the family out: the version of etcd need not be the reason.
    readings[metric] =
      reading.unknown?.reason === 'not-exposed' ? { ...reading, unknown: { reason: 'not-read' } } : reading;
  }
  return readings as Readings;
}
