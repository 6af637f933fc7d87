import { levelRank } from '../../model/basics/severity.ts';
import { type AnyMetricId, readingOf } from '../../model/metrics/own-metrics.ts';
import type { ClusterView, MemberView, Role } from '../../model/view/view.ts';
import type { SortColumn, UiState } from '../state.ts';

/** The members as the table lists them: filtered by name when there are more than seven, sorted, what is unknown always last. */
export function orderedMembers(view: ClusterView, { sort, filter }: UiState): readonly MemberView[] {
  const wanted = filter.toLowerCase();
  const matching = view.members.filter(({ label, sample }) =>
    [label, sample.name].some((name) => name.toLowerCase().includes(wanted)),
  );
  const listed = view.members.length > 7 && wanted !== '' && matching.length > 0 ? matching : view.members;
  if (sort.column === 'given' && !sort.inverted && listed.length > 7) return sickFirst(listed);
  if (sort.column === 'given') return sort.inverted ? listed.toReversed() : listed;
  return sortedBy(listed, keyOf(sort.column), sort.inverted);
}

/** Returns the members that get one of `rows` rows: those around the selected one, or else the unhealthy ones. */
export function listMembers(view: ClusterView, state: UiState, rows: number): readonly MemberView[] {
  const members = orderedMembers(view, state);
  if (members.length <= rows) return members;
  if (members.some(({ id }) => id === state.selected)) {
    const middle = selectedIndex(members, state.selected) - Math.floor(rows / 2);
    const first = Math.max(0, Math.min(middle, members.length - rows));
    return members.slice(first, first + rows);
  }
  const listed = new Set(sickFirst(members).slice(0, rows));
  return members.filter((member) => listed.has(member));
}

/** Returns the row that keys act on: the selected member, or else the first. */
export function selectedIndex(members: readonly MemberView[], selected: string | undefined): number {
  return Math.max(
    0,
    members.findIndex(({ id }) => id === selected),
  );
}

const sickFirst = (members: readonly MemberView[]): readonly MemberView[] =>
  members.toSorted((a, b) => levelRank[b.level] - levelRank[a.level]);

/** What a column sorts by: numbers go down, texts up; undefined is unknown. */
type Key = (member: MemberView) => number | string | undefined;

const weight: Readonly<Record<Role, number | undefined>> = {
  leader: 3,
  follower: 2,
  learner: 1,
  unstarted: 0,
  unknown: undefined,
};

/** ★ The columns that are no metric; worst, leading, oldest first. */
const keys: Readonly<Record<Exclude<SortColumn, 'given' | keyof MemberView['readings']>, Key>> = {
  health: ({ level }) => levelRank[level],
  role: ({ role }) => weight[role],
  id: ({ id }) => id,
  // 3.5.9 comes before 3.5.16.
  version: ({ version }) => version?.replace(/\d+/g, (digits) => digits.padStart(6, '0')),
  age: ({ ageSeconds }) => ageSeconds,
};

function keyOf(column: Exclude<SortColumn, 'given'>): Key {
  return column in keys
    ? keys[column as keyof typeof keys]
    : (member) => readingOf(member, column as AnyMetricId).value;
}

function sortedBy(members: readonly MemberView[], key: Key, inverted: boolean): readonly MemberView[] {
  const turn = inverted ? -1 : 1;
  return members.toSorted((left, right) => {
    const [a, b] = [key(left), key(right)];
    if (a === undefined || b === undefined) return (a === undefined ? 1 : 0) - (b === undefined ? 1 : 0);
    return turn * (typeof a === 'number' && typeof b === 'number' ? b - a : a < b ? -1 : a > b ? 1 : 0);
  });
}
