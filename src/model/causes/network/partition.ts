import { joinLabels, joinNames } from '../../../util/format.ts';
import { capitalize } from '../../../util/strings.ts';
import { findBrokenLinks, peerRemedy } from '../../checks/network/peer-disconnected.ts';
import { buildMtuPingStep } from '../../commands/endpoint.ts';
import { timings } from '../../core/timings.ts';
import { getSecondsSinceRestart } from '../../history/episodes/episodes.ts';
import { countActiveLinks } from '../../history/link-evidence.ts';
import { measureLeaderless, measureMemberStreak } from '../../history/member-history.ts';
import { formatObservedDuration } from '../../history/streak.ts';
import { isOnThisHost, seesLeader } from '../../sample/access.ts';
import type { MemberSample } from '../../sample/sample.ts';
import { getCurrentState, hasIssue } from '../../view/members/member-state.ts';
import { findLeader } from '../../view/members/members.ts';
import { hasNoLeader, isVoter } from '../../view/quorum.ts';
import type { MemberView } from '../../view/view.ts';
import {
  type CauseContext,
  type CauseDefinition,
  downtimeChecks,
  type PossibleCause,
  slowMemberChecks,
} from '../cause-definition.ts';
import { formatWithSubject, getFindings, getPeerConnections } from '../evidence.ts';
import { concludeUnreachable, isRunningElsewhere } from '../members/unreachable-member.ts';
import { listLinkSteps, suggestPeerProbe } from './firewall-steps.ts';
import { explainBlockedPeerUrl } from './peer-url.ts';

/** After this long without a leader, or without a peer, only a partition explains it. */
const partitionSeconds = 8;

/** A member is reachable from some hosts but not from others. A crashed member is reachable from none. */
export const partition: CauseDefinition = {
  id: 'partition',
  title: 'partition',
  alertRemedy: 'Check the peer port between the members in both directions.',
  isInferred: true,
  outranks: ['entries-not-stored'],
  acceptsLocalReason: true,
  states: ['no-leader'],
  diagnostic: 'network',
  chart: 'round-trip',
  find: findPartitions,
};

function findPartitions(context: CauseContext): PossibleCause | readonly PossibleCause[] {
  const election = explainFailedElection(context);
  if (election !== undefined || context.view.quorum.state === 'lost') return election ?? [];
  const isolated = context.view.members.flatMap((member) => {
    if (member.role === 'learner' || ['starting', 'stopping'].includes(getCurrentState(member).kind)) return [];
    return (
      explainBlockedPeerUrl(context, member) ??
      explainIsolatedMember(context, member) ??
      explainBlockedMember(context, member) ??
      explainUnheardMember(context, member) ??
      []
    );
  });
  return isolated.length > 0 ? isolated : (explainRejectedLinks(context) ?? explainSplitFollowers(context));
}

/** A lost link needs no time to prove itself if this host knows why it fails. */
function explainRejectedLinks(context: CauseContext): PossibleCause | undefined {
  const support = getFindings(context, ['peer-disconnected']).filter((finding) =>
    context.locallyExplainedFindings?.includes(finding),
  );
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

/** Only one direction is broken, so the member stores entries and looks healthy. */
function explainUnheardMember(context: CauseContext, member: MemberView): PossibleCause | undefined {
  const leader = findLeader(context.view.members);
  const support = getFindings(context, ['peer-disconnected'], member.id);
  if (!hasIssue(member, 'unheard') || leader === undefined || support.length === 0) return undefined;
  return {
    about: member,
    confidence: 'high',
    headline: `Messages from ${member.label} do not reach the leader ${leader.label}.`,
    brief: `${member.label} does not reach the leader`,
    effect: `Reads and writes work, but not through ${member.label}.`,
    holdsVoters: true,
    support,
    ownConsequences: [...slowMemberChecks, 'no-new-entry'],
    consequences: hasIssue(member, 'stalled') ? ['quorum-margin', 'split-view'] : [],
    evidence: [`${member.label} follows the leader, but ${leader.label} receives no responses from it`],
    steps: listLinkSteps(leader, member),
  };
}

/** A peer that is shutting down loses all its connections, which says nothing about the members at their other ends. */
function hasStayedLost({ view, moment }: CauseContext, { id }: MemberView): boolean {
  const hasLost = (peer: MemberSample) => countActiveLinks(moment, peer, id) === 0;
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
    steps: listLinkSteps(first, second),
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
      const isClosed = (sample: MemberSample) => countActiveLinks(moment, sample, from.id) === 0;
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

/** Enough voters respond to etcdoc, but they elect no leader. A blocked peer port shows that without a wait. */
function explainFailedElection(context: CauseContext): PossibleCause | undefined {
  const { members, quorum } = context.view;
  if (!hasNoLeader(context.view)) return undefined;
  const voters = members.filter(
    (member) => isVoter(member) && member.access !== 'down' && member.state.kind !== 'hung',
  );
  if (voters.length < Math.max(2, quorum.needed)) return undefined;
  // Only the hosts of members are expected to reach the peer ports.
  const isOnMember = members.some(({ sample }) => isOnThisHost(sample));
  const blocked = voters.filter(({ sample }) => isOnMember && sample.peerPort?.state === 'unreachable');
  if (quorum.state !== 'lost' && blocked.length === 0) return undefined;
  const names = voters.length === quorum.voters && voters.length > 2 ? 'the members' : joinLabels(voters);
  const suspects = blocked.length > 0 ? blocked : voters;
  const brief = `${capitalize(
    names,
    voters.map(({ label }) => label),
  )} cannot reach each other`;
  return {
    confidence: 'medium',
    severity: 'critical',
    headline: `${brief} to elect a leader.`,
    brief,
    dont: 'restart members or delete data',
    support: getFindings(context, ['quorum-lost', 'no-leader']),
    consequences: [...downtimeChecks, ...slowMemberChecks, 'nothing-committed'],
    evidence: voters.map((member) => {
      if (blocked.includes(member)) return `${member.label} responds, but its peer port is unreachable from here`;
      const { disconnectedPeers } = getPeerConnections(context, member.id);
      return `${member.label} responds${disconnectedPeers.length > 0 ? `, but ${joinNames(disconnectedPeers)} lost the connection to it` : ''}`;
    }),
    against: 'not a crash: enough processes respond',
    steps: [
      `Restore the network between ${names}: check firewall rules, routes and peer certificates`,
      ...suspects.map((member) => suggestPeerProbe(member)),
      ...suspects.slice(0, 1).map((member) => buildMtuPingStep('from the other members', member)),
    ],
  };
}
