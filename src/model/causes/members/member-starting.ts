import { parseUrlHost, parseUrlPort, stripUrlScheme } from '../../../util/address.ts';
import { formatDuration, joinNames, plural } from '../../../util/format.ts';
import { quoteShellArg } from '../../../util/strings.ts';
import {
  formatTargetNames,
  getTargetPeerUrl,
  listPolledTargets,
  type PolledTarget,
} from '../../commands/polled-targets.ts';
import type { CheckId } from '../../core/check-id.ts';
import { isPresent, onHost, type Step } from '../../core/step.ts';
import { timings } from '../../core/timings.ts';
import { measureMemberStreak } from '../../history/member-history.ts';
import { isHostUnreachable, seesLeader } from '../../sample/access.ts';
import { isLoopbackUrl } from '../../sample/client-urls.ts';
import { describeDefragDuration } from '../../view/defrag-estimate.ts';
import type { Finding } from '../../view/finding.ts';
import { isStarting } from '../../view/members/member-state.ts';
import { isPeerPortWaiting } from '../../view/members/starting.ts';
import type { MemberView } from '../../view/view.ts';
import {
  type CauseContext,
  type CauseDefinition,
  detail,
  downtimeChecks,
  type PossibleCause,
  rateConfidence,
  slowMemberChecks,
} from '../cause-definition.ts';
import { getFindings, getPeerConnections } from '../evidence.ts';
import { explainClosedPort } from '../local/process.ts';
import { classifyConnectFailure } from './witnesses.ts';

/** etcd opens its client port but serves nothing until it reaches its peers, so peer problems look like a hang. */
export const memberStarting: CauseDefinition = {
  id: 'member-starting',
  title: 'waiting for peers',
  alertRemedy: "Check the member's peer network and the peer certificates. Do not stop another voter.",
  outranks: ['no-answer'],
  acceptsLocalReason: true,
  hasOutageEffect: true,
  diagnostic: 'logs',
  find: (context) => {
    const { view } = context;
    if (view.endpoints.length === 0 && view.members.every((member) => !isStarting(member, 'waiting-for-peers')))
      return [];
    const targets = listPolledTargets(view);
    const waiting = targets.filter((target) => isWaiting(context, target));
    const [first] = waiting;
    if (first === undefined) return [];
    const isOtherRunning = targets.some((target) => !waiting.includes(target) && isRunning(target));
    // If other members are serving, a member that is down gets its own cause.
    const down = isOtherRunning ? [] : targets.filter((target) => !waiting.includes(target));
    const stopped = down.filter((target) => isRefusing(target) && !explainClosedPort(context, target, target.error));
    const isNormalStart = isOtherRunning && waiting.every((target) => hasJustStarted(context, target));

    if (isOtherRunning && waiting.length === 1 && first.member && !hasStartedRaft(first))
      return explainUnfinishedStart(context, first.member, waiting, isNormalStart);

    const disconnected = first.member ? getPeerConnections(context, first.id).disconnectedPeers : [];
    const unresolved = first.peerPort?.unresolved?.names;
    const [fix, ...checks] =
      stopped.length > 0 ? adviseStart(context, stopped) : advisePeerChecks(context, first, targets).filter(isPresent);
    return {
      about: waiting.length === 1 ? first.member : undefined,
      confidence: rateConfidence({
        isGuess: isNormalStart,
        isConfirmed: first.peerPort?.members !== undefined || disconnected.length > 0,
      }),
      severity: isNormalStart ? 'info' : undefined,
      headline: formatHeadline(waiting, down, targets),
      ...(isOtherRunning ? describeDegraded(context, waiting) : describeOutage(context, waiting)),
      consequences: listWaitingEffects(context, waiting),
      evidence: [
        describeLiveness(first),
        ...down.map(({ name, error }) => `${name}: ${error?.text}`),
        disconnected.length > 0 && `${joinNames(disconnected)}: no connection to ${first.name}`,
        unresolved && `from here, ${joinNames(unresolved)} ${plural(unresolved, 'does', 'do')} not resolve`,
        describeKnownPeers(first),
        describeWait(context, first),
        first.peerPort?.certificate?.fitsHost === false ? describeCert(first) : detail(describeCert(first)),
      ],
      steps: [fix, !isOtherRunning && context.commands.rescueQuorum('if the others cannot come back'), ...checks],
    };
  },
};

/** etcd listens before it opens its database, and serves metrics and the member list only once raft runs. */
const hasStartedRaft = ({ member, peerPort }: PolledTarget): boolean =>
  member?.sample.metrics !== undefined || peerPort?.members !== undefined;

function explainUnfinishedStart(
  context: CauseContext,
  member: MemberView,
  waiting: readonly PolledTarget[],
  isNormalStart: boolean,
): PossibleCause {
  const { label } = member;
  return {
    about: member,
    confidence: isNormalStart ? 'low' : 'medium',
    severity: isNormalStart ? 'info' : undefined,
    title: 'unfinished start',
    headline: `${label} accepts connections, but does not serve clients yet.`,
    brief: `${label} does not serve clients yet`,
    ...describeDegraded(context, waiting),
    dont: `restart ${label}: it can be defragmenting`,
    consequences: listWaitingEffects(context, waiting),
    evidence: [
      'a defragmentation, a long WAL and unreachable peers all look like this from here',
      ...waiting.map((target) => describeWait(context, target)),
    ],
    steps: [
      onHost(member, 'etcdoc check', 'reads its log, which shows what it waits for'),
      `If it is defragmenting, wait: that takes ${describeDefragDuration(context.view)}`,
      ...waiting.flatMap((target) => advisePeerChecks(context, target, listPolledTargets(context.view)).map(detail)),
    ],
  };
}

/** Without a member list, endpoints that time out count as waiting if as many metrics pages show a waiting member. */
function isWaiting({ view }: CauseContext, { member, peerPort, error }: PolledTarget): boolean {
  if (member) return member.state.kind === 'starting' && member.state.phase === 'waiting-for-peers';
  if (isPeerPortWaiting(peerPort)) return true;
  const starting = view.members.filter((other) => isStarting(other, 'waiting-for-peers'));
  const timedOut = view.endpoints.filter((other) => other.error.kind === 'timeout');
  return error?.kind === 'timeout' && starting.length >= timedOut.length;
}

const isRefusing = ({ error }: PolledTarget): boolean => classifyConnectFailure(error) === 'closed';

/** A member that rejects our credentials or certificate is running too. */
const isRunning = ({ error, member }: PolledTarget): boolean =>
  error === undefined ||
  error.kind === 'auth' ||
  error.kind === 'tls' ||
  (member !== undefined && seesLeader(member.sample) === true);

const describeDegraded = (context: CauseContext, waiting: readonly PolledTarget[]) => ({
  holdsVoters: true,
  support: waiting.flatMap(({ id }) => getFindings(context, ['member-down'], id)),
});

const describeOutage = (context: CauseContext, waiting: readonly PolledTarget[]) => ({
  severity: 'critical' as const,
  effect: `${waiting.length === 1 ? 'It serves' : 'They serve'} no clients until a quorum of voters is connected.`,
  dont: 'restore a snapshot or delete data before you have started the others',
  support: getFindings(context, ['endpoint-down', 'member-down']),
});

/** The findings caused by members that wait for peers. Includes quorum loss only if no other member is down. */
export function listWaitingEffects(context: CauseContext, waiting: readonly PolledTarget[]): (CheckId | Finding)[] {
  const failed = listPolledTargets(context.view).filter(({ error }) => error !== undefined);
  const noOtherFailed = waiting.length > 0 && failed.every(({ id }) => waiting.some((target) => target.id === id));
  return [
    ...downtimeChecks,
    ...waiting.flatMap(({ id }) => getFindings(context, waitingChecks, id)),
    ...(noOtherFailed ? (['quorum-lost', 'endpoint-down', 'split-view'] as const) : []),
    ...(noOtherFailed && context.view.clusterId === undefined ? (['member-down'] as const) : []),
    ...(waiting.length > 0 ? (['stale'] as const) : []),
  ];
}

const waitingChecks: readonly CheckId[] = ['member-down', 'no-new-entry', ...slowMemberChecks];

function formatHeadline(
  waiting: readonly PolledTarget[],
  down: readonly PolledTarget[],
  targets: readonly PolledTarget[],
): string {
  const isAll = waiting.length > 1 && waiting.length === targets.length;
  const subject = isAll ? `All ${targets.length} members` : formatTargetNames(waiting);
  const prefix = `${subject} ${plural(waiting, 'is', 'are')} waiting for`;
  const isNamed = down.length > 0 && down.length < 3 && down.every(({ name, label }) => name === label);
  if (!isNamed) return `${prefix} ${plural(waiting, 'its', 'their')} peers.`;
  const areDown = down.every(isRefusing);
  return `${prefix} ${formatTargetNames(down)}${areDown ? `, which ${plural(down, 'is', 'are')} down` : ''}.`;
}

/** Returns undefined if the member has been timing out since etcdoc started, and reports no uptime. */
function measureWaitSeconds({ moment }: CauseContext, { id, member }: PolledTarget): number | undefined {
  const seconds = measureMemberStreak(moment, id, ({ statusError }) => statusError?.kind === 'timeout') ?? Infinity;
  return member?.readings.uptimeSeconds.value ?? (seconds < moment.historySeconds() ? seconds : undefined);
}

const hasJustStarted = (context: CauseContext, target: PolledTarget): boolean =>
  (measureWaitSeconds(context, target) ?? Number.POSITIVE_INFINITY) < timings.startSeconds;

function describeWait(context: CauseContext, target: PolledTarget): string | undefined {
  const seconds = measureWaitSeconds(context, target);
  return seconds ? `${target.name} has been waiting for at least ${formatDuration(seconds)}` : undefined;
}

const describeLiveness = ({ name, peerPort }: PolledTarget): string =>
  peerPort && isPeerPortWaiting(peerPort)
    ? `not frozen: ${name} responds on its peer port ${parseUrlPort(peerPort.url, 2380)} but does not serve clients yet`
    : `not frozen: ${name} serves metrics and has seen no leader since it started`;

function describeKnownPeers({ member, peerPort, name }: PolledTarget): string | undefined {
  const peers = member ? undefined : peerPort?.members;
  const listed = peers?.map((peer) => `${peer.name} at ${peer.peerUrls.map(stripUrlScheme).join(' or ')}`.trimStart());
  return listed && `member list of ${name}: ${listed.join(', ')}`;
}

function describeCert({ member, peerPort, name }: PolledTarget): string | undefined {
  const names = member ? undefined : peerPort?.certificate?.names;
  if (!names) return undefined;
  return `the peer certificate of ${name} is valid for ${joinNames(names) || 'no address'}; peers reject it if its peer URL has a different host`;
}

const adviseStart = ({ commands }: CauseContext, down: readonly PolledTarget[]): Step[] => [
  commands.startEtcd({
    hosts: down.length > 2 ? 'the other members' : formatTargetNames(down),
    goal: down.length > 1 ? 'with their existing data directories' : undefined,
  }),
  ...down.slice(0, 1).flatMap((target) => [commands.logs(target), commands.processStatus(target)]),
];

/** Advice for when the other members are running, or their state is unknown. */
function advisePeerChecks({ commands }: CauseContext, target: PolledTarget, targets: readonly PolledTarget[]) {
  const ownUrl = getTargetPeerUrl(target);
  const knownPeers = target.peerPort?.members ?? [];
  const urls = [...targets.map(getTargetPeerUrl), ...knownPeers.map(({ peerUrls }) => peerUrls[0])];
  const peerUrl = urls.find((url) => url !== undefined && url !== ownUrl);
  const isOpen = target.peerPort?.state === 'answers';
  const suspects = [!isOpen && 'firewall rules', !ownUrl?.startsWith('http:') && 'peer certificates', 'peer URLs'];
  const inboundRemark = isOpen
    ? 'the port is open from here; a timeout there means that the path is blocked'
    : 'tests the connection from its peers';
  // A probed URL that no member list confirms has the endpoint's host, and other hosts cannot use a loopback address.
  const isListed = target.sample.peerUrls !== undefined || knownPeers.some(({ peerUrls }) => peerUrls[0] === ownUrl);
  const isHostUnknown = !isListed && targets.length === 1 && isLoopbackUrl(ownUrl ?? '');
  return [
    targets.length === 1 &&
      'Check whether the other members are running (pass all of them with --endpoints), and start those that are not',
    ...targets
      .filter(({ error }) => isHostUnreachable(error))
      .map(({ name, host }) => ({
        where: 'from here',
        command: `ping -c 3 ${host}`,
        remark: `if it does not respond, bring the host of ${name} back online`,
      })),
    peerUrl !== undefined && onHost(target, formatNetcat(peerUrl), 'tests the connection to its peers'),
    ownUrl !== undefined &&
      onHost('from the other members', formatNetcat(ownUrl, isHostUnknown ? 'HOST' : undefined), inboundRemark),
    commands.logs(target),
    `Check ${joinNames(suspects.filter(isPresent))}. The member starts serving once it reaches a quorum`,
  ];
}

const formatNetcat = (url: string, host = parseUrlHost(url) ?? 'HOST'): string =>
  `nc -vz ${quoteShellArg(host)} ${parseUrlPort(url, 2380)}`;
