import { nodeNamesOf } from '../sample/member-node.ts';
import type { MemberView } from './view.ts';

const names = new Intl.Collator('en', { numeric: true });

/** For sorting names: cp-2 comes before cp-10. */
export const compareNames = (left: string, right: string): number => names.compare(left, right);

/** The members in the order of all tables and charts: by name, those without a name last, equal names by id. */
export function sortMembers(members: readonly MemberView[]): MemberView[] {
  return members.toSorted(
    (left, right) =>
      Number(left.sample.name === '') - Number(right.sample.name === '') ||
      compareNames(left.label, right.label) ||
      (left.id < right.id ? -1 : 1),
  );
}

/** The members that can be defragmented, the leader last. Learners refuse the call. */
export function leaderLast(members: readonly MemberView[]): MemberView[] {
  const able = members.filter(({ access, role }) => access !== 'down' && role !== 'learner' && role !== 'unstarted');
  return able.toSorted((a, b) => Number(a.role === 'leader') - Number(b.role === 'leader'));
}

/** Those with this name or id, on the node of this name, or with an id that begins so, when at least four digits are given. */
export function membersNamed<Member>(
  members: readonly Member[],
  name: string,
  of: (member: Member) => { readonly label: string; readonly id: string; readonly node?: string | undefined },
): Member[] {
  const id = name.toLowerCase();
  const exact = members.filter((member) => of(member).label === name || of(member).id === id);
  if (exact.length > 0) return exact;
  const onNode = members.filter((member) => (of(member).node ?? nodeNamesOf(of(member).label).at(-1)) === name);
  if (onNode.length > 0 || name.length < 4) return onNode;
  return members.filter((member) => of(member).id.startsWith(id));
}
