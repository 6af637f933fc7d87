import { joinNames, plural } from '../basics/format.ts';
import { timings } from '../basics/timings.ts';
import type { Moment } from '../history/moment.ts';
import { anySeesLeader, isHidden, isLearner, labelOf, lacksAddress, seesLeader, votersOf } from '../sample/access.ts';
import type { MemberSample, UnaskedMember } from '../sample/sample.ts';
import { hasIssue, isUnavailable } from './member-state.ts';
import { termOf } from './revision.ts';
import type { ClusterView, MemberView, Quorum } from './view.ts';

/**
 * Whether the cluster has a quorum. A member that does not answer etcdoc may still be well, so missing answers prove nothing; but a member that
 * goes on seeing a leader proves that there is a quorum. When members answer and see no leader for longer than an election takes, it is lost.
 * Without the member list the number of voters is not known: a member without a leader may be cut off from a quorum that is well.
 */
export function quorumOf(moment: Moment, members: readonly MemberView[]): Quorum {
  const { all, unasked, answered, hidden, healthy: seeing, needed, hasLeader } = votersOf(moment.sample);
  // Where a quorum sees the leader, one that does not may as well be cut off.
  const electing = hasLeader && seeing < needed ? all.filter((one) => isElecting(moment, one)).length : 0;
  const healthy = members.filter(countsTowardsQuorum).length + electing;
  const unknown = all.filter(lacksAddress).length + unasked;
  const changes = [moment.changes('leader').at(-1), moment.changes('quorumSeesLeader').at(-1)];
  const settled = changes.every((last) => last !== undefined && moment.secondsSince(last) >= timings.failoverSeconds);
  const state = (): Quorum['state'] => {
    if (all.length === 0 || answered === 0) return 'unknown';
    if (healthy >= needed || (hasLeader && healthy + unknown >= needed)) return 'ok';
    if (hasLeader) return settled ? 'ok' : 'unknown';
    if (moment.sample.clusterId === undefined || (answered < needed && answered + hidden >= needed)) return 'unknown';
    return answered < needed || settled ? 'lost' : 'unknown';
  };
  const canLose = Math.max(0, healthy - needed);
  return { state: state(), voters: all.length + unasked, healthy, ...(unknown > 0 && { unknown }), needed, canLose };
}

const countsTowardsQuorum = (member: MemberView): boolean =>
  isVoter(member) &&
  (member.state.kind === 'up' || member.state.kind === 'degraded') &&
  seesLeader(member.sample) === true &&
  !hasIssue(member, 'stalled') &&
  !hasIssue(member, 'diverged');

/** A member that was added as a voter counts towards the quorum even if it has never started. */
export const isVoter = ({ sample }: MemberView): boolean => !isLearner(sample);

/** Members are asked a moment apart: when the leader is moved, one may answer in the few milliseconds between the old leader and the new one. */
function isElecting({ before, sample }: Moment, member: MemberSample): boolean {
  if (before === undefined || seesLeader(member) !== false) return false;
  const earlier = before.member(member.id);
  return (
    earlier !== undefined && seesLeader(earlier) === true && (termOf(sample) ?? 0n) > (termOf(before.sample) ?? 0n)
  );
}

/** Whether it is our fault that nothing is known of any voter: then none of them is counted as well or as lost. */
export const isQuorumHidden = ({ members }: Pick<ClusterView, 'members'>): boolean => {
  const voters = members.filter(({ sample }) => !isLearner(sample));
  return voters.length > 0 && voters.every(({ sample }) => isHidden(sample));
};

/** Whether it is known that there is no leader; when no member answers, it is not. */
export const hasNoLeader = ({ quorum, members }: Pick<ClusterView, 'quorum' | 'members'>): boolean =>
  quorum.state === 'lost' || anySeesLeader(members) === false;

export const awayVoters = ({ members }: Pick<ClusterView, 'members'>): readonly MemberView[] =>
  members.filter((member) => isVoter(member) && isUnavailable(member));

/** How many voters may still fail while those that are away stay away; below 0 there is no quorum. */
export const mayStillFail = ({ members, quorum }: Pick<ClusterView, 'members' | 'quorum'>): number =>
  members.filter((member) => isVoter(member) && !isUnavailable(member)).length - quorum.needed;

/** The other voters that are available. */
export const otherVoters = (members: readonly MemberView[], member: MemberView): readonly MemberView[] =>
  members.filter((other) => other.id !== member.id && isVoter(other) && !isUnavailable(other));

export const listUnaskedVoters = ({ unasked = [] }: Pick<ClusterView, 'unasked'>): readonly UnaskedMember[] =>
  unasked.filter(({ learner }) => !learner);

/** "m4 and m5 were not asked (--no-expand)" */
export function describeUnasked(view: Pick<ClusterView, 'unasked'>): string {
  const names = listUnaskedVoters(view).map(labelOf);
  return `${joinNames(names)} ${plural(names, 'was', 'were')} not queried (--no-expand)`;
}
