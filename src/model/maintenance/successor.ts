import type { Facts } from '../view/facts.ts';
import { findLeader } from '../view/members/members.ts';
import { findStartTime } from '../view/nodes/reboots.ts';
import { isVoter } from '../view/quorum.ts';
import type { MemberView } from '../view/view.ts';
import { findUsualDistance, listReachableMembers } from './peer-links.ts';
import { explainIneligibility, findVoterProblem, isCaughtUp, isRecentlyStarted } from './voter-problems.ts';

/** Picks the best follower to become the leader. All actions and advice use this choice. */
export function pickSuccessor(facts: Facts): MemberView | undefined {
  const candidates = facts.members
    .filter((member) => member.role === 'follower' && explainIneligibility(member) === undefined && isCaughtUp(member))
    .map((member) => ({ member, followers: countFollowers(member, facts) }))
    .filter(({ followers }) => followers >= facts.quorum.needed);
  const done = findLastDone(
    facts,
    candidates.map(({ member }) => member),
  );
  return candidates.toSorted(
    ({ member: a, followers: followersA }, { member: b, followers: followersB }) =>
      followersB - followersA ||
      Number(isNodeAtRisk(a)) - Number(isNodeAtRisk(b)) ||
      Number(findVoterProblem(a) !== undefined) - Number(findVoterProblem(b) !== undefined) ||
      Number(a.slowness !== undefined) - Number(b.slowness !== undefined) ||
      Number(a.reads !== 'served') - Number(b.reads !== 'served') ||
      Number(isRecentlyStarted(a)) - Number(isRecentlyStarted(b)) ||
      Number(isDistant(a, facts)) - Number(isDistant(b, facts)) ||
      Number(b === done) - Number(a === done) ||
      // The member with the least unused space is the last to need a defragmentation.
      measureUnusedBytes(a) - measureUnusedBytes(b),
  )[0]?.member;
}

/** While the leader is prepared for maintenance, the follower that started last is the one that will stay up. */
function findLastDone(facts: Facts, followers: readonly MemberView[]): MemberView | undefined {
  const leader = findLeader(facts.members);
  if (leader === undefined || !(leader.sample.node?.cordoned || facts.lock?.memberId === leader.id)) return undefined;
  const getStart = (member: MemberView) => findStartTime(member) ?? 0;
  const restarted = followers.filter((member) => getStart(member) > getStart(leader));
  return restarted.sort((a, b) => getStart(b) - getStart(a))[0];
}

/** Returns the successor if moving the leader there would help a struggling leader. */
export function pickHealthySuccessor(facts: Facts): MemberView | undefined {
  const successor = facts.alarms.length === 0 ? pickSuccessor(facts) : undefined;
  if (successor === undefined || successor.slowness !== undefined) return undefined;
  return !isNodeAtRisk(successor) && findVoterProblem(successor) === undefined ? successor : undefined;
}

/** Counts the voters that would follow a member if it were the leader, including itself. */
export function countFollowers(member: MemberView, facts: Facts): number {
  const voters = facts.members.filter((other) => isVoter(other) && explainIneligibility(other) === undefined);
  return listReachableMembers(member, voters, facts).length;
}

const isDistant = (member: MemberView, facts: Facts): boolean => findUsualDistance(member, facts) !== undefined;

const isNodeAtRisk = ({ sample, shortfall }: MemberView): boolean =>
  sample.node?.cordoned === true || shortfall !== undefined;

const measureUnusedBytes = ({ readings }: MemberView): number =>
  (readings.dbSizeBytes.value ?? 0) - (readings.dbInUseBytes.value ?? 0);
