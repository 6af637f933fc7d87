import { joinNames, plural } from '../basics/format.ts';
import { timings } from '../basics/timings.ts';
import type { Moment } from '../history/moment.ts';
import { anySeesLeader, isHidden, isLearner, labelOf, lacksAddress, seesLeader, votersOf } from '../sample/access.ts';
import type { MemberSample, UnaskedMember } from '../sample/sample.ts';
import { hasIssue, isUnavailable } from './member-state.ts';
import { termOf } from './revision.ts';
import type { ClusterView, MemberView, Quorum } from './view.ts';

/**
 * An unreachable member can still be healthy, so missing responses prove nothing. A member that keeps seeing a leader
 * proves that there is a quorum. Quorum is lost if members respond but see no leader for longer than an election takes.
 * Without the member list that is unknown, as they could be partitioned from a healthy majority.
 */
export function quorumOf(moment: Moment, members: readonly MemberView[]): Quorum {
  const { all, unasked, answered, hidden, healthy: seeingLeader, needed, hasLeader } = votersOf(moment.sample);
  // If a quorum sees the leader, a voter that does not could be partitioned rather than electing.
  const electing = hasLeader && seeingLeader < needed ? all.filter((voter) => isElecting(moment, voter)).length : 0;
  const healthy = members.filter(countsTowardsQuorum).length + electing;
  const unknown = all.filter(lacksAddress).length + unasked;
  const changes = [moment.changes('leader').at(-1), moment.changes('quorumSeesLeader').at(-1)];
  const isSettled = changes.every((last) => last !== undefined && moment.secondsSince(last) >= timings.failoverSeconds);
  const getState = (): Quorum['state'] => {
    if (all.length === 0 || answered === 0) return 'unknown';
    if (healthy >= needed || (hasLeader && healthy + unknown >= needed)) return 'ok';
    if (hasLeader) return isSettled ? 'ok' : 'unknown';
    if (moment.sample.clusterId === undefined || (answered < needed && answered + hidden >= needed)) return 'unknown';
    return answered < needed || isSettled ? 'lost' : 'unknown';
  };
  const canLose = Math.max(0, healthy - needed);
  return { state: getState(), voters: all.length + unasked, healthy, ...(unknown > 0 && { unknown }), needed, canLose };
}

const countsTowardsQuorum = (member: MemberView): boolean =>
  isVoter(member) &&
  (member.state.kind === 'up' || member.state.kind === 'degraded') &&
  seesLeader(member.sample) === true &&
  !hasIssue(member, 'stalled') &&
  !hasIssue(member, 'diverged');

/** A member that was added as a voter counts towards the quorum even if it has never started. */
export const isVoter = ({ sample }: MemberView): boolean => !isLearner(sample);

/** During a leader transfer, a member can respond in the few milliseconds between the old and the new leader. */
function isElecting({ before, sample }: Moment, member: MemberSample): boolean {
  if (before === undefined || seesLeader(member) !== false) return false;
  const earlier = before.member(member.id);
  return (
    earlier !== undefined && seesLeader(earlier) === true && (termOf(sample) ?? 0n) > (termOf(before.sample) ?? 0n)
  );
}

/** Whether a problem on our side hides every voter, so that none counts as healthy or lost. */
export const isQuorumHidden = ({ members }: Pick<ClusterView, 'members'>): boolean => {
  const voters = members.filter(({ sample }) => !isLearner(sample));
  return voters.length > 0 && voters.every(({ sample }) => isHidden(sample));
};

/** Returns false if no member responds, because the leader is then unknown rather than absent. */
export const hasNoLeader = ({ quorum, members }: Pick<ClusterView, 'quorum' | 'members'>): boolean =>
  quorum.state === 'lost' || anySeesLeader(members) === false;

export const awayVoters = ({ members }: Pick<ClusterView, 'members'>): readonly MemberView[] =>
  members.filter((member) => isVoter(member) && isUnavailable(member));

/** How many more voter failures the cluster tolerates. Negative if there is no quorum. */
export const mayStillFail = ({ members, quorum }: Pick<ClusterView, 'members' | 'quorum'>): number =>
  members.filter((member) => isVoter(member) && !isUnavailable(member)).length - quorum.needed;

/** The other voters that are available. */
export const otherVoters = (members: readonly MemberView[], member: MemberView): readonly MemberView[] =>
  members.filter((other) => other.id !== member.id && isVoter(other) && !isUnavailable(other));

export const listUnaskedVoters = ({ unasked = [] }: Pick<ClusterView, 'unasked'>): readonly UnaskedMember[] =>
  unasked.filter(({ learner }) => !learner);

/** "m4 and m5 were not queried (--no-expand)" */
export function describeUnasked(view: Pick<ClusterView, 'unasked'>): string {
  const names = listUnaskedVoters(view).map(labelOf);
  return `${joinNames(names)} ${plural(names, 'was', 'were')} not queried (--no-expand)`;
}
