import { parseUrlHost } from '../../../util/address.ts';
import { formatDuration, plural } from '../../../util/format.ts';
import { joinFirstFew } from '../../../util/strings.ts';
import type { Moment } from '../../history/moment.ts';
import { hasResponded, isRefusal, isUnstarted } from '../../sample/access.ts';
import { groupTlsErrors } from '../../sample/connection-errors.ts';
import type { EndpointSample, ErrorKind, MemberSample } from '../../sample/sample.ts';
import type { Facts } from '../../view/facts.ts';
import { lacksCertificates, noEtcdText } from '../../view/failed-discovery.ts';
import type { MemberView } from '../../view/view.ts';
import type { Check, CheckFinding } from '../check.ts';
import {
  describeClusters,
  type ForeignCluster,
  findForeignClusters,
  formatClusterSize,
  isIntendedCluster,
} from '../members/foreign-clusters.ts';
import { isJustAdded } from '../members/membership.ts';
import { nodeShellAdvice } from './address-unknown.ts';

export const endpointDownCheck: Check = {
  id: 'endpoint-down',
  title: 'cluster unreachable',
  alertText: 'etcdoc cannot reach etcd',
  alertRemedy: "Check that etcd runs. The daemon's log has the connection error.",
  runbook: 'etcdoc-cannot-see-the-cluster',
  alertGroup: 'availability',
  diagnostic: 'health',
  states: ['unreachable'],
  inputs: 'the given or discovered endpoints, and all members',
  evaluate: (facts) => {
    const { members, endpoints, kubernetes } = facts;
    if (facts.isEtcdAbsent) return { severity: 'info', text: noEtcdText, remedy: '', source: 'discovery' };
    if (kubernetes?.problem !== undefined)
      return {
        severity: 'critical',
        text: kubernetes.problem.text,
        shorter: ['no metrics through Kubernetes'],
        remedy: nodeShellAdvice,
        source: 'the Kubernetes API',
      };
    if (members.length > 0) return reportAllUnreachable(members);
    // An endpoint that refuses the call is reachable. access-denied or no-leader reports it.
    if (endpoints.length === 0 || endpoints.some(({ error }) => isRefusal(error))) return [];
    if (endpoints.every(({ error }) => error.code === 'grpc-proxy'))
      return {
        severity: 'critical',
        text: 'only a gRPC proxy responds, and it hides the members',
        remedy: 'Pass the address of a member with --endpoints.',
        source: 'the member list has no member IDs',
      };
    if (lacksCertificates(facts))
      return {
        severity: 'critical',
        text: 'this etcd requires TLS, and its certificates are unavailable',
        remedy: '',
        source: 'discovery',
      };
    const errors = groupTlsErrors(endpoints).map((group) => {
      const urls = group.map(({ endpoint }) => endpoint);
      return `${joinFirstFew(urls, maxNamedEndpoints, ', ')}: ${group[0].error.text}`;
    });
    return {
      severity: 'critical',
      text: `all endpoints are unreachable: ${joinFirstFew(errors, maxNamedEndpoints, '; ')}`,
      remedy: 'Check that etcd is running, and check the address and client certificates (etcdoc discover).',
      source: 'the member list cannot be read',
    };
  },
  unmeasured: () => [],
  formatCleared: (_, after) => `cluster is reachable again ${after}`,
};

export const staleCheck: Check = {
  id: 'stale',
  title: 'stale data',
  alertText: 'there is no current data',
  alertRemedy: "Check the members and the network to them, then the daemon's CPU and memory limits.",
  runbook: 'etcdoc-cannot-see-the-cluster',
  alertGroup: 'availability',
  states: ['unreachable'],
  inputs: 'responses of all members',
  evaluate: ({ freshness, members, kubernetes }, { moment }) => {
    if (kubernetes?.problem !== undefined) return [];
    const lastChange = moment.changes('anyResponded').at(-1);
    if (freshness.state !== 'stale' || members.length === 0 || !lastChange) return [];
    const seconds = moment.secondsSince(lastChange) + moment.sample.intervalSeconds;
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
  formatCleared: (_, after) => `the data is current again ${after}`,
};

/** Each unreachable member has its own finding. This one adds that no member is left. */
function reportAllUnreachable(members: readonly MemberView[]): CheckFinding | [] {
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
  alertText: 'an endpoint belongs to another cluster',
  alertRemedy: 'Check the endpoints. If it should be a member, check whether it started with an empty data directory.',
  runbook: 'membership',
  inputs: 'cluster id of each endpoint, and voters and revision of each cluster',
  evaluate: (facts) => {
    // member-down reports a member whose address another cluster has taken over.
    const others = findForeignClusters(facts).filter(
      ({ expectedMember }) => expectedMember === undefined || expectedMember.role === 'unstarted',
    );
    const hasDetails = others.some(({ details }) => details !== undefined);
    return hasDetails && !isIntendedCluster(facts, others)
      ? reportAmbiguousClusters(facts, others)
      : others.map((other) => reportForeignCluster(other, facts));
  },
};

function reportForeignCluster(cluster: ForeignCluster, { clusterId }: Facts): CheckFinding {
  const { endpoints, details, expectedMember } = cluster;
  const [{ endpoint }, ...rest] = endpoints;
  return {
    subjectType: 'endpoint',
    subject: endpoint,
    subjectName: endpoint,
    severity: 'critical',
    text: [
      details && details.id === clusterId
        ? 'belongs to another cluster with the same default IDs'
        : `belongs to another cluster (${details ? `${details.id}, ` : ''}this one is ${clusterId})`,
      details && `: ${formatClusterSize(details)}`,
      rest.length > 0 && `; so ${plural(rest, 'does', 'do')} ${rest.map((other) => other.endpoint).join(', ')}`,
      expectedMember && `; ${expectedMember.label} was added for it and never started`,
    ]
      .filter((part) => typeof part === 'string')
      .join(''),
    remedy: expectedMember
      ? 'Rejoin it with --initial-cluster-state existing: it was started with new. Do not change the other members.'
      : 'Remove the endpoint from the list, or find out why it belongs to another cluster.',
    source: 'cluster id in every response header',
  };
}

/** If the intended cluster is ambiguous, the finding does not call any of them the wrong one. */
function reportAmbiguousClusters(facts: Facts, others: readonly ForeignCluster[]): CheckFinding {
  return {
    severity: 'critical',
    value: others.length + 1,
    text: `the endpoints belong to ${others.length + 1} different clusters: ${describeClusters(facts, others).join('; ')}`,
    remedy:
      'Find out which cluster your clients use, and pass only its endpoints. Do not change either cluster until you know.',
    source: 'cluster id in every response header',
  };
}

export const maxNamedEndpoints = 3;

/** Applies to discovered endpoints only if the configured peers lack their member, because they can be outdated. */
export const unlistedEndpointCheck: Check = {
  id: 'unlisted-endpoint',
  title: 'endpoint not in the member list',
  alertText: 'an endpoint is not in the member list',
  alertRemedy: "Compare the daemon's endpoints with etcdctl member list.",
  runbook: 'membership',
  inputs: 'the given endpoints and the member list',
  forSeconds: 10,
  evaluate: (facts, { moment }) => {
    const names = findUnlistedEndpoints(facts, moment).map(({ endpoint }) => endpoint);
    if (names.length === 0) return [];
    return {
      // The user expects a member there, so a script must not see a healthy result.
      severity: 'critical',
      value: names.length,
      text: `${describeUnlistedEndpoints(facts, names.length)}: ${joinFirstFew(names, maxNamedEndpoints)}`,
      remedy:
        'Remove the endpoint from the list. If a member ran there, keep its data directory until you are sure that this cluster has all data: it was removed, or the cluster was restored or started with --force-new-cluster.',
      source: 'member list',
    };
  },
  formatCleared: () => 'all given endpoints respond again or were removed from the list',
};

export const describeUnlistedEndpoints = ({ explicitEndpoints = [] }: Facts, count: number): string =>
  `${count} of ${explicitEndpoints.length} endpoints ${plural(count, 'is', 'are')} not in the member list`;

/** Errors that are not the endpoint's fault, or that another check reports. */
const ignoredErrorKinds: ReadonlySet<ErrorKind> = new Set(['auth', 'local', 'cluster-mismatch']);

/** Finds the explicit endpoints where no member responds, unless a member that is down explains that. */
export function findUnlistedEndpoints(facts: Facts, moment: Moment): readonly EndpointSample[] {
  const { explicitEndpoints, endpoints, clusterId } = facts;
  if (explicitEndpoints === undefined || clusterId === undefined) return [];
  const { members } = moment.sample;
  const joining = members.filter((member) => isUnstarted(member) && isJustAdded(moment, member.id));
  const candidates = endpoints.filter(({ error }) => !ignoredErrorKinds.has(error.kind));
  const failed = excludeMemberEndpoints(joining, candidates);
  if (failed.length > members.filter(isDown).length) return failed;
  // Each could be another address of a member that is down, unless it also failed while all were up.
  const lastAllUp = moment.findLast(({ sample }) => sample.members.length > 0 && !sample.members.some(isDown));
  return failed.filter(({ endpoint }) => lastAllUp?.sample.endpoints.some((other) => other.endpoint === endpoint));
}

/** Whether all unlisted endpoints are on the hosts of members that have never started. */
export const areAllOnUnstartedHosts = (facts: Facts, moment: Moment): boolean =>
  excludeMemberEndpoints(moment.sample.members.filter(isUnstarted), findUnlistedEndpoints(facts, moment)).length === 0;

const isDown = (member: MemberSample): boolean => !hasResponded(member) && !isUnstarted(member);

/** A member publishes its client URL when it first starts. Until then, assume it owns one endpoint on its host. */
function excludeMemberEndpoints(members: readonly MemberSample[], endpoints: readonly EndpointSample[]) {
  return members.reduce((remaining, { peerUrls }) => {
    const match = remaining.find(({ endpoint }) =>
      peerUrls.some((url) => parseUrlHost(url) === parseUrlHost(endpoint)),
    );
    return remaining.filter((other) => other !== match);
  }, endpoints);
}
