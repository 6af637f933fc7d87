import { stripUrlScheme } from '../../../util/address.ts';
import { plural } from '../../../util/format.ts';
import { measureLeaderless } from '../../history/member-history.ts';
import { formatObservedDuration } from '../../history/streak.ts';
import {
  areMembersKnown,
  countVoters,
  hasResponded,
  isLearner,
  isLostByPeers,
  isRefusal,
} from '../../sample/access.ts';
import { listSeries } from '../../sample/metric-set.ts';
import type { Facts } from '../../view/facts.ts';
import { hasOnlyLearners, isUnjudged, isVoter, listLeaderlessEndpoints } from '../../view/quorum.ts';
import type { MemberView } from '../../view/view.ts';
import { type Check, sharedRemedies } from '../check.ts';

export const quorumLostCheck: Check = {
  id: 'quorum-lost',
  title: 'quorum lost',
  alertText: 'quorum is lost, so writes fail',
  runbook: 'no-quorum',
  alertGroup: 'outage',
  diagnostic: 'health',
  states: ['no-quorum'],
  inputs: 'Status of the voters',
  evaluate: (facts) => {
    const { state, voters, needed } = facts.quorum;
    if (state !== 'lost') return [];
    const unreachable = facts.members.filter(({ sample }) => !isLearner(sample) && !hasResponded(sample));
    const samples = unreachable.map(({ sample }) => sample);
    const couldRun = samples.filter((sample) => sample.statusError?.kind === 'timeout' || isLostByPeers(sample)).length;
    const which = samples.some(isLostByPeers) ? 'other members' : 'members that time out';
    const caveat = couldRun >= needed ? `; the ${which} could still form a quorum that etcdoc cannot reach` : '';
    const responding = countResponding(facts);
    const reason =
      responding < needed
        ? `only ${responding} of ${voters} voters ${plural(responding, 'responds', 'respond')}, and ${needed} are needed`
        : `${responding === voters ? 'all' : `${responding} of ${voters}`} voters respond but elect no leader`;
    return {
      severity: 'critical',
      value: responding,
      threshold: needed,
      unit: 'count',
      text: `quorum lost: ${reason}${caveat}`,
      remedy: sharedRemedies['quorum-lost'],
      source: 'etcd mixin etcdInsufficientMembers',
    };
  },
  formatCleared: (_, after) => `quorum restored ${after}`,
};

export const quorumMarginCheck: Check = {
  id: 'quorum-margin',
  title: 'no fault tolerance',
  alertText: 'one more failed voter would lose quorum',
  alertRemedy: 'Bring the missing voters back, and do not drain or restart another one.',
  runbook: 'member-down',
  tags: ['absence', 'election'],
  states: ['too-few-voters', 'no-tolerance'],
  diagnostic: 'health',
  inputs: 'Status of the voters',
  evaluate: ({ quorum, members }, { moment }) => {
    const { state, voters, healthy, needed } = quorum;
    // Voters that could not be queried might be healthy.
    const witnessed = members.filter(
      (member) => isVoter(member) && member.access === 'indirect' && !isUnjudged(member),
    );
    const unknown = countVoters(moment.sample).unobservable - witnessed.length;
    const maxHealthy = healthy + unknown;
    if (
      !areMembersKnown(moment.sample) ||
      state === 'lost' ||
      healthy === 0 ||
      maxHealthy >= voters ||
      maxHealthy > needed
    )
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
      past: { text: `only ${healthy} of ${voters} voters were healthy${unknownSuffix}` },
      remedy: 'Bring the missing voter back before any other maintenance. Do not stop another member.',
      source: 'etcd fault tolerance: (n-1)/2 failures',
    };
  },
  // While quorum is lost there is no margin either, so the alert continues.
  isInconclusive: ({ quorum }) => quorum.state !== 'ok',
  formatCleared: (_, after) => `fault tolerance restored ${after}`,
};

export const noLeaderCheck: Check = {
  id: 'no-leader',
  title: 'no leader',
  alertText: 'there is no leader',
  runbook: 'no-quorum',
  tags: ['absence', 'election', 'slow-leader'],
  diagnostic: 'health',
  inputs: 'Status of the members',
  evaluate: (facts, { moment }) => {
    if (listLeaderlessEndpoints(facts).length > 0)
      return {
        severity: 'critical',
        text: describeLeaderlessEndpoints(facts),
        remedy:
          'Start the voters that are down, and check the peer network. If the cluster has other members, pass them with --endpoints.',
        source: 'etcd needs a leader to authenticate a user, so the member list cannot be read',
      };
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
      past: { text: `saw no leader for ${formatObservedDuration(moment, seconds)}` },
      remedy:
        "Check this member's peer network in both directions, and its peer certificate. Do not restart anything yet.",
      source: 'etcd mixin etcdNoLeader',
    };
  },
  formatCleared: ({ subject }, after) =>
    `${subject === 'cluster' ? 'a leader was elected' : 'sees the leader again'} ${after}`,
};

/** "10.0.0.1:2379 responds but sees no leader; 2 other endpoints are unreachable" */
export function describeLeaderlessEndpoints(facts: Facts): string {
  const names = listLeaderlessEndpoints(facts).map(({ endpoint }) => stripUrlScheme(endpoint));
  const others = facts.endpoints.filter(({ error }) => !isRefusal(error));
  const subject = names.length > 1 ? `${names.length} endpoints respond but see` : `${names[0]} responds but sees`;
  const rest =
    others.length === 0 ? '' : `; ${plural(others, '# other endpoint is', '# other endpoints are')} unreachable`;
  return `${subject} no leader${rest}`;
}

function describeNoLeader(facts: Facts): string {
  const { quorum, members } = facts;
  const isIndirect = ({ access }: MemberView) => access === 'indirect';
  if (areMembersKnown(facts) && !hasOnlyLearners(facts) && !members.some(isIndirect))
    return `${countResponding(facts)} of ${quorum.voters} voters respond and none sees a leader`;
  const responding = members.filter((member) => hasResponded(member.sample) && !isIndirect(member));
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

const countResponding = (facts: Facts): number =>
  facts.members.filter(({ sample }) => !isLearner(sample) && hasResponded(sample)).length;
