import { firstFew } from '../basics/first-few.ts';
import { formatDuration, plural } from '../basics/format.ts';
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
  title: 'nobody answers',
  reads: 'the endpoints given or discovered, and all members',
  evaluate: ({ members, endpoints }) => {
    if (members.length > 0) return noMemberAnswers(members);
    // Who refuses our user has answered, which access-denied tells.
    if (endpoints.length === 0 || endpoints.some(({ error }) => error.kind === 'auth')) return [];
    const errors = endpoints.map(({ endpoint, error }) => `${endpoint}: ${error.text}`);
    return {
      severity: 'critical',
      text: `no endpoint answers: ${firstFew(errors, namedEndpoints, '; ')}`,
      remedy: 'Look whether etcd runs there, and at the address and the certificates we ask with (etcdoc discover).',
      source: 'the member list cannot be read',
    };
  },
  unmeasured: () => [],
  cleared: (_, after) => `somebody answers again ${after}`,
};

export const staleCheck: Check = {
  id: 'stale',
  title: 'stale reading',
  reads: 'answers of all members',
  evaluate: ({ freshness, members }, { moment }) => {
    const answered = moment.changes('anyAnswered').at(-1);
    if (freshness.state !== 'stale' || members.length === 0 || !answered) return [];
    const seconds = moment.secondsSince(answered) + moment.sample.intervalSeconds;
    return {
      severity: 'critical',
      value: seconds,
      unit: 'seconds',
      text: `no member has answered for ${formatDuration(seconds)}: what is known is that old`,
      remedy: 'Look at the members, and at the way from here to them: nothing said here of them is of now.',
      source: 'three intervals without an answer',
    };
  },
  unmeasured: () => [],
  cleared: (_, after) => `a member answers again ${after}`,
};

/** Each member that does not answer has a finding of its own; this one says that none is left. */
function noMemberAnswers(members: readonly MemberView[]): CheckFinding | [] {
  const started = members.filter(({ role }) => role !== 'unstarted');
  if (started.length < 2 || started.some(({ access }) => access !== 'down')) return [];
  return {
    severity: 'critical',
    value: 0,
    text: `no member answers (0 of ${started.length}): quorum cannot be confirmed from here`,
    remedy:
      'Find out first whether only we are cut off: ask from another host. Delete no data and restore nothing before that is known.',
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
    return isKnown && !isThisClearlyMeant(facts, others) ? severalClusters(facts, others) : others.map(foreignCluster);
  },
};

function foreignCluster({ endpoints, says, seat }: ForeignCluster): CheckFinding {
  const [{ endpoint, error }, ...more] = endpoints;
  return {
    subjectType: 'endpoint',
    subject: endpoint,
    subjectName: endpoint,
    severity: 'critical',
    text: [
      // The subject of the finding already names the endpoint.
      error.text.replace(`${endpoint} `, ''),
      says && `: ${sizeText(says)}`,
      more.length > 0 && `; so ${plural(more, 'does', 'do')} ${more.map((one) => one.endpoint).join(', ')}`,
      seat && `; ${seat.label} was added for it and has never started`,
    ]
      .filter((part) => typeof part === 'string')
      .join(''),
    remedy: seat
      ? 'It was started with --initial-cluster-state new: it has to join this cluster with existing. Change nothing on the other members.'
      : 'Take the endpoint out of the list, or look at why this member belongs to another cluster.',
    source: 'cluster id in every response header',
  };
}

/** Where it is not clear which cluster is meant, none of them is called the wrong one. */
function severalClusters(facts: Facts, others: readonly ForeignCluster[]): CheckFinding {
  return {
    severity: 'critical',
    value: others.length + 1,
    text: `the endpoints lead to ${others.length + 1} clusters: ${clusterTexts(facts, others).join('; ')}`,
    remedy:
      'Find out which of them your clients use, and give only its endpoints. Change none of them before that is known.',
    source: 'cluster id in every response header',
  };
}
