import { formatDuration, formatTimes, plural } from '../../../util/format.ts';
import { isBreached } from '../../core/severity.ts';
import { timings } from '../../core/timings.ts';
import {
  countLeaderLossesSinceStart,
  countRecentLeaderLosses,
  hasRunAsLong,
  type LeaderLosses,
} from '../../history/leader-losses.ts';
import { measureLeaderless } from '../../history/member-history.ts';
import type { Moment } from '../../history/moment.ts';
import { formatObservedDuration } from '../../history/streak.ts';
import { countVoters, hasResponded, isLearner } from '../../sample/access.ts';
import { listSeries } from '../../sample/metric-set.ts';
import { sumSeries } from '../../sample/series-index.ts';
import type { Facts } from '../../view/derive-view.ts';
import {
  countLeaderChanges,
  leaderChangeFamily,
  leaderChangeThreshold,
  measureStableSeconds,
} from '../../view/leadership.ts';
import type { MemberView } from '../../view/view.ts';
import {
  type Check,
  type CheckContext,
  listMissingMetrics,
  markUnmeasured,
  markUnmeasuredIfNoApi,
  sharedRemedies,
} from '../check.ts';

export const quorumLostCheck: Check = {
  id: 'quorum-lost',
  title: 'quorum lost',
  diagnostic: 'health',
  states: ['no-quorum'],
  reads: 'Status of the voters',
  evaluate: (facts) => {
    const { state, voters, needed } = facts.quorum;
    if (state !== 'lost') return [];
    const unreachable = listUnreachableVoters(facts);
    const timedOut = unreachable.filter(({ sample }) => sample.statusError?.kind === 'timeout').length;
    const caveat =
      timedOut >= needed ? '; the members that time out could still form a quorum that etcdoc cannot reach' : '';
    const reason =
      countResponding(facts) === voters
        ? 'all voters respond but elect no leader'
        : `${countResponding(facts)} of ${voters} voters respond, ${needed} needed`;
    return {
      severity: 'critical',
      value: countResponding(facts),
      threshold: needed,
      unit: 'count',
      text: `quorum lost: ${reason}${caveat}`,
      remedy: sharedRemedies['quorum-lost'],
      source: 'etcd mixin etcdInsufficientMembers',
    };
  },
  cleared: (_, after) => `quorum restored ${after}`,
};

export const quorumMarginCheck: Check = {
  id: 'quorum-margin',
  title: 'no fault tolerance',
  tags: ['absence', 'election'],
  diagnostic: 'health',
  reads: 'Status of the voters',
  evaluate: ({ quorum, clusterId }, { moment }) => {
    const { state, voters, healthy, needed } = quorum;
    // Voters that could not be queried might be healthy.
    const unknown = countVoters(moment.sample).hidden;
    const maxHealthy = healthy + unknown;
    if (clusterId === undefined || state === 'lost' || healthy === 0 || maxHealthy >= voters || maxHealthy > needed)
      return [];
    const isBelowQuorum = maxHealthy < needed;
    const unknownSuffix = unknown === 0 ? '' : `, ${unknown} unknown`;
    return {
      severity: isBelowQuorum ? 'critical' : 'warning',
      value: healthy,
      threshold: needed,
      unit: 'count',
      text: isBelowQuorum
        ? `only ${healthy} of ${voters} voters are healthy${unknownSuffix}, ${needed} needed`
        : `one more failure stops all writes: ${healthy} of ${voters} voters healthy${unknownSuffix}`,
      remedy: 'Bring the missing voter back before any other maintenance. Do not stop another member.',
      source: 'etcd fault tolerance: (n-1)/2 failures',
    };
  },
  // While quorum is lost there is no margin either, so the alert continues.
  unknown: ({ quorum }) => quorum.state !== 'ok',
  cleared: (_, after) => `fault tolerance restored ${after}`,
};

export const noLeaderCheck: Check = {
  id: 'no-leader',
  title: 'no leader',
  tags: ['absence', 'election', 'slow-leader'],
  diagnostic: 'health',
  reads: 'Status of the members',
  evaluate: (facts, { moment }) => {
    const change = moment.changes('leader').at(-1);
    if (change?.value.state !== 'none') return [];
    const seconds = moment.secondsSince(change);
    return {
      severity: 'critical',
      value: seconds,
      unit: 'seconds',
      text: `no leader${seconds > 0 ? ` for ${formatObservedDuration(moment, seconds)}` : ''}: ${describeNoLeader(facts)}`,
      remedy:
        'An election takes a few seconds. If it takes longer, check the peer network and the voters that are down.',
      source: 'etcd mixin etcdNoLeader',
    };
  },
  // A voter that sees no leader while others do is partitioned, and its clients get no response.
  evaluateMember: (member, { moment }, { leader }) => {
    const seconds = isLearner(member.sample) ? undefined : measureLeaderless(moment, member.id);
    if (seconds === undefined) return undefined;
    return {
      severity: 'critical',
      value: seconds,
      unit: 'seconds',
      text: `has seen no leader for ${formatObservedDuration(moment, seconds)} while the others follow ${leader.name ?? 'one'}`,
      remedy:
        "Check this member's peer network in both directions, and its peer certificate. Do not restart anything yet.",
      source: 'etcd mixin etcdNoLeader',
    };
  },
  cleared: ({ subject }, after) =>
    `${subject === 'cluster' ? 'a leader was elected' : 'sees the leader again'} ${after}`,
};

function describeNoLeader(facts: Facts): string {
  const { clusterId, quorum, members } = facts;
  if (clusterId !== undefined)
    return `${countResponding(facts)} of ${quorum.voters} voters respond and none sees a leader`;
  const responding = members.filter(({ sample }) => hasResponded(sample));
  const texts = responding.map((member) => `${member.label} sees none${describeConnections(member)}`);
  return `${texts.join('; ')}; the view of the other members is unknown`;
}

/** Adds the number of connected peers, for a member that is queried without a member list. */
function describeConnections({ sample }: MemberView): string {
  const links = sample.metrics ? listSeries(sample.metrics.set, 'etcd_network_active_peers') : [];
  if (links.length === 0) return '';
  const up = links.filter(({ value }) => value > 0).length;
  return up === 0 ? ' and is connected to no peer' : ` and is connected to ${up} of its peers`;
}

const listUnreachableVoters = (facts: Facts) =>
  facts.members.filter(({ sample }) => !isLearner(sample) && !hasResponded(sample));

const countResponding = (facts: Facts): number =>
  facts.members.filter(({ sample }) => !isLearner(sample) && hasResponded(sample)).length;

const windowSeconds = leaderChangeThreshold.seconds;

/** Counts leader changes in the last 15 minutes, or in the configured window for the critical threshold. */
export const leaderChangesCheck: Check = {
  id: 'leader-changes',
  title: 'leader changes',
  tags: ['absence', 'slow-leader'],
  diagnostic: 'network',
  reads: 'Status of the members; leaderChanges',
  levels: { warning: leaderChangeThreshold.count },
  clearSeconds: 10,
  evaluate: (_, context) => {
    const { warning = Infinity, critical = Infinity, criticalWithinSeconds = windowSeconds } = getBounds(context);
    const isCritical = countLeaderChanges(context.moment, criticalWithinSeconds) >= Math.max(1, critical);
    const seconds = isCritical ? criticalWithinSeconds : windowSeconds;
    const threshold = isCritical ? critical : warning;
    const value = countLeaderChanges(context.moment, seconds);
    if (value < Math.max(1, threshold)) return [];
    const stableSeconds = measureStableSeconds(context.moment);
    return {
      severity: stableSeconds !== undefined ? 'info' : isCritical ? 'critical' : 'warning',
      value,
      threshold,
      unit: 'count',
      text: `${plural(value, '# leader change')} in ${seconds / 60} min${stableSeconds === undefined ? '' : `, none for ${formatDuration(stableSeconds)}`}`,
      remedy: sharedRemedies['leader-changes'],
      source: 'etcd mixin etcdHighNumberOfLeaderChanges (4 in 15 min)',
    };
  },
  unmeasured: (facts, context) => {
    const withoutApi = markUnmeasuredIfNoApi(facts);
    if ('text' in withoutApi) return withoutApi;
    const { warning = Infinity, critical = Infinity } = getBounds(context);
    const historySeconds = context.moment.historySeconds();
    if (
      historySeconds >= windowSeconds ||
      facts.members.some((member) => hasFewerTotalChanges(member, Math.max(1, Math.min(warning, critical))))
    )
      return [];
    return markUnmeasured(windowSeconds - historySeconds);
  },
};

const getBounds = ({ bounds, getLevels }: CheckContext): CheckContext['bounds'] => ({
  ...bounds,
  ...getLevels('leaderChanges'),
});

/** A member that has run for 15 minutes and counted fewer changes in all that time needs no history. */
const hasFewerTotalChanges = ({ sample, readings }: MemberView, threshold: number): boolean =>
  (readings.uptimeSeconds.value ?? 0) >= windowSeconds &&
  (sample.metrics === undefined ? Infinity : (sumSeries(sample.metrics.set, leaderChangeFamily) ?? Infinity)) <
    threshold;

/** One loss is normal at startup. */
const minLosses = 2;
const lossWindowSeconds = 300;
/** Losses at unknown times count as resolved once none has been observed for this long. */
const lossExpirySeconds = 150;

export const leaderLostCheck: Check = {
  id: 'leader-lost',
  title: 'member keeps losing the leader',
  diagnostic: 'network',
  reads: 'leader changes counted by each member, the term and start times; Status if there are no metrics',
  evaluateMember: (member, { moment }, { members }) => {
    const leader = members.find(({ role }) => role === 'leader');
    if (leader === undefined || member.role !== 'follower') return undefined;
    const losses = findFrequentLosses(moment, member, leader);
    if (losses === undefined || hasOtherReason(moment, member, leader)) return undefined;
    return {
      severity: 'warning',
      value: losses.count,
      threshold: minLosses,
      unit: 'count',
      text: `lost the leader ${formatTimes(losses.count)} in ${formatDuration(Math.round(losses.seconds))} while the other members did not`,
      remedy:
        "Set the same --heartbeat-interval and --election-timeout on all members. If they already match, check this member's network.",
      source: 'etcd tuning guide: use the same values on all members',
    };
  },
  // Status shows only the losses that coincide with a poll.
  unmeasured: listMissingMetrics,
  unknown: (_, member) => member?.access === 'down',
  cleared: () => 'no longer loses the leader',
};

/** Returns the losses observed or inferred from counters, or undefined if they are few or possibly long past. */
function findFrequentLosses(moment: Moment, member: MemberView, leader: MemberView): LeaderLosses | undefined {
  const observed = countRecentLeaderLosses(moment, member.id, lossWindowSeconds);
  const sinceStart = {
    count: countLeaderLossesSinceStart(moment, member.sample),
    seconds: member.readings.uptimeSeconds.value ?? 0,
  };
  const isFrequent = sinceStart.count >= minLosses * Math.max(1, sinceStart.seconds / lossWindowSeconds);
  // A leader that has restarted since then could have different flags now.
  const canBeOngoing =
    hasRunAsLong(leader.sample, member.sample) &&
    (sinceStart.seconds <= lossWindowSeconds || observed.seconds < lossExpirySeconds);
  if (isFrequent && sinceStart.count > observed.count && (observed.count > 0 || canBeOngoing)) return sinceStart;
  return observed.count >= minLosses ? observed : undefined;
}

/** Whether the leader sends heartbeats late, or the gap is too long for any heartbeat interval to explain. */
const hasOtherReason = (moment: Moment, { id }: MemberView, leader: MemberView): boolean =>
  isBreached(leader.readings.heartbeatFailuresPerSecond.level) ||
  (measureLeaderless(moment, id) ?? 0) > timings.failoverSeconds;
