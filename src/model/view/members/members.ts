import { joinLabels, plural } from '../../../util/format.ts';
import { hasPrivatePort, isOutOfReach, isWitnessed } from '../../sample/access.ts';
import { guessNodeNames } from '../../sample/kubernetes-sample.ts';
import { explainFailedSetup } from '../failed-discovery.ts';
import { shortenNames } from '../short-names.ts';
import type { ClusterView, MemberView } from '../view.ts';

const collator = new Intl.Collator('en', { numeric: true });

/** Natural order: cp-2 comes before cp-10. */
export const compareNames = (left: string, right: string): number => collator.compare(left, right);

/** The order of all tables and charts: by name, then by id, with unnamed members last. */
export function sortMembers(members: readonly MemberView[]): MemberView[] {
  return members.toSorted(
    (left, right) =>
      Number(left.sample.name === '') - Number(right.sample.name === '') ||
      compareNames(left.label, right.label) ||
      (left.id < right.id ? -1 : 1),
  );
}

/** Whether a call to the member is worth trying. */
export const isCallable = ({ access, sample }: MemberView): boolean => access !== 'down' && !isWitnessed(sample);

/** The members that etcdoc cannot call from here, although nothing is known to be wrong with them. */
export const listOutOfReach = (members: readonly MemberView[]): readonly MemberView[] =>
  members.filter(({ sample }) => isOutOfReach(sample));

/** "h2 and h3 serve clients only on their own hosts" */
export function explainOutOfReach(members: readonly MemberView[]): string {
  if (!members.every(({ sample }) => hasPrivatePort(sample)))
    return `etcdoc's certificates do not work for ${joinLabels(members)}`;
  return `${joinLabels(members)} ${plural(members, 'serves clients only on its own host', 'serve clients only on their own hosts')}`;
}

/** The reachable voters with the leader last, which is the order for defragmentation. Learners reject that call. */
export function listVotersLeaderLast(members: readonly MemberView[]): MemberView[] {
  const voters = members.filter(
    (member) => isCallable(member) && member.role !== 'learner' && member.role !== 'unstarted',
  );
  return voters.toSorted((a, b) => Number(a.role === 'leader') - Number(b.role === 'leader'));
}

/** Matches by name or id, then by node name or short name, then by an id prefix of at least four digits. */
export function selectMembersByName<Member>(
  members: readonly Member[],
  name: string,
  identify: (member: Member) => { readonly label: string; readonly id: string; readonly node?: string | undefined },
): Member[] {
  const id = name.toLowerCase();
  const exact = members.filter((member) => identify(member).label === name || identify(member).id === id);
  if (exact.length > 0) return exact;
  const onNode = members.filter(
    (member) => (identify(member).node ?? guessNodeNames(identify(member).label).at(-1)) === name,
  );
  if (onNode.length > 0) return onNode;
  const shortNames = shortenNames(members.map((member) => identify(member).label));
  const shown = members.filter((member) => shortNames.get(identify(member).label) === name);
  if (shown.length > 0 || name.length < 4) return shown;
  return members.filter((member) => identify(member).id.startsWith(id));
}

/** Explains why no member can be queried. `view` is undefined if no sample arrived in time. */
export function explainNoMember(view: ClusterView | undefined, endpoints: readonly string[]): string {
  const reason = view && (view.kubernetes?.problem?.text ?? explainFailedSetup(view));
  if (reason !== undefined) return reason;
  const errors = view?.endpoints ?? [];
  const details = errors.map(({ endpoint, error }) => `${endpoint}: ${error.text}`).join('; ');
  const isDenied = errors.some(({ error }) => error.kind === 'auth');
  return `${isDenied ? 'all members reject this user' : 'all members are unreachable'}: ${details || endpoints.join(', ')}`;
}

export const findLeader = (members: readonly MemberView[]): MemberView | undefined =>
  members.find(({ role }) => role === 'leader');
