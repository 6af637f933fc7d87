import { isLoopback } from '../../../util/address.ts';
import { formatDuration } from '../../../util/format.ts';
import { capitalize } from '../../../util/strings.ts';
import { isOnlyMemberDown } from '../../checks/host/local-node.ts';
import { type FailedTarget, isFailedTarget, listPolledTargets, localHostLabel } from '../../commands/polled-targets.ts';
import { type Optional, onHost, type Step } from '../../core/step.ts';
import type { ErrorKind } from '../../sample/sample.ts';
import { isVoter } from '../../view/quorum.ts';
import type { MemberView } from '../../view/view.ts';
import {
  type CauseContext,
  type CauseDefinition,
  detail,
  downtimeChecks,
  type PossibleCause,
  type Remainder,
} from '../cause-definition.ts';
import { getFindings, getSoleMember } from '../evidence.ts';
import { describeExhaustions } from '../host/exhaustion.ts';
import { explainClosedPort } from '../local/process.ts';
import { explainCrashLoop } from '../members/restart.ts';
import { concludeUnreachable, describeStoppedProcess } from '../members/unreachable-member.ts';
import { type ConnectFailure, classifyConnectFailure } from '../members/witnesses.ts';

/** No member responds: either all are down or this host is cut off. Quorum is therefore unknown, not lost. */
export const clusterUnreachable: CauseDefinition = {
  id: 'no-answer',
  title: 'cluster unreachable',
  outranks: ['quorum-lost'],
  hasOutageEffect: true,
  acceptsLocalReason: true,
  diagnostic: 'health',
  reportsDowntime: true,
  find: (context) => {
    const { members } = context.view;
    const started = members.filter(({ role }) => role !== 'unstarted');
    if (context.view.isEtcdAbsent || started.some(({ access }) => access !== 'down')) return [];
    const failed = listPolledTargets(context.view).filter(isFailedTarget);
    const support = [
      ...getFindings(context, ['endpoint-down']),
      ...started.flatMap(({ id }) => getFindings(context, ['member-down'], id)),
    ];
    // A member that rejects our certificate, password or scheme has responded. Other causes report that.
    if (support.length === 0 || !failed.some(({ error }) => connectionErrors.has(error.kind))) return [];
    const failure = classifyFailure(failed);
    const exhausted = describeExhaustions(context, started);
    const isClusterDown = isOnlyMemberDown(context.moment);
    const general: PossibleCause = {
      confidence: failure === 'closed' ? 'medium' : 'low',
      severity: 'critical',
      headline: `${capitalize(describeUnreachable(context, failed), ['etcd'])}.`,
      effect: isClusterDown ? clusterDownEffect : 'The state of etcd is unknown.',
      dont: 'restore a snapshot or delete data before you have tried to start the members',
      support,
      consequences: [
        ...downtimeChecks,
        'stale',
        'quorum-lost',
        'metrics-unavailable',
        'linearizable-read',
        ...(isClusterDown ? ['local-node' as const] : []),
      ],
      evidence: [
        ...exhausted.reasons,
        isClusterDown ? 'the data on this host lists no other member' : explainFailure(failed, failure),
        summarizeErrors(failed),
        describeAge(started),
      ],
      // Starting etcd is the fix only if known members refuse connections.
      steps:
        failure === 'closed' && (context.view.clusterId !== undefined || isClusterDown)
          ? [...exhausted.steps, adviseRecovery(context), ...listSteps(context, failed, failure)]
          : [...exhausted.steps, ...listSteps(context, failed, failure), adviseRecovery(context)],
    };
    const cause = withLocalProcess(context, failed, withSeries(context, general));
    const rescue = detail(
      failure !== 'unresolved' && context.commands.rescueQuorum('if too few members can come back'),
    );
    const describeRemainder = () => describeOthers(context, failed, general.headline, rescue);
    return { ...cause, steps: [...cause.steps, rescue], describeRemainder };
  },
};

const clusterDownEffect = 'The cluster is down. Reads and writes fail.';

/** The only member's series keeps its headline while that member is down. */
function withSeries(context: CauseContext, cause: PossibleCause): PossibleCause {
  const member = getSoleMember(context.view.members);
  if (member?.state.kind !== 'crash-looping') return cause;
  const { about, confidence, headline, brief, evidence, steps } = explainCrashLoop(context, member);
  const consequences = [...(cause.consequences ?? []), 'repeated-failure' as const];
  return { ...cause, about, confidence, headline, brief, evidence, steps, consequences };
}

/** A local process that is stopped, blocked or not listening is the only certain fact, so it comes first. */
function withLocalProcess(context: CauseContext, failed: readonly FailedTarget[], cause: PossibleCause): PossibleCause {
  const [local] = failed.flatMap((target) => findBlockedProcess(context, target) ?? []);
  if (local === undefined) return cause;
  const isOnlyMember = failed.length === 1 && context.view.clusterId !== undefined;
  return {
    ...cause,
    confidence: local.isStopped ? 'high' : 'medium',
    headline: `${local.name} ${local.state}.`,
    brief: undefined,
    effect: isOnlyMember && !('isClosed' in local) ? 'Reads and writes fail.' : cause.effect,
    dont: failed.length === 1 ? 'restore a snapshot or delete data' : cause.dont,
    evidence: [local.proof, ...(failed.length === 1 ? [] : cause.evidence)],
    steps: [...local.steps, ...(failed.length === 1 ? [] : cause.steps)],
  };
}

function findBlockedProcess(context: CauseContext, target: FailedTarget) {
  const { member, name, peerPort } = target;
  if (peerPort?.stoppedPid !== undefined)
    return { name, isStopped: true, ...describeStoppedProcess(target, peerPort.stoppedPid) };
  const closed = explainClosedPort(context, target, target.error);
  if (closed !== undefined)
    return { ...closed, name: member ? name : 'The local etcd', isStopped: false, isClosed: true };
  if (member?.sample.host?.etcdProcess === undefined) return undefined;
  const { id, state, evidence, steps } = concludeUnreachable(context, member);
  if (id !== 'stopped' && id !== 'disk-wait') return undefined;
  return { name, isStopped: id === 'stopped', state, proof: evidence[0], steps };
}

/** This host explains one member. Any others still need the general advice. */
function describeOthers(
  { view, moment }: CauseContext,
  failed: readonly FailedTarget[],
  headline: string,
  rescue: Remainder['steps'][number],
): Remainder {
  const isOnlyMember = (view.clusterId !== undefined && view.quorum.voters === 1) || isOnlyMemberDown(moment);
  const others =
    failed.length > 1
      ? 'Run etcdoc on the hosts of the other members to see why they are unreachable'
      : 'If the cluster has other members, run etcdoc check on one of them to see whether they have quorum';
  return {
    effect: isOnlyMember ? clusterDownEffect : headline,
    dont: 'delete or restore anything before you have a copy of the data directory',
    evidence: [summarizeErrors(failed)],
    steps: [!isOnlyMember && others, rescue],
  };
}

const connectionErrors = new Set<ErrorKind>(['refused', 'timeout', 'dns', 'other']);

/** `other` also stands for several different failures. */
const explanations: Readonly<Partial<Record<ConnectFailure, string>>> = {
  closed: 'connections are refused, so etcd is not running, the addresses are wrong or a firewall rejects them',
  'no-route': 'there is no route, so the hosts are off, this host is cut off or a firewall rejects connections',
  dropped: 'no connection is accepted, so the hosts are off, this host is cut off or a firewall drops packets',
  silent: 'connections time out, so this host is cut off, or the hosts or processes are frozen',
  forbidden: 'a firewall or sandbox on this host forbids the connections, which says nothing about etcd',
  unresolved: 'the names do not resolve on this host, which says nothing about etcd',
};

/** A member could be waiting for its peers unless its peer port times out too. */
function explainFailure(failed: readonly FailedTarget[], failure: ConnectFailure): string {
  const explanation = explanations[failure] ?? 'etcd is down or unreachable from this host';
  const couldBeWaiting = failed.some(
    ({ error, peerPort }) => classifyConnectFailure(error) === 'silent' && peerPort?.state !== 'silent',
  );
  if (!couldBeWaiting) return explanation;
  return failure === 'silent'
    ? 'connections time out, so this host is cut off, or etcd is frozen or waiting for its peers'
    : `${explanation}; a member that times out can be frozen or waiting for its peers`;
}

function classifyFailure(failed: readonly FailedTarget[]): ConnectFailure {
  const [failure = 'other', ...others] = new Set(failed.map(({ error }) => classifyConnectFailure(error)));
  return others.length === 0 ? failure : 'other';
}

function describeUnreachable({ view, moment }: CauseContext, failed: readonly FailedTarget[]): string {
  if (isOnlyMemberDown(moment)) return 'the only member is not running';
  const [first] = failed;
  if (failed.length > 1) return `all ${failed.length} ${first?.member ? 'members' : 'endpoints'} are unreachable`;
  if (first?.member && view.clusterId !== undefined) return 'the only member is unreachable';
  return `${first?.member ? `etcd on ${first.label}` : 'the endpoint'} is unreachable, and other members are unknown`;
}

/** For example, "2 refused: connection refused (...); 1 timed out: ...". */
function summarizeErrors(failed: readonly FailedTarget[]): string {
  const [only] = failed;
  if (only !== undefined && failed.length === 1) return only.error.text;
  const kinds = Map.groupBy(
    failed,
    ({ error }) =>
      errorLabels[classifyConnectFailure(error)] ?? (error.kind === 'tls' ? 'with a TLS error' : error.kind),
  );
  return [...kinds].map(([label, group]) => `${group.length} ${label}: ${group[0]?.error.text ?? ''}`).join('; ');
}

const errorLabels: Readonly<Partial<Record<ConnectFailure, string>>> = {
  closed: 'refused',
  'no-route': 'without a route',
  dropped: 'timed out',
  silent: 'timed out',
  forbidden: 'forbidden',
  unresolved: 'unresolved',
};

function describeAge(members: readonly MemberView[]): string | undefined {
  const ages = members.flatMap(({ ageSeconds }) => ageSeconds ?? []);
  if (members.length === 0) return undefined;
  return ages.length === 0
    ? 'down since before etcdoc started'
    : `last response ${formatDuration(Math.min(...ages))} ago`;
}

/** If connections are refused, check the process first. Otherwise, first check whether only this host is cut off. */
function listSteps(context: CauseContext, failed: readonly FailedTarget[], failure: ConnectFailure): Optional<Step>[] {
  const [first] = failed;
  if (first === undefined) return [];
  const { label, host, port } = first;
  const processSteps = [context.commands.logs(first), context.commands.processStatus(first)];
  const isLocal = isLoopback(host) || label === localHostLabel || first.member?.sample.host?.etcdProcess !== undefined;
  const networkStep = {
    where: 'from here and from another host',
    command: `nc -vz ${host} ${port}`,
    remark: 'if only the other host connects, this host is cut off',
  };
  if (failure === 'closed') return [...processSteps, context.commands.supervisorStatus(first), !isLocal && networkStep];
  if (failure === 'unresolved')
    return [
      { where: 'from here', command: `getent hosts ${host}`, remark: 'fix DNS, or pass IP addresses with --endpoints' },
    ];
  return [!isLocal && networkStep, ...processSteps];
}

function adviseRecovery({ view, moment, commands }: CauseContext): Step {
  if (isOnlyMemberDown(moment)) return commands.startEtcd({ hosts: localHostLabel });
  const { needed, voters } = view.quorum;
  if (view.clusterId === undefined && commands.discoversLocalMember)
    // --endpoints would drop the discovered certificates.
    return onHost('on another member, if there is one', 'etcdoc check', 'shows whether the others have quorum');
  if (view.clusterId === undefined)
    return 'Try other members with --endpoints: one reachable member is enough to find the rest';
  if (voters === 1) return commands.startEtcd({ hosts: view.members.find(isVoter)?.label ?? 'its host' });
  return commands.startEtcd({ hosts: `at least ${needed} of the ${voters} voters`, goal: 'with their existing data' });
}
