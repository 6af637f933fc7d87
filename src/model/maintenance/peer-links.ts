import { joinLabels } from '../../util/format.ts';
import { metricRegistry } from '../metrics/registry.ts';
import type { Facts } from '../view/facts.ts';
import type { MemberView } from '../view/view.ts';

/** The best-connected member and the members that it reaches, which together could elect it. */
export function findLargestGroup(members: readonly MemberView[], facts: Facts): readonly MemberView[] {
  const groups = members.map((member) => listReachableMembers(member, members, facts));
  return groups.reduce((largest, group) => (group.length > largest.length ? group : largest), []);
}

/** Includes the member itself. A link counts as working unless it is known to be broken. */
export const listReachableMembers = (member: MemberView, members: readonly MemberView[], facts: Facts): MemberView[] =>
  members.filter((other) => other.id === member.id || !arePartitioned(member, other, facts));

/** The pairs in which one member has no connection to the other, or receives nothing from it. */
export const listPartitionedPairs = (members: readonly MemberView[], facts: Facts) =>
  members.flatMap((member, index) =>
    members
      .slice(index + 1)
      .flatMap((other) => (arePartitioned(member, other, facts) ? [[member, other] as const] : [])),
  );

/** "the link between cp-1 and cp-3 cannot be seen". Followers need their links only once the leader has gone. */
export function describeUnseenLinks({ members }: Facts, leaving: MemberView): string | undefined {
  if (leaving.role !== 'leader') return undefined;
  const followers = members.filter(({ role }) => role === 'follower');
  if (followers.length < 2 || [leaving, ...followers].every(({ sample }) => sample.metrics)) return undefined;
  return `the ${followers.length === 2 ? `link between ${joinLabels(followers)}` : 'links between the followers'} cannot be seen`;
}

/** The RTT of the member's fastest link in seconds, if even that is usually above the warning threshold. */
export function findUsualDistance({ id, latency }: MemberView, { rtt }: Facts): number | undefined {
  const links = [...(latency?.links ?? [])].map(([peerId, { mean }]) =>
    Math.min(mean, rtt[id]?.[peerId]?.value ?? mean),
  );
  const fastest = Math.min(...links);
  return links.length > 0 && fastest > (metricRegistry.peerRttP99.levels?.warning ?? 0) ? fastest : undefined;
}

const arePartitioned = (a: MemberView, b: MemberView, { silentPairs = [] }: Facts): boolean =>
  hasNoConnection(a, b) ||
  hasNoConnection(b, a) ||
  silentPairs.some(({ from, to }) => (from === a.id && to === b.id) || (from === b.id && to === a.id));

const hasNoConnection = ({ lostPeers = [] }: MemberView, { id }: MemberView): boolean => lostPeers.includes(id);
