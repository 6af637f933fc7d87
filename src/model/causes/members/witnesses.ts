import { memoizeRecent } from '../../../util/collections.ts';
import { timings } from '../../core/timings.ts';
import type { Moment } from '../../history/moment.ts';
import { getPageSpanBetween, sumIncrease } from '../../history/page-span.ts';
import { isHostUnreachable, isOnThisHost } from '../../sample/access.ts';
import type { EtcdProcess } from '../../sample/host-sample.ts';
import { isNamedAfterNode } from '../../sample/kubernetes-sample.ts';
import { hasNewSendFailures } from '../../sample/peer-link-state.ts';
import type { PortState } from '../../sample/peer-port-sample.ts';
import type { ErrorCode, ErrorKind, SampleError } from '../../sample/sample.ts';
import type { MemberView } from '../../view/view.ts';
import type { CauseContext } from '../cause-definition.ts';
import { getPeerConnections } from '../evidence.ts';

/** How a connection failed. `dropped` got no response to the TCP handshake, and `silent` none after it. */
export type ConnectFailure =
  ('closed' | 'no-route' | 'dropped' | 'silent' | 'reset') | ('forbidden' | 'unresolved' | 'lost-by-peers' | 'other');

/** What is known about a member that does not respond. An undefined field means that the witness cannot say. */
export type Witnesses = {
  readonly failure: ConnectFailure;
  readonly errorText: string;
  /** Since the last response, or since etcdoc started. */
  readonly observedSeconds: number;
  /** The peers that still receive raft messages from the member. */
  readonly receivingPeers: readonly string[];
  readonly connectedPeers: readonly string[];
  readonly disconnectedPeers: readonly string[];
  /** Whether all peers have stayed connected for longer than they need to notice a crash. */
  readonly hasLastingLinks: boolean;
  readonly peerPort: PortState | undefined;
  /** `renewing` means that the kubelet has renewed its lease since the member stopped responding. */
  readonly node: 'renewing' | 'silent' | 'deleted' | undefined;
  readonly leaseAgeSeconds: number | undefined;
  /** Whether the member runs on etcdoc's host. */
  readonly isLocal: boolean;
  readonly process: EtcdProcess | undefined;
};

export const collectWitnesses = (context: CauseContext, member: MemberView): Witnesses =>
  getCache(context).getOrInsertComputed(member, () => askWitnesses(context, member));

/** Several causes ask about the same member. */
const getCache = memoizeRecent<CauseContext, Map<MemberView, Witnesses>>(() => new Map(), 1);

function askWitnesses(context: CauseContext, member: MemberView): Witnesses {
  const { moment, view } = context;
  const { id, sample } = member;
  const outage = listOutageMoments(moment, id);
  const error = pickStableError(outage, id) ?? sample.statusError;
  const links = getPeerConnections(context, id);
  const kubeletAt = sample.node?.kubeletAt;
  const since = findFailureStart(outage, id) ?? moment;
  return {
    failure: classifyConnectFailure(error),
    errorText: error?.text ?? 'no response',
    observedSeconds: member.ageSeconds ?? moment.historySeconds(),
    receivingPeers: listReceivingPeers(context, member, outage),
    ...links,
    hasLastingLinks:
      links.connectedPeers.length > 0 && links.disconnectedPeers.length === 0 && isSteadyOutage(moment, member),
    peerPort: sample.peerPort && sample.peerPort.at >= since.at ? sample.peerPort.state : undefined,
    node: assessNode(context, member, since),
    leaseAgeSeconds: kubeletAt === undefined ? undefined : Math.max(0, view.at - kubeletAt) / 1000,
    isLocal: isOnThisHost(sample),
    process: findProcess(outage, member),
  };
}

const failuresByCode: Readonly<Partial<Record<ErrorCode, ConnectFailure>>> = {
  'port-closed': 'closed',
  'no-route': 'no-route',
  'connect-timeout': 'dropped',
  'connect-forbidden': 'forbidden',
  'lost-by-peers': 'lost-by-peers',
};
const failuresByKind: Readonly<Partial<Record<ErrorKind, ConnectFailure>>> = {
  refused: 'closed',
  timeout: 'silent',
  reset: 'reset',
  dns: 'unresolved',
};

export const classifyConnectFailure = (error: SampleError | undefined): ConnectFailure =>
  (error?.code && failuresByCode[error.code]) ?? (error && failuresByKind[error.kind]) ?? 'other';

/** Long enough for two lease renewals, and for a poll of each address of the member. */
const lookBackSeconds = 30;

/** The recent moments since the member last responded, oldest first. Includes the previous one at any interval. */
function listOutageMoments(moment: Moment, id: string): readonly Moment[] {
  const recent = moment.past(Math.max(lookBackSeconds, 2.5 * moment.sample.intervalSeconds));
  const since = moment.memberChanges(id, 'access').at(-1);
  return since?.value === 'down' ? recent.filter(({ sampleNumber }) => sampleNumber >= since.sampleNumber) : [];
}

/**
 * Polls rotate through a member's addresses, and ICMP errors are rate-limited, so one fault gives several errors in
 * turn. This picks the same one each time.
 */
function pickStableError(outage: readonly Moment[], id: string): SampleError | undefined {
  const errors = outage.flatMap((past) => past.member(id)?.statusError ?? []);
  const current = classifyConnectFailure(errors.at(-1));
  const select = (failure: ConnectFailure) => errors.filter((error) => classifyConnectFailure(error) === failure);
  const unroutable = current === 'dropped' ? select('no-route') : [];
  return (unroutable.length > 0 ? unroutable : select(current)).toSorted((a, b) => a.text.localeCompare(b.text))[0];
}

/** In a reboot, etcd stops before its host does. Signs of life from that phase say nothing about the next one. */
function findFailureStart(outage: readonly Moment[], id: string): Moment | undefined {
  const isHostSilent = outage.map((past) => isHostUnreachable(past.member(id)?.statusError));
  return outage[isHostSilent.lastIndexOf(!isHostSilent.at(-1)) + 1];
}

/** A follower responds to every heartbeat, so it sends many messages in this time. */
const trafficSeconds = 3;

/** A member sends for a moment while it starts or stops, so the traffic must last for two windows. */
function listReceivingPeers({ moment, view }: CauseContext, { id }: MemberView, outage: readonly Moment[]): string[] {
  const findBefore = (end: Moment) => outage.findLast((past) => end.secondsSince(past) >= trafficSeconds);
  const [first = moment] = outage;
  // A one-shot command has no more than two samples.
  const isWholeHistory = first.previous === undefined;
  const middle = findBefore(moment) ?? (isWholeHistory ? first : undefined);
  const start = middle && (findBefore(middle) ?? (isWholeHistory ? middle : undefined));
  if (middle === undefined || start === undefined) return [];
  const windows = [[middle, moment] as const, ...(start === middle ? [] : [[start, middle] as const])];
  // A member that started or exited between two samples has sent something too.
  const hasDisconnected = (peerId: string) =>
    sumIncrease(getPageSpanBetween(start, moment, peerId), 'etcd_network_disconnected_peers_total', { Remote: id }) > 0;
  if (view.members.some((peer) => hasDisconnected(peer.id))) return [];
  const isReceiving = (peerId: string) =>
    windows.every(([from, to]) => {
      const page = from.member(peerId)?.metrics;
      // A relayed page can be older than the outage.
      if (page?.relay && page.mono < first.mono && !isWholeHistory) return false;
      const span = getPageSpanBetween(from, to, peerId);
      return sumIncrease(span, 'etcd_network_peer_received_bytes_total', { From: id }) > 0;
    });
  return view.members.flatMap((peer) => (peer.id !== id && isReceiving(peer.id) ? peer.label : []));
}

/** After a power cut, peers keep their dead connections until the host is back and resets them. */
function isSteadyOutage(moment: Moment, { id, sample, ageSeconds }: MemberView): boolean {
  if (ageSeconds !== undefined && ageSeconds < timings.failoverSeconds) return false;
  const failure = classifyConnectFailure(sample.statusError);
  return moment
    .past(timings.failoverSeconds)
    .every(
      (past) =>
        classifyConnectFailure(past.member(id)?.statusError) === failure &&
        !hasNewSendFailures(id, past.sample.members, moment.sample.members),
    );
}

/** The default duration of a kubelet's lease. */
const leaseMs = 40_000;
/** Allows for the offset of the node's clock. */
const clockToleranceMs = 2000;

function assessNode({ view }: CauseContext, { id, sample }: MemberView, outageStart: Moment): Witnesses['node'] {
  const others = view.members.flatMap((other) => (other.id === id ? [] : other.sample));
  if (sample.node === undefined) {
    const isSearched = sample.nodeProblem !== undefined && !sample.nodePending && !sample.isNodeEncrypted;
    const hasRoleNodes = (view.controlPlane?.roleNodes?.names.length ?? 0) > 0;
    // Only if all other members are named after their nodes can this one be expected to have a node.
    return isSearched && hasRoleNodes && others.every(isNamedAfterNode) && sample.name !== '' ? 'deleted' : undefined;
  }
  const { kubeletAt, ready } = sample.node;
  if (kubeletAt === undefined) return undefined;
  if (kubeletAt > outageStart.at + clockToleranceMs && kubeletAt < view.at + clockToleranceMs) return 'renewing';
  // No lease is renewed while the API servers are down.
  const othersRenew = others.some(({ node }) => Math.abs(view.at - (node?.kubeletAt ?? 0)) < leaseMs);
  return view.at - kubeletAt > leaseMs && (othersRenew || ready === false) ? 'silent' : undefined;
}

/** Every write to the disk is a short wait, so only a wait in two samples counts. */
function findProcess(outage: readonly Moment[], { id, sample }: MemberView): EtcdProcess | undefined {
  const process = sample.host?.etcdProcess;
  if (process?.state !== 'disk-wait' || outage.at(-2)?.member(id)?.host?.etcdProcess?.state === 'disk-wait')
    return process;
  return { ...process, state: 'running' };
}
