import { joinNames, plural } from '../../util/format.ts';
import { timings } from '../core/timings.ts';
import type { Moment } from '../history/moment.ts';
import { countElecting } from '../history/quorum-proof.ts';
import {
  anySeesLeader,
  areMembersKnown,
  countVoters,
  getMemberLabel,
  isLeaderless,
  isLearner,
  isReconnecting,
  isUnobservable,
  lacksAddress,
  seesLeader,
} from '../sample/access.ts';
import type { EndpointSample, UnpolledMember } from '../sample/sample.ts';
import { awaitsWitness, hasIssue, isUnavailable } from './members/member-state.ts';
import type { ClusterView, MemberView, Quorum } from './view.ts';

/** The screen, the gates and recovery all read this decision. */
export function deriveQuorum(moment: Moment, members: readonly MemberView[]): Quorum {
  const { polled, unpolled, needed } = countVoters(moment.sample);
  const healthy = members.filter(countsTowardsQuorum).length + countElecting(moment.sample, moment.previous?.sample);
  const unknown = members.filter((member) => isVoter(member) && isUnjudged(member)).length + unpolled;
  return {
    state: decideQuorumState(moment, members),
    voters: polled.length + unpolled,
    healthy,
    ...(unknown > 0 && { unknown }),
    needed,
    canLose: Math.max(0, healthy - needed),
  };
}

/**
 * Both `ok` and `lost` need evidence, because an unreachable member can still be healthy. Quorum is lost if too few
 * voters respond and they have no working leader, or if enough respond but elect none in the time that an election
 * takes. Without the member list that is unknown, as they could be partitioned from a healthy majority.
 */
function decideQuorumState(moment: Moment, members: readonly MemberView[]): Quorum['state'] {
  const { responded, unobservable, needed, hasLeader } = countVoters(moment.sample);
  const proof = moment.changes('quorumProof').at(-1)?.value;
  if (responded === 0 && !members.some(({ indirect }) => indirect)) return 'unknown';
  // A hung member can still serve metrics that report a leader.
  const available = members.filter((member) => isVoter(member) && !isUnavailable(member)).length;
  if (proof === 'confirmed' || (proof === 'majority' && available >= needed)) return 'ok';
  if (!areMembersKnown(moment.sample) || (hasLeader && proof !== 'refuted')) return 'unknown';
  if (responded < needed) return responded + unobservable < needed ? 'lost' : 'unknown';
  const leaderChange = moment.changes('leader').at(-1);
  const isSettled = leaderChange !== undefined && moment.secondsSince(leaderChange) >= timings.failoverSeconds;
  return !hasLeader && isSettled ? 'lost' : 'unknown';
}

/** How many voter failures the cluster tolerates if all unknown voters are healthy. Negative if too few remain. */
export const getBestCaseMargin = ({ healthy, unknown = 0, needed }: Quorum): number => healthy + unknown - needed;

export const countsTowardsQuorum = (member: MemberView): boolean =>
  isVoter(member) &&
  (member.state.kind === 'up' || member.state.kind === 'degraded') &&
  (seesLeader(member.sample) ?? member.access === 'indirect') &&
  !hasIssue(member, 'no-leader') &&
  !hasIssue(member, 'stalled') &&
  !hasIssue(member, 'diverged');

export const listMissingVoters = ({ members }: Pick<ClusterView, 'members'>): readonly MemberView[] =>
  members.filter((member) => isVoter(member) && !countsTowardsQuorum(member) && !isUnjudged(member));

/** Whether the member counts as neither healthy nor failed. */
export const isUnjudged = (member: MemberView): boolean => lacksAddress(member.sample) || awaitsWitness(member);

/** A member that was added as a voter counts towards the quorum even if it has never started. */
export const isVoter = ({ sample }: MemberView): boolean => !isLearner(sample);

/** Whether only learners responded. They serve no member list, so the voters are unknown. */
export const hasOnlyLearners = ({ members, quorum }: Pick<ClusterView, 'members' | 'quorum'>): boolean =>
  members.length > 0 && quorum.voters === 0;

/** The endpoints that serve no member list for lack of a leader, if nothing else is known of the cluster. */
export const listLeaderlessEndpoints = (view: Pick<ClusterView, 'members' | 'endpoints'>): readonly EndpointSample[] =>
  view.members.length > 0 ? [] : view.endpoints.filter(({ error }) => isLeaderless(error));

/** Whether a problem on our side hides every voter, so that none counts as healthy or lost. */
export const isQuorumUnobservable = ({ members }: Pick<ClusterView, 'members'>): boolean => {
  const voters = members.filter(isVoter);
  return voters.length > 0 && voters.every(({ sample }) => isUnobservable(sample));
};

/** Returns false if no member responds, because the leader is then unknown rather than absent. */
export const hasNoLeader = ({ quorum, members }: Pick<ClusterView, 'quorum' | 'members'>): boolean =>
  quorum.state === 'lost' || anySeesLeader(members) === false;

export const listUnavailableVoters = ({ members }: Pick<ClusterView, 'members'>): readonly MemberView[] =>
  members.filter((member) => isVoter(member) && isUnavailable(member));

/** How many more voter failures the cluster tolerates. Negative if there is no quorum. */
export const countToleratedFailures = ({ members, quorum }: Pick<ClusterView, 'members' | 'quorum'>): number =>
  members.filter((member) => isVoter(member) && !isUnavailable(member) && !isLeaderless(member.sample.statusError))
    .length - quorum.needed;

export const listOtherAvailableVoters = (members: readonly MemberView[], member: MemberView): readonly MemberView[] =>
  members.filter((other) => other.id !== member.id && isVoter(other) && !isUnavailable(other));

export const listUnqueriedVoters = ({ unpolled = [] }: Pick<ClusterView, 'unpolled'>): readonly UnpolledMember[] =>
  unpolled.filter(({ learner }) => !learner);

/** "m4 and m5 were not queried (--no-expand)" */
export function describeUnqueriedVoters(view: Pick<ClusterView, 'unpolled'>): string {
  const names = listUnqueriedVoters(view).map(getMemberLabel);
  return `${joinNames(names)} ${plural(names, 'was', 'were')} not queried (--no-expand)`;
}

/** Whether etcdoc has only a kubeconfig, and a node is neither readable nor known to be up or down. */
export const hasUnseenNode = ({ kubernetes, members }: Pick<ClusterView, 'kubernetes' | 'members'>): boolean =>
  kubernetes !== undefined && members.some(({ sample }) => isUnobservable(sample) && !isReconnecting(sample));

/** The voters that are neither known to be up nor known to be down. A tunnel that only reconnects hides nothing yet. */
export const listUnknownVoters = ({ members }: Pick<ClusterView, 'members'>): readonly MemberView[] =>
  members.filter((member) => isVoter(member) && member.state.kind === 'unknown' && !isReconnecting(member.sample));
