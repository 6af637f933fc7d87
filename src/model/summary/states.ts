import { joinLabels, joinNames, plural } from '../../util/format.ts';
import { capitalize } from '../../util/strings.ts';
import { findCauseDefinition } from '../causes/causes.ts';
import { describeLearners } from '../checks/members/membership.ts';
import { describeLeaderlessEndpoints } from '../checks/raft/quorum.ts';
import { describeNospaceImpact } from '../checks/storage/alarms.ts';
import { isInMaintenance } from '../maintenance/progress.ts';
import { findVoterProblem } from '../maintenance/voter-problems.ts';
import { areAlarmsHidden, areMembersKnown, isReconnecting, isUnobservable, seesLeader } from '../sample/access.ts';
import { findDenialReason } from '../sample/connection-errors.ts';
import { listUnexplained } from '../view/cause.ts';
import { lacksCertificates, noEtcdSteps, noEtcdText, partialViewText } from '../view/failed-discovery.ts';
import { describePlannedStop, isRebooting } from '../view/nodes/reboots.ts';
import {
  describeUnqueriedVoters,
  getBestCaseMargin,
  hasNoLeader,
  hasOnlyLearners,
  hasUnseenNode,
  isVoter,
  listLeaderlessEndpoints,
  listMissingVoters,
  listUnknownVoters,
  listUnqueriedVoters,
} from '../view/quorum.ts';
import { assessReads, assessService, describeService } from '../view/service.ts';
import type { Alarm, ClusterView } from '../view/view.ts';
import { pickStateColor } from './impact.ts';
import { omitStanding } from './standing.ts';
import type { Badge, StateDefinition } from './state-definition.ts';
import { assessCluster } from './verdict.ts';

const withoutLeader = {
  stillWorks: 'Only stale reads work.',
  outage: { text: 'No writes or linearizable reads', check: 'no-leader' },
} as const;

/**
 * The states, worst first. Reasons for rejected writes are in the order in which they must be fixed: disarming an alarm
 * needs quorum, and free space does not repair inconsistent data.
 */
const clusterStates: readonly StateDefinition[] = [
  {
    label: 'UNKNOWN',
    level: 'unknown',
    reason: 'no etcd found',
    applies: ({ isEtcdAbsent }) => isEtcdAbsent === true,
    headline: () => `${capitalize(noEtcdText)}.`,
    stillWorks: 'On a control-plane node, no flags are needed.',
    steps: noEtcdSteps,
  },
  {
    label: 'UNKNOWN',
    level: 'unknown',
    // The way to etcd is broken, which says nothing about etcd.
    applies: ({ kubernetes }) => kubernetes?.problem !== undefined,
    headline: () => 'Kubernetes provides no metrics of etcd.',
    // The reason is often too long for the headline.
    stillWorks: ({ kubernetes }) => `${capitalize(kubernetes?.problem?.text ?? '')}.`,
  },
  {
    label: 'UNHEALTHY',
    level: 'critical',
    // Without a member list, these members could be cut off from a majority that still accepts writes.
    applies: (view) => listLeaderlessEndpoints(view).length > 0,
    affectsClients: () => true,
    headline: (view) => `${describeLeaderlessEndpoints(view)}.`,
    stillWorks: 'No writes or logins through these endpoints. The member list needs a login, so quorum is unknown.',
  },
  {
    label: 'NO ANSWER',
    level: 'critical',
    // A member that rejects our credentials has responded.
    applies: (view) => view.members.every(({ access }) => access === 'down') && findDenialReason(view) === undefined,
    id: 'unreachable',
    affectsClients: (view) => !failsOnlyLocally(view),
    isUnobserved: failsOnlyLocally,
    headline: () => 'All members are unreachable.',
    stillWorks: (view) =>
      assessService(view) === 'no-connection' ? describeService(view) : 'The state of etcd is unknown.',
  },
  {
    label: 'NO WRITES',
    level: 'critical',
    reason: 'no quorum',
    applies: ({ quorum }) => quorum.state === 'lost',
    id: 'no-quorum',
    headline: ({ quorum: { healthy, needed } }) =>
      `Quorum is lost: ${plural(healthy, '# voter is', '# voters are')} healthy, ${needed} needed.`,
    ...withoutLeader,
    outage: { ...withoutLeader.outage, check: 'quorum-lost' },
  },
  {
    label: 'NO WRITES',
    level: 'critical',
    reason: 'no leader',
    // A member queried on its own can be cut off from a leader that the others still see.
    applies: (view) => canSeeCluster(view) && hasNoLeader(view) && view.quorum.healthy < view.quorum.needed,
    id: 'no-leader',
    headline: ({ leader }) => {
      const last = leader.spans.findLast(({ name }) => name !== undefined)?.name;
      return `The cluster has no leader${last ? ` since it lost ${last}` : ''}. An election is running.`;
    },
    ...withoutLeader,
  },
  {
    label: 'NO WRITES',
    level: 'critical',
    reason: 'nothing committed',
    applies: ({ commitsStalledSince }) => commitsStalledSince !== undefined,
    id: 'no-commits',
    headline: () => 'The leader is not committing writes.',
    stillWorks: '',
    outage: { text: 'No writes', check: 'nothing-committed' },
  },
  {
    label: 'NO WRITES',
    level: 'critical',
    reason: 'members disagree on data',
    applies: hasAlarm('CORRUPT'),
    id: 'corrupt',
    headline: () => 'The members disagree on data.',
    stillWorks: 'Reads can return different results on different members.',
    outage: { text: 'Writes and deletes fail', check: 'alarm-corrupt' },
  },
  {
    label: 'NO WRITES',
    level: 'critical',
    reason: 'database full',
    applies: hasAlarm('NOSPACE'),
    id: 'nospace',
    headline: () => 'The database is full: etcd rejects all writes.',
    stillWorks: (view) =>
      assessReads(view) === 'work' ? `${capitalize(describeNospaceImpact(view))}.` : 'The alarm does not block reads.',
    outage: { text: 'No writes', check: 'alarm-nospace' },
  },
  {
    label: 'AT RISK',
    level: 'critical',
    reason: 'unknown alarm',
    applies: hasAlarm('UNKNOWN'),
    id: 'unknown-alarm',
    headline: () => 'An unknown alarm is active.',
    stillWorks: 'Whether writes work is unknown.',
  },
  {
    label: 'AT RISK',
    level: 'critical',
    // Transient: the next samples show whether quorum is lost, or whether a leader exists that etcdoc cannot reach.
    applies: ({ clusterId, kubernetes, members, quorum }) =>
      areMembersKnown({ clusterId, kubernetes }) &&
      quorum.voters > 0 &&
      getBestCaseMargin(quorum) < 0 &&
      !members.some(({ sample }) => isUnobservable(sample)),
    id: 'too-few-voters',
    // A member that remains the leader has a majority, even if etcdoc cannot reach it.
    affectsClients: ({ quorum }) => quorum.state !== 'ok',
    headline: ({ quorum: { healthy, voters, needed } }) =>
      `Only ${healthy} of ${voters} voters ${plural(healthy, 'is', 'are')} healthy, ${needed} needed.`,
    stillWorks: 'Whether writes work is unknown.',
  },
  {
    label: 'MAINTENANCE',
    level: 'ok',
    isInformational: true,
    // Listed before the states that a planned reboot alone would trigger.
    applies: (view) => isInMaintenance(view) && isHealthyExceptReboot(omitStanding(view)),
    headline: () => 'Nodes are in maintenance.',
    stillWorks: (view) => {
      const { healthy, unknown = 0, voters } = view.quorum;
      const isAtLimit = getBestCaseMargin(view.quorum) <= 0 && healthy + unknown < voters;
      return `${describeService(view)}${isAtLimit ? ' If one more node fails, writes stop.' : ''}`;
    },
  },
  {
    label: 'AT RISK',
    level: 'warning',
    // Excludes clusters that are too small to ever tolerate a failure.
    applies: ({ quorum }) => getBestCaseMargin(quorum) === 0 && quorum.needed < quorum.voters,
    id: 'no-tolerance',
    headline: describeMissingVoters,
    stillWorks: (view) => `${describeService(view)} ${describeMargin(view)}`,
  },
  {
    label: 'AT RISK',
    level: 'warning',
    applies: ({ findings }) =>
      findings.some(({ check, severity }) => check === 'nodes-cordoned' && severity === 'critical'),
    id: 'cordons',
    headline: () => 'More nodes are cordoned than etcd can lose.',
    stillWorks: describeService,
  },
  {
    label: 'UNHEALTHY',
    level: 'warning',
    applies: (view) => assessCluster(view).verdict === 'unhealthy',
    id: 'unhealthy',
    isGeneric: true,
    headline: () => 'A check has failed.',
    stillWorks: describeServiceAndTolerance,
  },
  {
    label: 'DEGRADED',
    level: 'warning',
    applies: (view) => assessCluster(view).verdict === 'degraded',
    isGeneric: true,
    headline: () => 'A check has failed.',
    stillWorks: describeServiceAndTolerance,
  },
  {
    label: 'UNKNOWN',
    level: 'unknown',
    reason: 'partial view',
    applies: ({ fallbackReason }) => fallbackReason !== undefined,
    isGeneric: true,
    headline: () => partialViewText,
    stillWorks: 'Other members, quorum and alarms are unknown.',
  },
  {
    label: 'UNKNOWN',
    level: 'unknown',
    applies: (view) => listUnqueriedVoters(view).length > 0,
    headline: (view) => `${describeUnqueriedVoters(view)}.`,
    stillWorks: 'Fault tolerance is unknown.',
  },
  {
    label: 'UNKNOWN',
    level: 'unknown',
    applies: hasOnlyLearners,
    headline: ({ members }) => `${describeLearners(members)}.`,
    stillWorks: 'Quorum is unknown, because no voter was reached. Pass one with --endpoints.',
  },
  {
    label: 'UNKNOWN',
    level: 'unknown',
    applies: hasUnseenNode,
    isGeneric: true,
    headline: () => 'Some members cannot be queried through Kubernetes.',
    stillWorks: 'Fault tolerance is unknown.',
  },
  {
    label: 'UNKNOWN',
    level: 'unknown',
    applies: (view) =>
      listUnknownVoters(view).length > 0 &&
      view.quorum.state === 'ok' &&
      !areAlarmsHidden(view.members.map(({ sample }) => sample)),
    isGeneric: true,
    headline: (view) => `The state of ${joinLabels(listUnknownVoters(view))} is unknown.`,
    stillWorks: 'The cluster has quorum. Fault tolerance is unknown.',
  },
  {
    label: 'UNKNOWN',
    level: 'unknown',
    applies: (view) => assessCluster(view).verdict === 'unknown' && view.quorum.state === 'ok',
    id: 'denied',
    headline: () => 'Alarms cannot be read.',
    stillWorks: 'The cluster has quorum. An alarm could still block writes.',
  },
  {
    label: 'UNKNOWN',
    level: 'unknown',
    applies: (view) => assessCluster(view).verdict === 'unknown',
    id: 'denied',
    headline: () => 'Quorum is unknown: too few voters could be queried.',
    stillWorks: '',
  },
  {
    label: 'NOTICE',
    level: 'unknown',
    isInformational: true,
    applies: ({ causes }) =>
      causes.some((cause) => !cause.isPending && findCauseDefinition(cause)?.states?.includes('notice')),
    id: 'notice',
    headline: () => 'The cluster is healthy, but needs attention.',
    stillWorks: 'The cluster itself is healthy.',
  },
];

/** Adds "6/7 members up. Tolerates 2 more failures." if members are missing and the others are known to serve. */
function describeServiceAndTolerance(view: ClusterView): string {
  const { members, quorum, kubernetes } = view;
  const up = members.filter(({ access }) => access !== 'down').length;
  // The nodes that a kubeconfig shows are not the member list.
  const isCountKnown = areMembersKnown(view) && kubernetes === undefined && quorum.unknown === undefined;
  const hasUnobservable = members.some(({ sample }) => isUnobservable(sample));
  if (up === members.length || !isCountKnown || hasUnobservable || quorum.canLose === 0) return describeService(view);
  const tolerance = `Tolerates ${plural(quorum.canLose, '# more failure')}.`;
  return `${describeService(view)} ${up}/${members.length} members up. ${tolerance}`;
}

/** "cp-3 is rebooting." */
function describeMissingVoters(view: ClusterView): string {
  const clauses = listMissingVoters(view).map((member) => {
    if (isRebooting(view, member)) return `${member.label} is ${describePlannedStop(view, member)}`;
    // The member or the leader can be at fault. A member that is elected during a poll still reports no leader.
    if (seesLeader(member.sample) === false && view.leader.name && view.leader.id !== member.id)
      return `${member.label} has lost contact with the leader ${view.leader.name}`;
    return `${member.label} ${findVoterProblem(member)?.text ?? 'is not healthy'}`;
  });
  return `${joinNames(clauses)}.`;
}

/** A member that only its peers can reach still votes, so the margin is unknown. */
function describeMargin({ causes, members }: ClusterView): string {
  const hidden = members.find(
    ({ id, access }) =>
      access === 'down' && causes.some(({ cause, subject }) => cause === 'partition' && subject === id),
  );
  return hidden ? `Clients cannot reach ${hidden.label} from here.` : 'If one more voter fails, writes stop.';
}

/** Whether every error could be due to etcdoc's own host, addresses or certificates. */
function failsOnlyLocally(view: ClusterView): boolean {
  if (lacksCertificates(view)) return true;
  const { members, endpoints } = view;
  const errors = [...members.map(({ sample }) => sample.statusError), ...endpoints.map(({ error }) => error)];
  return errors.every((error) => error?.kind === 'local' || error?.kind === 'address' || error?.kind === 'tls');
}

const canSeeCluster = (view: ClusterView): boolean =>
  areMembersKnown(view) && !(view.kubernetes && view.quorum.unknown) && !hasOnlyLearners(view);

/** Problems that are over do not count either. */
function isHealthyExceptReboot(view: ClusterView): boolean {
  const expected = view.causes.filter(
    (cause) => cause.cause === 'planned-reboot' || findCauseDefinition(cause)?.isPast,
  );
  const causes = view.causes.filter((cause) => !expected.includes(cause));
  const findings = listUnexplained(view.findings, expected);
  const excused = view.members.filter(
    (member) => isVoter(member) && (isRebooting(view, member) || isReconnecting(member.sample)),
  );
  const { healthy, voters } = view.quorum;
  return healthy + excused.length >= voters && assessCluster({ ...view, findings, causes }).verdict === 'healthy';
}

function hasAlarm(type: Alarm['type']) {
  return ({ alarms }: ClusterView): boolean => alarms.some((alarm) => alarm.type === type);
}

export const getBadge = (view: ClusterView): Badge => toBadge(view, findClusterState(view));

/** `state` is undefined for a healthy cluster. */
export function toBadge(view: ClusterView, state: StateDefinition | undefined): Badge {
  const color = pickStateColor(view, state);
  if (state === undefined) return { label: 'HEALTHY', level: 'ok', color };
  return { label: state.label, level: state.level, reason: state.reason, color };
}

/** The worst state that applies. Returns undefined for a healthy cluster. */
export const findClusterState = (view: ClusterView): StateDefinition | undefined =>
  clusterStates.find(({ applies }) => applies(view));
