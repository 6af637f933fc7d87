import { isLoopback, parseUrlHost, stripUrlScheme } from '../../../util/address.ts';
import { joinLabels, joinNames } from '../../../util/format.ts';
import { findBrokenLinks, peerRemedy } from '../../checks/network/peer-disconnected.ts';
import { buildMtuPingStep, getClientPort, getPeerHost, getPeerPort } from '../../commands/endpoint.ts';
import { addRemark, type CommandStep, type Optional, onHost, type Step } from '../../core/step.ts';
import { timings } from '../../core/timings.ts';
import { getSecondsSinceRestart } from '../../history/episodes.ts';
import { measureLeaderless, measureMemberStreak } from '../../history/member-history.ts';
import { formatObservedDuration } from '../../history/streak.ts';
import { seesLeader } from '../../sample/access.ts';
import type { MemberSample } from '../../sample/sample.ts';
import { getCurrentState } from '../../view/member-state.ts';
import type { MemberView } from '../../view/view.ts';
import {
  type CauseContext,
  type CauseDefinition,
  detail,
  downtimeChecks,
  type PossibleCause,
  slowMemberChecks,
} from '../cause-definition.ts';
import {
  countActiveLinks,
  formatWithSubject,
  getFindings,
  getPeerConnections,
  pickLeaderOrVoter,
} from '../evidence.ts';
import { findLoggedReason } from '../logged-reason.ts';
import { concludeUnreachable, isRunningElsewhere } from '../members/unreachable-member.ts';
import { listFirewallSteps } from './firewall-steps.ts';

/** After this long without a leader, or without a peer, only a partition explains it. */
const partitionSeconds = 8;

/** A member is reachable from some hosts but not from others. A crashed member is reachable from none. */
export const partition: CauseDefinition = {
  id: 'partition',
  title: 'partition',
  isInferred: true,
  outranks: ['entries-not-stored'],
  lacksReason: true,
  diagnostic: 'network',
  inputs:
    'the leader that each member sees, peer connections (etcd_network_active_peers, link heartbeats), Status of the members',
  chart: 'round-trip',
  find: findPartitions,
};

function findPartitions(context: CauseContext): PossibleCause | readonly PossibleCause[] {
  if (context.view.quorum.state === 'lost') return explainFailedElection(context);
  const isolated = context.view.members.flatMap((member) => {
    if (member.role === 'learner' || ['starting', 'stopping'].includes(getCurrentState(member).kind)) return [];
    return (
      explainBlockedPeerUrl(context, member) ??
      explainIsolatedMember(context, member) ??
      explainBlockedMember(context, member) ??
      []
    );
  });
  return isolated.length > 0 ? isolated : (explainRejectedLinks(context) ?? explainSplitFollowers(context));
}

/** A lost link needs no time to prove itself if the local log says why it fails. */
function explainRejectedLinks(context: CauseContext): PossibleCause | undefined {
  const support = findLoggedReason(context)?.findings.filter(({ check }) => check === 'peer-disconnected') ?? [];
  if (support.length === 0) return undefined;
  const evidence = support.map(formatWithSubject);
  return {
    ...lostLinkRisk,
    confidence: 'medium',
    headline: 'Members cannot connect.',
    support,
    evidence,
    steps: [peerRemedy],
  };
}

const lostLinkRisk = {
  effect: 'Reads and writes work while the leader is up. An election could fail.',
  holdsVoters: true,
};

/** The member responds to etcdoc, but it sees no leader while others do, or its peers have lost it. */
function explainIsolatedMember(context: CauseContext, member: MemberView): PossibleCause | undefined {
  if (member.access === 'down' || context.view.leader.id === undefined) return undefined;
  // A starved member loses its leader and peers even on a perfect network.
  if (member.starvation?.isMeasured) return undefined;
  const leaderlessSeconds = measureLeaderless(context.moment, member.id);
  const { disconnectedPeers, connectedPeers } = getPeerConnections(context, member.id);
  if (getSecondsSinceRestart(context.moment, member.id) < timings.startSeconds) return undefined;
  const { status } = member.sample;
  const isLost = disconnectedPeers.length > 0 && connectedPeers.length === 0;
  const support = getFindings(context, ['no-leader', 'peer-disconnected'], member.id);
  if (leaderlessSeconds === undefined && (!isLost || support.length === 0 || !hasStayedLost(context, member)))
    return undefined;
  return {
    about: member,
    confidence:
      leaderlessSeconds !== undefined && (leaderlessSeconds >= partitionSeconds || isLost) ? 'high' : 'medium',
    severity: member.role === 'leader' || leaderlessSeconds !== undefined ? 'critical' : 'warning',
    headline: `${member.label} is cut off from the other members.`,
    holdsVoters: true,
    support,
    ownConsequences: slowMemberChecks,
    consequences: [...downtimeChecks, 'split-view', 'proposals-failed'],
    evidence: [
      leaderlessSeconds !== undefined &&
        `it has seen no leader for ${formatObservedDuration(context.moment, leaderlessSeconds)}`,
      disconnectedPeers.length > 0 && `${joinNames(disconnectedPeers)}: no active connection to it`,
      `it responds to etcdoc${status ? ` in ${Math.max(1, Math.round(status.rttSeconds * 1000))} ms` : ''}`,
    ],
    against: 'not a crash: its process responds and has not restarted',
    steps: [
      `Restore the network between ${member.label} and its peers: check firewall rules, routes and the peer certificate`,
      suggestPeerProbe(member, 'test both directions'),
      context.commands.logs(member),
      'Do not restart it: it rejoins on its own once the network is back',
    ],
  };
}

/** A peer that is shutting down loses all its connections, which says nothing about the members at their other ends. */
function hasStayedLost({ view, moment }: CauseContext, { id }: MemberView): boolean {
  const hasLost = (peer: MemberSample) => countActiveLinks(peer, id) === 0;
  const minSeconds = Math.min(timings.electionSeconds, moment.historySeconds());
  return view.members.some(
    (peer) =>
      getCurrentState(peer).kind !== 'stopping' &&
      (measureMemberStreak(moment, peer.id, hasLost, minSeconds) ?? -1) >= minSeconds,
  );
}

/** Followers that see the leader but not each other work for now, but cannot vote for each other in an election. */
function explainSplitFollowers(context: CauseContext): PossibleCause[] {
  const pairs = new Map<string, readonly [MemberView, MemberView]>();
  for (const [from, to] of findLostLinks(context)) pairs.set([from.id, to.id].sort().join(' '), [from, to]);
  return [...pairs.values()].map(([first, second]) => ({
    confidence: 'medium',
    headline: `${first.label} and ${second.label} cannot reach each other.`,
    ...lostLinkRisk,
    support: [first, second].flatMap(({ id }) => getFindings(context, ['peer-disconnected'], id)),
    evidence: getFindings(context, ['peer-disconnected']).map(formatWithSubject),
    against: 'not a crash: both respond and see the leader',
    steps: [
      `Restore the network between ${first.label} and ${second.label}: check firewall rules, routes and peer certificates`,
      onHost(first, `nc -vz ${formatPeerAddress(second)}`),
      onHost(second, `nc -vz ${formatPeerAddress(first)}`),
    ],
  }));
}

/** Pairs of followers whose connection stays closed or whose heartbeats do not arrive. */
function findLostLinks({ view, moment }: CauseContext): (readonly [MemberView, MemberView])[] {
  // A member that has just started is not connected to all peers yet.
  const isSettled = ({ id }: MemberView) => getSecondsSinceRestart(moment, id) >= timings.startSeconds;
  const followers = view.members.filter(
    (member) => member.role === 'follower' && seesLeader(member.sample) === true && isSettled(member),
  );
  const closed = followers.flatMap((to) =>
    followers.flatMap((from) => {
      const isClosed = (sample: MemberSample) => countActiveLinks(sample, from.id) === 0;
      return (measureMemberStreak(moment, to.id, isClosed) ?? 0) >= partitionSeconds ? [[from, to] as const] : [];
    }),
  );
  return [...closed, ...findBrokenLinks(moment, view).map(({ from, to }) => [from, to] as const)];
}

/** The member does not respond to etcdoc, but its peers show that it is running. */
function explainBlockedMember(context: CauseContext, member: MemberView): PossibleCause | undefined {
  const conclusion = member.state.kind === 'down' ? concludeUnreachable(context, member) : undefined;
  if (conclusion === undefined || !isRunningElsewhere(conclusion)) return undefined;
  const { label, id } = member;
  const { disconnectedPeers, receivingPeers } = conclusion.witnesses;
  const isLost = disconnectedPeers.length > 0;
  return {
    about: member,
    confidence: isLost ? 'high' : 'medium',
    severity: isLost ? undefined : 'warning',
    headline: `${label} ${conclusion.state}.`,
    brief: isLost ? `${label} is running, but accepts no connections` : `${label} is unreachable from here`,
    effect: isLost ? `${label} can only connect outward, so it could not receive a snapshot.` : undefined,
    holdsVoters: true,
    dont: `remove ${label}`,
    support: getFindings(context, ['member-down'], id),
    consequences: isLost ? ['quorum-margin', 'peer-disconnected'] : ['quorum-margin'],
    evidence: [...conclusion.evidence, isLost && `${joinNames(disconnectedPeers)} cannot connect to it either`],
    against: receivingPeers.length > 0 ? undefined : 'not a crash: its peers are still connected to it',
    steps: conclusion.steps,
  };
}

/** All voters respond to etcdoc, but they elect no leader. */
function explainFailedElection(context: CauseContext): PossibleCause | [] {
  const { members } = context.view;
  const voters = members.filter(({ role }) => role !== 'learner');
  if (voters.some(({ access }) => access === 'down') || voters.length < 2) return [];
  return {
    confidence: 'medium',
    severity: 'critical',
    headline: 'The members cannot reach each other to elect a leader.',
    dont: 'restart members or delete data: the problem is the network',
    support: getFindings(context, ['quorum-lost']),
    consequences: [...downtimeChecks, 'linearizable-read'],
    evidence: voters.map((member) => {
      const { disconnectedPeers } = getPeerConnections(context, member.id);
      return `${member.label} responds${disconnectedPeers.length > 0 ? `, but ${joinNames(disconnectedPeers)} lost the connection to it` : ''}`;
    }),
    against: 'not a crash: every process responds',
    steps: [
      'Restore the network between the members: check firewall rules, routes and peer certificates',
      ...voters.slice(0, 2).map((member) => suggestPeerProbe(member)),
      ...voters.slice(0, 1).map((member) => buildMtuPingStep('from the other members', member)),
    ],
  };
}

/** The host and port of the peer URL, as arguments for nc. */
const formatPeerAddress = (member: MemberView): string => `${getPeerHost(member)} ${getPeerPort(member)}`;

const suggestPeerProbe = (member: MemberView, remark?: string): CommandStep =>
  onHost('from the other members', `nc -vz ${formatPeerAddress(member)}`, remark);

/**
 * The member reaches its peers, but none reaches it. Either it does not listen on its peer URL, or a firewall drops one
 * direction. etcdoc's probe of the peer port distinguishes the two.
 */
function explainBlockedPeerUrl(context: CauseContext, member: MemberView): PossibleCause | undefined {
  const { id, label, sample } = member;
  const others = context.view.members.filter((other) => other.id !== id && other.sample.metrics !== undefined);
  const { peerPort } = sample;
  const isRefused = peerPort?.state === 'refuses' && others.every((other) => !countActiveLinks(other.sample, id));
  if (others.length === 0 || seesLeader(sample) !== true) return undefined;
  if (!isRefused && !hasStayedUnreachable(context, member, others)) return undefined;
  const actualUrl = peerPort?.foundAt;
  return {
    about: member,
    confidence: 'high',
    severity: 'warning',
    ...(isRefused ? describeClosedPeerUrl(context, member) : describeUnreachablePeerUrl(context, member)),
    brief: `Peers cannot reach ${label} at its peer URL`,
    effect: `Reads and writes work, but ${label} could not receive a snapshot.`,
    support: others.flatMap((other) => getFindings(context, ['peer-disconnected'], other.id)),
    evidence: [
      isRefused && `${stripUrlScheme(peerPort.url)} refuses connections, although the client port responds`,
      actualUrl && `etcd serves peers at ${actualUrl}`,
      `${joinLabels(others)}: no active connection to it at ${sample.peerUrls.join(', ')}`,
      isRefused ? 'it reaches them, and sees the leader' : 'it is connected to all of them, and sees the leader',
    ],
    against: isRefused ? undefined : 'not down: it responds to etcdoc',
  };
}

type PeerUrlAdvice = Pick<PossibleCause, 'headline' | 'steps'>;

function describeClosedPeerUrl(context: CauseContext, member: MemberView): PeerUrlAdvice {
  const { label, sample } = member;
  const isFound = sample.peerPort?.foundAt !== undefined;
  // Seen from another host, a firewall that rejects connections looks like a closed port.
  const isCertain = isFound || (sample.host !== undefined && sample.host.from === undefined);
  return {
    headline: `${label} is running but not listening on its peer URL${isCertain ? '' : ', or a firewall rejects it'}.`,
    steps: [
      !isFound && onHost(member, 'ss -ltnp | grep -E "etcd|k3s"', 'use its peer port as PORT below'),
      ...(isCertain ? [] : listFirewallSteps(member, [], `if etcd listens on ${getPeerPort(member)}`)),
      ...listMoveSteps(context, member, true),
    ],
  };
}

function describeUnreachablePeerUrl(context: CauseContext, member: MemberView): PeerUrlAdvice {
  const { label, sample } = member;
  const isFound = sample.peerPort?.foundAt !== undefined;
  const isFiltered = !isFound && isPeerUrlCurrent(sample);
  return {
    headline: isFiltered
      ? `${label} is running, but accepts no connections from its peers on ${getPeerPort(member)}: probably a firewall.`
      : `Peers cannot reach ${label} at its peer URL.`,
    steps: [
      ...(isFiltered ? listFirewallSteps(member, [getClientPort(member), getPeerPort(member)]) : []),
      suggestPeerProbe(member, 'a timeout or "No route to host" means a firewall or a wrong address'),
      !isFound && onHost(member, 'ss -ltnp', 'shows where etcd listens for peers; compare with --listen-peer-urls'),
      ...listMoveSteps(context, member, false).map((step) => (isFiltered ? detail(step) : step)),
    ],
  };
}

/** Advice for a member whose peer URL is out of date. */
function listMoveSteps(
  { commands, view }: CauseContext,
  { id, label, sample }: MemberView,
  isRefused: boolean,
): Optional<Step>[] {
  const voter = pickLeaderOrVoter(view);
  const isMoved = isRefused || sample.peerPort?.foundAt !== undefined;
  const update =
    voter && commands.etcdctl(voter, 'member update', id, `--peer-urls=${guessPeerUrl(sample, isRefused)}`);
  return [
    update &&
      addRemark(update, `if it has moved permanently${isMoved ? '' : '; use the address that its peers can reach'}`),
    isMoved &&
      `Otherwise restore ${commands.configFile ? 'the node-ip' : '--listen-peer-urls'} of ${label}. If that is unchanged, check the firewall`,
  ];
}

/** Whether etcd responds to etcdoc at its peer URL, or at least on the same host. */
function isPeerUrlCurrent({ peerPort, endpoint }: MemberSample): boolean {
  if (peerPort === undefined || peerPort.unresolved !== undefined) return false;
  const isSameHost = parseUrlHost(peerPort.url) === parseUrlHost(endpoint);
  return peerPort.state === 'answers' || (peerPort.state === 'unreachable' && isSameHost);
}

/** Whether the one-way connection has lasted longer than a normal start. */
function hasStayedUnreachable({ moment }: CauseContext, member: MemberView, others: readonly MemberView[]): boolean {
  const hasLost = (peer: MemberSample) => countActiveLinks(peer, member.id) === 0;
  const isOneWay = ({ id }: MemberView) =>
    (countActiveLinks(member.sample, id) ?? 0) > 0 &&
    (measureMemberStreak(moment, id, hasLost) ?? 0) >= timings.electionSeconds;
  return (member.readings.uptimeSeconds.value ?? 0) >= timings.startSeconds && others.every(isOneWay);
}

/** Uses placeholders for unknown parts. If the API responds on the listed host, only the port can have changed. */
function guessPeerUrl({ peerPort, peerUrls, clientUrls, endpoint }: MemberSample, isRefused: boolean): string {
  const [listed = ''] = peerUrls;
  if (peerPort?.foundAt !== undefined) return peerPort.foundAt;
  if (!isRefused) return 'PEER_URL';
  const stripPort = (url: string) => stripUrlScheme(url).replace(/:\d+\/?$/, '');
  const hosts = [...clientUrls, endpoint].map(stripPort);
  const remoteHost = hosts.find((host) => !isLoopback(parseUrlHost(`http://${host}`) ?? ''));
  const host = hosts.includes(stripPort(listed)) ? stripPort(listed) : (remoteHost ?? stripPort(listed));
  return `${listed.split(':')[0]}://${host}:PORT`;
}
