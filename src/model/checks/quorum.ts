import { formatDuration, plural } from '../basics/format.ts';
import { lastedAt } from '../history/lasted.ts';
import { secondsWithoutLeader } from '../history/member-history.ts';
import { answered, isLearner, votersOf } from '../sample/access.ts';
import { seriesOf } from '../sample/metric-set.ts';
import { total } from '../sample/series-index.ts';
import type { Facts } from '../view/derive-view.ts';
import {
  countLeaderChanges,
  leaderChangeFamily,
  leaderChangeLimit,
  measureStableSeconds,
} from '../view/leader-stability.ts';
import type { MemberView } from '../view/view.ts';
import { type Check, type CheckContext, remedies, unmeasuredCluster, unmeasuredWithoutApi } from './check.ts';

export const quorumLostCheck: Check = {
  id: 'quorum-lost',
  title: 'quorum lost',
  diagnostic: 'health',
  states: ['no-quorum'],
  reads: 'Status of the voters',
  evaluate: (facts) => {
    const { state, voters, needed } = facts.quorum;
    if (state !== 'lost') return [];
    const silent = unanswered(facts);
    const hidden = silent.filter(({ sample }) => sample.statusError?.kind === 'timeout').length;
    const sight =
      hidden >= needed ? '; the members that time out could still form a quorum that etcdoc cannot reach' : '';
    const why =
      countAnswering(facts) === voters
        ? 'all voters respond but elect no leader'
        : `${countAnswering(facts)} of ${voters} voters respond, ${needed} needed`;
    return {
      severity: 'critical',
      value: countAnswering(facts),
      threshold: needed,
      unit: 'count',
      text: `quorum lost: ${why}${sight}`,
      remedy: remedies['quorum-lost'],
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
    // Voters that could not be asked may be healthy.
    const unknown = votersOf(moment.sample).hidden;
    const most = healthy + unknown;
    if (clusterId === undefined || state === 'lost' || healthy === 0 || most >= voters || most > needed) return [];
    const short = most < needed;
    const besides = unknown === 0 ? '' : `, ${unknown} unknown`;
    return {
      severity: short ? 'critical' : 'warning',
      value: healthy,
      threshold: needed,
      unit: 'count',
      text: short
        ? `only ${healthy} of ${voters} voters are healthy${besides}, ${needed} needed`
        : `one more failure stops all writes: ${healthy} of ${voters} voters healthy${besides}`,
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
    const seen = moment.changes('leader').at(-1);
    if (seen?.value.state !== 'none') return [];
    const seconds = moment.secondsSince(seen);
    return {
      severity: 'critical',
      value: seconds,
      unit: 'seconds',
      text: `no leader${seconds > 0 ? ` for ${lastedAt(moment, seconds)}` : ''}: ${noLeaderText(facts)}`,
      remedy:
        'An election takes a few seconds. If it takes longer, check the peer network and the voters that are down.',
      source: 'etcd mixin etcdNoLeader',
    };
  },
  // Voters that see no leader while others do: they are cut off, and their clients get no answer.
  ofMember: (member, { moment }, { leader }) => {
    const seconds = isLearner(member.sample) ? undefined : secondsWithoutLeader(moment, member.id);
    if (seconds === undefined) return undefined;
    return {
      severity: 'critical',
      value: seconds,
      unit: 'seconds',
      text: `has seen no leader for ${lastedAt(moment, seconds)} while the others follow ${leader.name ?? 'one'}`,
      remedy:
        "Check this member's peer network in both directions, and its peer certificate. Do not restart anything yet.",
      source: 'etcd mixin etcdNoLeader',
    };
  },
  cleared: ({ subject }, after) =>
    `${subject === 'cluster' ? 'a leader was elected' : 'sees the leader again'} ${after}`,
};

function noLeaderText(facts: Facts): string {
  const { clusterId, quorum, members } = facts;
  if (clusterId !== undefined)
    return `${countAnswering(facts)} of ${quorum.voters} voters respond and none sees a leader`;
  const asked = members.filter(({ sample }) => answered(sample));
  const texts = asked.map((member) => `${member.label} sees none${connectionText(member)}`);
  return `${texts.join('; ')}; the view of the other members is unknown`;
}

/** For a member that is asked alone: to how many peers it is connected. */
function connectionText({ sample }: MemberView): string {
  const links = sample.metrics ? seriesOf(sample.metrics.set, 'etcd_network_active_peers') : [];
  if (links.length === 0) return '';
  const up = links.filter(({ value }) => value > 0).length;
  return up === 0 ? ' and is connected to no peer' : ` and is connected to ${up} of its peers`;
}

const unanswered = (facts: Facts) => facts.members.filter(({ sample }) => !isLearner(sample) && !answered(sample));

const countAnswering = (facts: Facts): number =>
  facts.members.filter(({ sample }) => !isLearner(sample) && answered(sample)).length;

const countedSeconds = leaderChangeLimit.seconds;

/** Counts leader changes in the last 15 minutes, or in the time that the configuration gives for the critical bound. */
export const leaderChangesCheck: Check = {
  id: 'leader-changes',
  title: 'leader changes',
  tags: ['absence', 'slow-leader'],
  diagnostic: 'network',
  reads: 'Status of the members; leaderChanges',
  levels: { warning: leaderChangeLimit.count },
  clearSeconds: 10,
  evaluate: (_, context) => {
    const { warning = Infinity, critical = Infinity, criticalWithinSeconds = countedSeconds } = boundsOf(context);
    const isCritical = countLeaderChanges(context.moment, criticalWithinSeconds) >= Math.max(1, critical);
    const seconds = isCritical ? criticalWithinSeconds : countedSeconds;
    const threshold = isCritical ? critical : warning;
    const value = countLeaderChanges(context.moment, seconds);
    if (value < Math.max(1, threshold)) return [];
    const stable = measureStableSeconds(context.moment);
    return {
      severity: stable !== undefined ? 'info' : isCritical ? 'critical' : 'warning',
      value,
      threshold,
      unit: 'count',
      text: `${plural(value, '# leader change')} in ${seconds / 60} min${stable === undefined ? '' : `, none for ${formatDuration(stable)}`}`,
      remedy: remedies['leader-changes'],
      source: 'etcd mixin etcdHighNumberOfLeaderChanges (4 in 15 min)',
    };
  },
  unmeasured: (facts, context) => {
    const withoutApi = unmeasuredWithoutApi(facts);
    if ('text' in withoutApi) return withoutApi;
    const { warning = Infinity, critical = Infinity } = boundsOf(context);
    const seen = context.moment.historySeconds();
    if (
      seen >= countedSeconds ||
      facts.members.some((member) => alwaysFewer(member, Math.max(1, Math.min(warning, critical))))
    )
      return [];
    return unmeasuredCluster(countedSeconds - seen);
  },
};

const boundsOf = ({ bounds, levelsOf }: CheckContext): CheckContext['bounds'] => ({
  ...bounds,
  ...levelsOf('leaderChanges'),
});

/** A member that has run for 15 minutes and counted fewer changes in all that time needs no history. */
const alwaysFewer = ({ sample, readings }: MemberView, bound: number): boolean =>
  (readings.uptimeSeconds.value ?? 0) >= countedSeconds &&
  (sample.metrics === undefined ? Infinity : (total(sample.metrics.set, leaderChangeFamily) ?? Infinity)) < bound;
