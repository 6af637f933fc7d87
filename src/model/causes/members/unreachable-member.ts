import { formatDuration, joinNames, plural } from '../../../util/format.ts';
import { type CommandTarget, getClientPort, getPeerHost, getPeerPort } from '../../commands/endpoint.ts';
import { type DisruptiveStep, type Optional, onHost, type Step } from '../../core/step.ts';
import { timings } from '../../core/timings.ts';
import { hasNeverJoined } from '../../sample/access.ts';
import { canBeDefragmenting, describeDefragDuration } from '../../view/defrag-estimate.ts';
import type { MemberView } from '../../view/view.ts';
import type { CauseContext } from '../cause-definition.ts';
import { checkOnHost } from '../evidence.ts';
import { explainClosedPort } from '../local/process.ts';
import { listFirewallSteps } from '../network/firewall-steps.ts';
import { adviseReplacement } from './join-steps.ts';
import { collectWitnesses, type Witnesses } from './witnesses.ts';

/** What the witnesses say about a member that does not respond. */
export type MemberConclusion = {
  /** `port-closed` is a process on this host that runs, but refuses connections. */
  readonly id: ConclusionId | 'port-closed';
  readonly witnesses: Witnesses;
  /** Completes a sentence that starts with the member's name. */
  readonly state: string;
  /** Whether only one signal points to the conclusion, so that `state` is just the symptom. */
  readonly isGuess?: boolean | undefined;
  /** The strongest first. */
  readonly evidence: readonly Optional<string>[];
  /** The first one is the fix, or the test that leads to it. */
  readonly steps: readonly Optional<Step | DisruptiveStep>[];
};

type ConclusionId =
  | ('stopped' | 'disk-wait' | 'blocked' | 'linked' | 'node-deleted')
  | ('not-running' | 'unresponsive' | 'maybe-defragmenting' | 'host-up' | 'host-off' | 'not-from-here');

export function concludeUnreachable(context: CauseContext, member: MemberView, isRecent = false): MemberConclusion {
  const witnesses = collectWitnesses(context, member);
  const failure = decide(witnesses, member);
  const canBeBusy =
    failure === 'unresponsive' && isHostUp(witnesses, member) && canBeDefragmenting(context.view, member);
  const decided = canBeBusy ? 'maybe-defragmenting' : failure;
  const closed =
    member.state.kind === 'down' ? explainClosedPort(context, member, member.sample.statusError) : undefined;
  const isRunningHere = closed !== undefined && (decided === 'not-running' || !closed.isGuess);
  const id = isRunningHere ? 'port-closed' : decided;
  const { proof, ...wording } = isRunningHere ? closed : wordings[decided]({ context, member, witnesses, isRecent });
  return { id, witnesses, ...wording, evidence: [proof, witnesses.errorText] };
}

/** Whether only the way to the member is broken. */
export const isRunningElsewhere = ({ id }: MemberConclusion): boolean => id === 'blocked' || id === 'linked';

/** Asks the most direct witness first. The error code alone comes last. */
function decide(witnesses: Witnesses, member: MemberView): ConclusionId {
  const { process } = witnesses;
  if (process?.state === 'stopped' || process?.state === 'disk-wait') return process.state;
  if (member.state.kind === 'stopping') return 'not-running';
  return (member.state.kind === 'down' ? askCluster(witnesses, member) : undefined) ?? interpretFailure(witnesses);
}

function askCluster(
  witnesses: Witnesses,
  { ageSeconds = Number.POSITIVE_INFINITY }: MemberView,
): ConclusionId | undefined {
  const { failure, process, node, receivingPeers, connectedPeers, hasLastingLinks } = witnesses;
  // Without an error of its own connection, the member has only just been lost or moved.
  if (process?.state !== 'exited' && failure !== 'other' && failure !== 'lost-by-peers') {
    const isClosed = failure === 'closed' || failure === 'reset';
    // etcd closes its client port long before it stops sending.
    const wasJustUp = Number.isFinite(ageSeconds) || connectedPeers.length > 0;
    const couldBeStopping = isClosed && wasJustUp && witnesses.observedSeconds < timings.shutdownSeconds;
    if (receivingPeers.length > 0 && !couldBeStopping)
      return ['closed', 'no-route', 'dropped'].includes(failure) ? 'blocked' : 'linked';
    // Peers can stay connected to a host that is off, but not to one that resets connections.
    if (hasLastingLinks && (isClosed || failure === 'unresolved')) return 'linked';
  }
  return node === 'deleted' && ageSeconds >= timings.restartSeconds ? 'node-deleted' : undefined;
}

function interpretFailure(witnesses: Witnesses): ConclusionId {
  const { failure, node, isLocal, process } = witnesses;
  if (failure === 'silent') return 'unresponsive';
  if (failure === 'unresolved' || failure === 'forbidden') return 'not-from-here';
  if (failure !== 'no-route' && failure !== 'dropped') return 'not-running';
  if (isLocal) return process?.state === 'running' ? 'host-up' : 'not-running';
  return node === 'renewing' || isPortOpen(witnesses) ? 'host-up' : 'host-off';
}

/** The kernel accepts connections even for a frozen process. */
export const isHostUp = ({ isLocal, node }: Witnesses, { sample }: MemberView): boolean =>
  isLocal || node === 'renewing' || sample.peerPort?.clientState !== undefined;

const isPortOpen = ({ peerPort }: Witnesses): boolean => peerPort === 'answers' || peerPort === 'silent';

type Case = {
  readonly context: CauseContext;
  readonly member: MemberView;
  readonly witnesses: Witnesses;
  /** Whether it failed so recently that it can be restarting. */
  readonly isRecent: boolean;
};

type Wording = Pick<MemberConclusion, 'state' | 'isGuess' | 'steps'> & { readonly proof?: Optional<string> };

const wordings: Readonly<Record<ConclusionId, (given: Case) => Wording>> = {
  stopped: ({ member, witnesses }) => describeStoppedProcess(member, witnesses.process?.pid),
  'disk-wait': ({ member, witnesses: { process } }) => ({
    state: 'is not responding',
    isGuess: true,
    proof: `a thread of process ${process?.pid} stays in state D (uninterruptible wait)`,
    steps: [inspectDisk(member), inspectProcess(member)],
  }),
  blocked: describeBlocked,
  linked: ({ member, witnesses }) => ({
    state: `is unreachable from here, but ${witnesses.receivingPeers.length > 0 ? 'is running' : 'its peers are connected to it'}`,
    proof: describeTraffic(witnesses) ?? `${joinNames(witnesses.connectedPeers)}: connected to it`,
    steps: [testFromHere(member, witnesses), showListeners(member), ...listFirewallSteps(member)],
  }),
  'node-deleted': ({ context: { view, commands }, member }) => ({
    state: 'is down and has no Kubernetes node, but is still an etcd member',
    proof: 'the other members have nodes. Deleting a node does not remove its member',
    steps: [
      adviseReplacement(view, commands, member, 'to remove the member, only if its node is gone for good'),
      'Otherwise start its host and kubelet, which registers the node again',
    ],
  }),
  'not-running': (given) => {
    const { process, node, failure } = given.witnesses;
    const hasLiveHost = node === 'renewing' || given.member.failsOnLiveHost;
    const hostState = hasLiveHost && failure === 'closed' ? ', but its host is up' : '';
    return {
      state: failure === 'lost-by-peers' ? 'is down or cut off from the other members' : `is down${hostState}`,
      proof:
        process?.state === 'exited' ? `its process (pid ${process.pid}) has exited` : describeLease(given.witnesses),
      steps: listStartSteps(given),
    };
  },
  unresponsive: describeUnresponsive,
  'maybe-defragmenting': ({ context, member, witnesses }) => ({
    state: 'is not responding, although its host is up',
    isGuess: true,
    proof: 'a defragmentation, a hung disk and the installation of a snapshot all look like this from here',
    steps: [
      witnesses.isLocal ? context.commands.logs(member) : checkOnHost(member),
      `If it is defragmenting, wait: that takes ${describeDefragDuration(context.view)}`,
      inspectDisk(member),
    ],
  }),
  'host-up': ({ context, member, witnesses }) => ({
    state: 'is unreachable, although its host is up',
    isGuess: true,
    proof: isPortOpen(witnesses) ? 'its peer port accepts connections' : describeLease(witnesses),
    steps: [
      ...listFirewallSteps(member, [getClientPort(member), getPeerPort(member)]),
      showAddresses(member),
      context.commands.processStatus(member),
    ],
  }),
  'host-off': describeSilentHost,
  'not-from-here': ({ context, member, witnesses }) => ({
    state: `is unreachable: ${witnesses.failure === 'forbidden' ? 'this host forbids the connection' : 'its name does not resolve'}`,
    proof: describeLease(witnesses),
    steps: [testFromHere(member, witnesses), context.commands.logs(member), context.commands.processStatus(member)],
  }),
};

export const describeStoppedProcess = (host: CommandTarget, pid: number | undefined): Wording => ({
  state: `is frozen: its process (pid ${pid}) is stopped`,
  proof: `process ${pid} is in state T, as after SIGSTOP`,
  steps: [onHost(host, `kill -CONT ${pid}`, 'resumes it')],
});

function describeBlocked({ member, witnesses }: Case): Wording {
  const { disconnectedPeers, peerPort, failure } = witnesses;
  const isLost = disconnectedPeers.length > 0;
  const isPeerPortBlocked = isLost || peerPort === 'refuses' || peerPort === 'unreachable';
  const ports = [getClientPort(member), ...(isPeerPortBlocked ? [getPeerPort(member)] : [])];
  return {
    state: `is running, but accepts no connections ${isLost ? '' : 'from here '}on ${joinNames(ports)}`,
    proof: describeTraffic(witnesses),
    steps: [...listFirewallSteps(member, ports), failure === 'closed' ? showListeners(member) : showAddresses(member)],
  };
}

/** A kubelet that depends on the local etcd also falls silent behind a firewall, so its lease alone is no proof. */
function describeSilentHost({ context, member, witnesses }: Case): Wording {
  const isCertain = witnesses.node === 'silent' && witnesses.failure === 'no-route';
  return {
    state: `is unreachable${isCertain ? ': its host is off or disconnected' : ''}`,
    isGuess: !isCertain,
    proof: describeLease(witnesses),
    steps: [
      isCertain
        ? `Bring the host of ${member.label} back online`
        : ping(member, 'if it does not respond, bring the host back online'),
      ...listFirewallSteps(member, undefined, 'if the host is up'),
      context.commands.logs(member),
      context.commands.processStatus(member),
    ],
  };
}

function describeUnresponsive({ context, member, witnesses }: Case): Wording {
  const { isLocal, process } = witnesses;
  const isUp = isHostUp(witnesses, member);
  return {
    state: `is not responding${isUp ? ', although its host is up' : ''}`,
    proof: process?.state === 'running' ? `its process (pid ${process.pid}) is not stopped` : describeLease(witnesses),
    steps: [
      !isUp && ping(member, 'shows whether the host responds'),
      !isLocal && checkOnHost(member),
      inspectProcess(member),
      inspectDisk(member),
      // Only its own host shows that the process is neither stopped nor waiting for its disk.
      process?.state === 'running' && context.commands.restartEtcd(member, 'only once the host is healthy'),
    ],
  };
}

const listStartSteps = ({ context: { commands }, member, isRecent }: Case): readonly Optional<Step>[] => [
  hasNeverJoined(member.sample)
    ? onHost(member, 'etcdoc rescue quorum', 'it never joined: shows whether a start is safe')
    : commands.startEtcd({ hosts: member.label, isRecent }),
  commands.logs(member),
  commands.processStatus(member),
  commands.supervisorStatus(member) ?? 'If it exits again, fix the error that its log shows',
];

const describeTraffic = ({ receivingPeers: peers }: Witnesses): string | undefined =>
  peers.length === 0
    ? undefined
    : `${joinNames(peers)} still ${plural(peers, 'receives', 'receive')} raft messages from it`;

function describeLease({ node, leaseAgeSeconds = 0 }: Witnesses): string | undefined {
  if (node === 'renewing') return 'its kubelet still renews its lease';
  return node === 'silent' ? `its kubelet has not renewed its lease for ${formatDuration(leaseAgeSeconds)}` : undefined;
}

function testFromHere(member: MemberView, { failure }: Witnesses): Step {
  const host = getPeerHost(member);
  if (failure === 'unresolved')
    return {
      where: 'from here',
      command: `getent hosts ${host}`,
      remark: 'fix DNS, or pass IP addresses with --endpoints',
    };
  const remark = failure === 'forbidden' ? "check this host's firewall and etcdoc's sandbox" : undefined;
  return { where: 'from here', command: `nc -vz ${host} ${getClientPort(member)}`, remark };
}

const ping = (member: MemberView, remark: string): Step => ({
  where: 'from here',
  command: `ping -c 3 ${getPeerHost(member)}`,
  remark,
});

const showListeners = (member: MemberView): Step =>
  onHost(
    member,
    `ss -ltn | grep ${getClientPort(member)}`,
    'shows where etcd listens; compare with --listen-client-urls',
  );

const showAddresses = (member: MemberView): Step =>
  onHost(member, 'ip -brief address', 'if no rule matches, check that the host still has its address');

const inspectProcess = (member: MemberView): Step =>
  onHost(
    member,
    'ps -o pid,stat,wchan:24,cmd -C etcd,k3s-server',
    'T is stopped and needs kill -CONT, D waits for the disk',
  );

const inspectDisk = (member: MemberView): Step => onHost(member, 'iostat -x 1 3; dmesg | tail');
