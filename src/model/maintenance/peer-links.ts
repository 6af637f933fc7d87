import { getOrCreate } from '../basics/get-or-create.ts';
import { total } from '../sample/series-index.ts';
import type { Facts } from '../view/derive-view.ts';
import type { MemberView } from '../view/view.ts';

/** Of these members the one that reaches the most of them, itself included, and whom it reaches: they could elect it. */
export function largestGroup(members: readonly MemberView[], view: Facts): readonly MemberView[] {
  const groups = members.map((one) => reachedBy(one, members, view));
  return groups.reduce((largest, group) => (group.length > largest.length ? group : largest), []);
}

/** Those of `members` that a member is not known to be cut off from, itself included. */
export const reachedBy = (member: MemberView, members: readonly MemberView[], view: Facts): readonly MemberView[] =>
  members.filter((other) => other.id === member.id || !areCutOff(member, other, view));

/** Pairs of which one has no connection to the other, or receives nothing from it. */
export const cutOffPairs = (
  members: readonly MemberView[],
  view: Facts,
): readonly (readonly [MemberView, MemberView])[] =>
  members.flatMap((one, at) =>
    members.slice(at + 1).flatMap((other) => (areCutOff(one, other, view) ? [[one, other] as const] : [])),
  );

const areCutOff = (one: MemberView, other: MemberView, { silentPairs = [] }: Facts): boolean =>
  hasNoConnection(one, other) ||
  hasNoConnection(other, one) ||
  silentPairs.some(({ from, to }) => (from === one.id && to === other.id) || (from === other.id && to === one.id));

/** The answer for each member asks about all pairs of the others. */
const withoutConnection = new WeakMap<MemberView, Map<string, boolean>>();

function hasNoConnection(member: MemberView, { id }: MemberView): boolean {
  const { metrics } = member.sample;
  const known = getOrCreate(withoutConnection, member, () => new Map<string, boolean>());
  return getOrCreate(
    known,
    id,
    () => metrics !== undefined && total(metrics.set, 'etcd_network_active_peers', { Remote: id }) === 0,
  );
}
