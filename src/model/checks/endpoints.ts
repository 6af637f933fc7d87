import { firstFew } from '../basics/first-few.ts';
import { formatDuration, plural } from '../basics/format.ts';
import { groupTlsErrors } from '../sample/group-errors.ts';
import type { Facts } from '../view/derive-view.ts';
import type { MemberView } from '../view/view.ts';
import type { Check, CheckFinding } from './check.ts';
import {
  clusterTexts,
  type ForeignCluster,
  foreignClustersOf,
  isThisClearlyMeant,
  sizeText,
} from './other-clusters.ts';
import { namedEndpoints } from './unlisted-endpoints.ts';

export const endpointDownCheck: Check = {
  id: 'endpoint-down',
  title: 'cluster unreachable',
  diagnostic: 'health',
  states: ['unreachable'],
  reads: 'the given or discovered endpoints, and all members',
  evaluate: ({ members, endpoints }) => {
    if (members.length > 0) return noMemberAnswers(members);
    // Who refuses our user has answered, which access-denied tells.
    if (endpoints.length === 0 || endpoints.some(({ error }) => error.kind === 'auth')) return [];
    const errors = groupTlsErrors(endpoints).map(
      (group) =>
        `${firstFew(
          group.map(({ endpoint }) => endpoint),
          namedEndpoints,
          ', ',
        )}: ${group[0].error.text}`,
    );
    return {
      severity: 'critical',
      text: `all endpoints are unreachable: ${firstFew(errors, namedEndpoints, '; ')}`,
      remedy: 'Check that etcd is running, and check the address and client certificates (etcdoc discover).',
      source: 'the member list cannot be read',
    };
  },
  unmeasured: () => [],
  cleared: (_, after) => `cluster is reachable again ${after}`,
};

export const staleCheck: Check = {
  id: 'stale',
  title: 'stale data',
  states: ['unreachable'],
  reads: 'responses of all members',
  evaluate: ({ freshness, members }, { moment }) => {
    const answered = moment.changes('anyAnswered').at(-1);
    if (freshness.state !== 'stale' || members.length === 0 || !answered) return [];
    const seconds = moment.secondsSince(answered) + moment.sample.intervalSeconds;
    return {
      severity: 'critical',
      value: seconds,
      unit: 'seconds',
      text: `no member has responded for ${formatDuration(seconds)}, so the data is stale`,
      remedy: 'Check the members and the network from this host to them.',
      source: 'three intervals without a response',
    };
  },
  unmeasured: () => [],
  cleared: (_, after) => `a member is responding again ${after}`,
};

/** Each member that does not answer has a finding of its own; this one says that none is left. */
function noMemberAnswers(members: readonly MemberView[]): CheckFinding | [] {
  const started = members.filter(({ role }) => role !== 'unstarted');
  if (started.length < 2 || started.some(({ access }) => access !== 'down')) return [];
  return {
    severity: 'critical',
    value: 0,
    text: `all ${started.length} members are unreachable, so quorum cannot be confirmed`,
    remedy: 'Check from another host whether only this host is cut off. Do not delete or restore data until you know.',
    source: 'Status and /metrics of all members',
  };
}

export const clusterMismatchCheck: Check = {
  id: 'cluster-mismatch',
  title: 'endpoint of another cluster',
  reads: 'cluster id of each endpoint, and voters and revision of each cluster',
  evaluate: (facts) => {
    // Of a member whose place another cluster has taken member-down says it.
    const others = foreignClustersOf(facts).filter(({ seat }) => seat === undefined || seat.role === 'unstarted');
    const isKnown = others.some(({ says }) => says !== undefined);
    return isKnown && !isThisClearlyMeant(facts, others)
      ? severalClusters(facts, others)
      : others.map((other) => foreignCluster(other, facts));
  },
};

function foreignCluster({ endpoints, says, seat }: ForeignCluster, { clusterId }: Facts): CheckFinding {
  const [{ endpoint }, ...more] = endpoints;
  return {
    subjectType: 'endpoint',
    subject: endpoint,
    subjectName: endpoint,
    severity: 'critical',
    text: [
      `belongs to another cluster (${says ? `${says.id}, ` : ''}this one is ${clusterId})`,
      says && `: ${sizeText(says)}`,
      more.length > 0 && `; so ${plural(more, 'does', 'do')} ${more.map((one) => one.endpoint).join(', ')}`,
      seat && `; ${seat.label} was added for it and never started`,
    ]
      .filter((part) => typeof part === 'string')
      .join(''),
    remedy: seat
      ? 'Rejoin it with --initial-cluster-state existing: it was started with new. Do not change the other members.'
      : 'Remove the endpoint from the list, or find out why it belongs to another cluster.',
    source: 'cluster id in every response header',
  };
}

/** Where it is not clear which cluster is meant, none of them is called the wrong one. */
function severalClusters(facts: Facts, others: readonly ForeignCluster[]): CheckFinding {
  return {
    severity: 'critical',
    value: others.length + 1,
    text: `the endpoints belong to ${others.length + 1} different clusters: ${clusterTexts(facts, others).join('; ')}`,
    remedy:
      'Find out which cluster your clients use, and pass only its endpoints. Do not change either cluster until you know.',
    source: 'cluster id in every response header',
  };
}
