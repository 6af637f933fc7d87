import { levelRank } from '../../model/core/severity.ts';
import { type AnyMetricId, getReading } from '../../model/metrics/custom-metrics.ts';
import type { ClusterView, MemberRole, MemberView } from '../../model/view/view.ts';
import { clamp } from '../../util/math.ts';
import type { SortColumn, UiState } from '../state.ts';

/** Sorts the members with unknown values last. The name filter applies only with more than seven members. */
export function orderMembers(view: ClusterView, { sort, filter }: UiState): readonly MemberView[] {
  const query = filter.toLowerCase();
  const matching = view.members.filter(({ label, sample }) =>
    [label, sample.name].some((name) => name.toLowerCase().includes(query)),
  );
  const listed = view.members.length > 7 && query !== '' && matching.length > 0 ? matching : view.members;
  if (sort.column === 'name' && !sort.inverted && listed.length > 7) return sortWorstFirst(listed);
  if (sort.column === 'name') return sort.inverted ? listed.toReversed() : listed;
  return sortBy(listed, getSortKey(sort.column), sort.inverted);
}

/** Picks at most `rows` members: the neighbors of the selected one, or else the least healthy. */
export function pickVisibleMembers(view: ClusterView, state: UiState, rows: number): readonly MemberView[] {
  const members = orderMembers(view, state);
  if (members.length <= rows) return members;
  if (members.some(({ id }) => id === state.selectedId)) {
    const middle = findSelectedIndex(members, state.selectedId) - Math.floor(rows / 2);
    const first = clamp(middle, 0, members.length - rows);
    return members.slice(first, first + rows);
  }
  const listed = new Set(sortWorstFirst(members).slice(0, rows));
  return members.filter((member) => listed.has(member));
}

/** Returns the row that keys act on: the selected member, or else the first. */
export function findSelectedIndex(members: readonly MemberView[], selected: string | undefined): number {
  const index = members.findIndex(({ id }) => id === selected);
  return Math.max(0, index);
}

const sortWorstFirst = (members: readonly MemberView[]): readonly MemberView[] =>
  members.toSorted((a, b) => levelRank[b.level] - levelRank[a.level]);

/** Numbers sort in descending order and strings in ascending order. Undefined means unknown. */
type SortKey = (member: MemberView) => number | string | undefined;

const roleRanks: Readonly<Record<MemberRole, number | undefined>> = {
  leader: 3,
  follower: 2,
  learner: 1,
  unstarted: 0,
  unknown: undefined,
};

/** Sort keys of the non-metric columns. The worst member, the leader or the least recently seen comes first. */
const sortKeys: Readonly<Record<Exclude<SortColumn, 'name' | keyof MemberView['readings']>, SortKey>> = {
  health: ({ level }) => levelRank[level],
  role: ({ role }) => roleRanks[role],
  id: ({ id }) => id,
  // 3.5.9 comes before 3.5.16.
  version: ({ version }) => version?.replace(/\d+/g, (digits) => digits.padStart(6, '0')),
  age: ({ ageSeconds }) => ageSeconds,
};

function getSortKey(column: Exclude<SortColumn, 'name'>): SortKey {
  return column in sortKeys
    ? sortKeys[column as keyof typeof sortKeys]
    : (member) => getReading(member, column as AnyMetricId).value;
}

function sortBy(members: readonly MemberView[], key: SortKey, inverted: boolean): readonly MemberView[] {
  const direction = inverted ? -1 : 1;
  return members.toSorted((left, right) => {
    const [a, b] = [key(left), key(right)];
    if (a === undefined || b === undefined) return (a === undefined ? 1 : 0) - (b === undefined ? 1 : 0);
    if (typeof a === 'number' && typeof b === 'number') return direction * (b - a);
    if (a < b) return -direction;
    return a > b ? direction : 0;
  });
}
