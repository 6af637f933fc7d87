import { joinNames } from '../basics/format.ts';
import { onHost } from '../basics/step.ts';
import { timings } from '../basics/timings.ts';
import { unheardLinks } from '../checks/peer-disconnected.ts';
import { clientPortOf, peerHostOf, pingLarge } from '../commands/endpoint.ts';
import { lastedAt } from '../history/lasted.ts';
import { secondsSinceRestart, secondsWithoutLeader, trueForSeconds } from '../history/member-history.ts';
import { seesLeader } from '../sample/access.ts';
import type { MemberSample } from '../sample/sample.ts';
import { currentState } from '../view/member-state.ts';
import type { MemberView } from '../view/view.ts';
import { type CauseContext, type CauseRow, missingMember, type PossibleCause } from './cause-row.ts';
import { activeLinks, findingsOf, peerConnectionsOf } from './evidence.ts';
import { measuredShortage } from './host-shortage.ts';
import { fromOthers, peerAddress, unreachableAtPeerUrl } from './peer-address.ts';

/** After this long without a leader, or without a peer, only a partition explains it. */
const certainSeconds = 8;

/** Members that some can reach and others cannot. A crashed member answers nobody. */
export const partition: CauseRow = {
  id: 'partition',
  title: 'partition',
  diagnostic: 'network',
  states: ['no-quorum', 'no-leader', 'too-few-voters', 'no-tolerance'],
  reads:
    'the leader that each member sees, peer connections (etcd_network_active_peers, link heartbeats), Status of the members',
  chart: 'round-trip',
  find: (context) => {
    if (context.view.quorum.state === 'lost') return votersWithoutLeader(context);
    const alone = context.view.members.flatMap((member) => {
      if (member.role === 'learner' || ['starting', 'stopping'].includes(currentState(member).kind)) return [];
      return (
        unreachableAtPeerUrl(context, member) ??
        cutOffMember(context, member) ??
        unreachableFromHere(context, member) ??
        []
      );
    });
    return alone.length > 0 ? alone : cutOffFollowers(context);
  },
};

/** A member that answers us, but sees no leader while others do, or that its peers have lost. */
function cutOffMember(context: CauseContext, member: MemberView): PossibleCause | undefined {
  if (member.access === 'down' || context.view.leader.id === undefined) return undefined;
  // Who gets no time to run loses its leader and its peers on the best network.
  if (measuredShortage(context, member) !== undefined) return undefined;
  const leaderlessSeconds = secondsWithoutLeader(context.moment, member.id);
  const { disconnectedPeers, connectedPeers } = peerConnectionsOf(context, member.id);
  const restarted = findingsOf(context, ['member-restarted'], member.id)[0]?.value;
  if (restarted !== undefined && restarted < timings.startSeconds) return undefined;
  const lost = disconnectedPeers.length > 0 && connectedPeers.length === 0;
  const support = findingsOf(context, ['no-leader', 'peer-disconnected'], member.id);
  if (leaderlessSeconds === undefined && (!lost || support.length === 0)) return undefined;
  return {
    about: member,
    confidence:
      leaderlessSeconds !== undefined ? (leaderlessSeconds >= certainSeconds || lost ? 'high' : 'medium') : 'medium',
    severity: member.role === 'leader' || leaderlessSeconds !== undefined ? 'critical' : 'warning',
    headline: `${member.label} is cut off from the other members.`,
    dont: 'take another voter down',
    support,
    ownConsequences: ['follower-lag', 'revision-lag', 'apply-backlog', 'linearizable-read', 'grpc-failed'],
    consequences: [...missingMember, 'split-view', 'proposals-failed'],
    evidence: [
      leaderlessSeconds !== undefined && `it has seen no leader for ${lastedAt(context.moment, leaderlessSeconds)}`,
      disconnectedPeers.length > 0 && `${joinNames(disconnectedPeers)}: no active connection to it`,
      `it responds to etcdoc in ${Math.max(1, Math.round((member.sample.status?.rttSeconds ?? 0) * 1000))} ms`,
    ],
    against: 'not a crash: its process responds and has not restarted',
    steps: [
      `Restore the network between ${member.label} and its peers: check firewall rules, routes and the peer certificate`,
      fromOthers(member, 'test both directions'),
      context.commands.logs(member),
      'Do not restart it: it rejoins on its own once the network is back',
    ],
  };
}

/**
 * Pairs of followers that see the same leader but not each other. Nothing stops now, but in an election neither gets
 * the vote of the other.
 */
function cutOffFollowers(context: CauseContext): PossibleCause[] {
  const pairs = new Map<string, readonly [MemberView, MemberView]>();
  for (const [from, to] of lostLinks(context)) pairs.set([from.id, to.id].sort().join(' '), [from, to]);
  return [...pairs.values()].map(([one, other]) => ({
    confidence: 'medium',
    headline: `${one.label} and ${other.label} cannot reach each other.`,
    effect: 'Reads and writes work while the leader is up. An election could fail.',
    dont: 'stop the leader until they can reach each other',
    support: [
      ...findingsOf(context, ['peer-disconnected'], one.id),
      ...findingsOf(context, ['peer-disconnected'], other.id),
    ],
    evidence: findingsOf(context, ['peer-disconnected']).map(({ subjectName, text }) => `${subjectName}: ${text}`),
    against: 'not a crash: both respond and see the leader',
    steps: [
      `Restore the network between ${one.label} and ${other.label}: check firewall rules, routes and peer certificates`,
      onHost(one, `nc -vz ${peerAddress(other)}`),
      onHost(other, `nc -vz ${peerAddress(one)}`),
    ],
  }));
}

/** Pairs of followers of which one has lost the other: its connection stays closed, or heartbeats do not arrive. */
function lostLinks(context: CauseContext): (readonly [MemberView, MemberView])[] {
  const { view, moment } = context;
  // A member that has just started is not connected to all peers yet.
  const settled = ({ id }: MemberView) => secondsSinceRestart(moment, id) >= timings.startSeconds;
  const followers = view.members.filter(
    (member) => member.role === 'follower' && seesLeader(member.sample) === true && settled(member),
  );
  const closed = followers.flatMap((to) =>
    followers.flatMap((from) => {
      const isClosed = (one: MemberSample) => activeLinks(one, from.id) === 0;
      return (trueForSeconds(context.moment, to.id, isClosed) ?? 0) >= certainSeconds ? [[from, to] as const] : [];
    }),
  );
  const silent = unheardLinks(moment, view).filter(({ from, to }) => settled(from) && settled(to));
  return [...closed, ...silent.map(({ from, to }) => [from, to] as const)];
}

/** Its peers are connected to it, and only we cannot reach it. */
function unreachableFromHere(context: CauseContext, member: MemberView): PossibleCause | undefined {
  if (!isReachableByPeersOnly(context, member)) return undefined;
  const { connectedPeers } = peerConnectionsOf(context, member.id);
  return {
    about: member,
    confidence: 'medium',
    severity: 'warning',
    headline: `${member.label} is unreachable from here, but its peers are connected to it.`,
    brief: `${member.label} is unreachable from here`,
    support: findingsOf(context, ['member-down'], member.id),
    consequences: ['quorum-margin'],
    evidence: [
      `${joinNames(connectedPeers)}: connected to it`,
      `from here: ${member.sample.statusError?.text ?? 'no response'}`,
    ],
    against: 'not a crash: its peers are still connected to it',
    steps: [
      { where: 'from here', command: `nc -vz ${peerHostOf(member)} ${clientPortOf(member)}` },
      onHost(member, `ss -ltn | grep ${clientPortOf(member)}`, 'also check --listen-client-urls and firewall rules'),
    ],
  };
}

/**
 * Whether a member that we cannot connect to is still connected to its peers, for longer than they need to notice a
 * crash.
 */
export function isReachableByPeersOnly(context: CauseContext, { state, ageSeconds, id, sample }: MemberView): boolean {
  const kind = sample.statusError?.kind;
  if (state.kind !== 'down' || (kind !== 'refused' && kind !== 'dns' && kind !== 'reset')) return false;
  const { connectedPeers, disconnectedPeers } = peerConnectionsOf(context, id);
  return (
    connectedPeers.length > 0 &&
    disconnectedPeers.length === 0 &&
    (ageSeconds ?? Number.POSITIVE_INFINITY) >= timings.failoverSeconds
  );
}

/** All voters answer us, but they elect no leader. */
function votersWithoutLeader(context: CauseContext): PossibleCause | [] {
  const { members } = context.view;
  const voters = members.filter(({ role }) => role !== 'learner');
  if (voters.some(({ access }) => access === 'down') || voters.length < 2) return [];
  return {
    confidence: 'medium',
    severity: 'critical',
    headline: 'The members cannot reach each other to elect a leader.',
    dont: 'restart members or delete data: the problem is the network',
    support: findingsOf(context, ['quorum-lost']),
    consequences: [...missingMember, 'linearizable-read'],
    evidence: voters.map((member) => {
      const { disconnectedPeers } = peerConnectionsOf(context, member.id);
      return `${member.label} responds${disconnectedPeers.length > 0 ? `, but ${joinNames(disconnectedPeers)} lost the connection to it` : ''}`;
    }),
    against: 'not a crash: every process responds',
    steps: [
      'Restore the network between the members: check firewall rules, routes and peer certificates',
      ...voters.slice(0, 2).map((member) => fromOthers(member)),
      ...voters.slice(0, 1).map((member) => pingLarge('from the other members', member)),
    ],
  };
}
