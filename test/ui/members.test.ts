import { describe, expect, test } from 'vitest';
import type { ClusterView, MemberView } from '../../src/model/view/view.ts';
import { optionalColumns, sortableColumns, tableShape } from '../../src/ui/members/columns.ts';
import { orderedMembers } from '../../src/ui/members/order.ts';
import { memberLines } from '../../src/ui/members/rows.ts';
import { initialState, type UiState } from '../../src/ui/state.ts';
import { clusterView, downMember, memberView, readingsOf } from '../model/views.ts';
import { plainLook as look } from './drawn.ts';
import { stage, textOf } from './panes/stage.ts';

const table = (view: ClusterView, columns = 80, rows = 3, state: Partial<UiState> = {}) =>
  textOf(memberLines(stage({ view, columns, rows, state: { ...initialState, ...state } })));
const rowOf = (member: MemberView, columns = 80) => table(clusterView([memberView('other'), member]), columns)[2] ?? '';
const shown = (columns: number, wanted: UiState['columns'] = {}, view = clusterView([memberView('cp-1')])) =>
  tableShape(view, columns, wanted, look).columns.map(({ header }) => header);

describe('the columns', () => {
  test.each([40, 60, 80, 120, 160, 200])('stand by weight, in the order of the table, at %d', (columns) => {
    const headers = shown(columns);
    const order = optionalColumns.map(({ key }) => key);
    const keys = tableShape(clusterView([memberView('cp-1')]), columns, {}, look).columns.map(({ key }) => key);
    expect(keys).toEqual(keys.toSorted((a, b) => order.indexOf(a) - order.indexOf(b)));
    expect(keys).toContain('walFsyncP99');
    expect(headers.length).toBe(new Set(headers).size);
  });

  test('follow a person before any weight', () => {
    const [last] = optionalColumns.toSorted((a, b) => a.weight - b.weight);
    if (last === undefined) throw new Error('no columns');
    expect(shown(80)).not.toContain(last.header);
    expect(shown(80, { [last.key]: true })).toContain(last.header);
    expect(shown(80, { walFsyncP99: false })).toHaveLength(shown(80).length);
  });

  // From 120 columns on there is a second history between the numbers.
  test('have their heads over the ends of their numbers at every width', () => {
    const view = clusterView([memberView('cp-1'), memberView('cp-2', { role: 'leader' })]);
    const ends = (text: string) => [...text.trimEnd().matchAll(/\S(?= {2}|$)/g)].map(({ index }) => index);
    for (let columns = 40; columns < 120; columns++) {
      const [head = '', line = ''] = table(view, columns, 3, { columns: { quotaUsedRatio: false } });
      const count = tableShape(view, columns, { quotaUsedRatio: false }, look).columns.length;
      expect([columns, ...ends(head).slice(-count)]).toEqual([columns, ...ends(line).slice(-count)]);
    }
  });

  test('have the history of commits beside that of fsync from 120 columns on, both of the same time', () => {
    const view = clusterView([memberView('cp-1')]);
    expect(table(view, 119)[0]).not.toContain('commit p99');
    for (let columns = 120; columns <= 200; columns++) {
      const [head = ''] = table(view, columns);
      expect(head).toMatch(/ fsync p99(, \S.*m)? +ms +commit p99\S* .* ms .*\S ?$/);
      const { fsync, commit } = tableShape(view, columns, {}, look);
      expect(commit).toBe(fsync);
    }
    expect(table(view, 120, 3, { columns: { backendCommitP99: false } })[0]).not.toContain('commit');
  });

  test('show the version at 80 columns while there are several', () => {
    const mixed = clusterView([memberView('a', { version: '3.5.9' }), memberView('b')]);
    expect(shown(80, {}, mixed)).toContain('etcd');
  });
});

describe('a line', () => {
  test('marks what is beyond a bound without colour', () => {
    const slow = memberView('cp-3', {
      level: 'warning',
      health: 'SLOW',
      readings: readingsOf({ walFsyncP99: 0.0382, backendCommitP99: 0.3 }),
    });
    expect(rowOf(slow)).toMatch(/^! cp-3 .* 38\.2! +300!! /);
  });

  test('says why a member has no numbers and since when, and keeps that at every width', () => {
    for (const columns of [40, 60, 80, 120, 200]) {
      const row = rowOf(downMember('cp-3'), columns);
      expect(row).toMatch(/^X cp-3 /);
      expect(row).toMatch(/ 14s *$/);
    }
    const down = downMember('cp-3');
    const odd = { ...down, sample: { ...down.sample, statusError: { kind: 'other', text: 'x'.repeat(200) } } } as const;
    expect(rowOf(odd)).toMatch(/x~ 14s *$/);
  });

  test('says `...` for what needs more history and `-` for what nobody knows', () => {
    const collecting = memberView('cp-3', { readings: readingsOf({}, { reason: 'collecting', secondsLeft: 40 }) });
    expect(rowOf(collecting)).toContain('... ');
    expect(rowOf(memberView('cp-3', { readings: readingsOf({ walFsyncP99: undefined }) }))).toContain(' - ');
  });

  test('of a member without metrics keeps what gRPC tells', () => {
    const readings = readingsOf(
      { dbSizeBytes: 2 ** 31, raftIndexLag: 7, statusRttSeconds: 0.001 },
      { reason: 'no-metrics' },
    );
    const member = memberView('cp-3', { access: 'api-only', health: 'NOMETRICS', readings });
    expect(rowOf(member, 120)).toContain('2.0G');
  });

  test('that is selected is told from the others without colour', () => {
    const view = clusterView([memberView('a'), memberView('b', { id: 'b' })]);
    const marked = memberLines(stage({ view, rows: 3, state: { ...initialState, selected: 'b' } }));
    expect(marked.map((line) => line.some(({ tone }) => tone === 'selected'))).toEqual([false, false, true]);
  });

  test('stays in sight in a list longer than its room, and the rest is counted', () => {
    const members = Array.from({ length: 20 }, (_, index) => memberView(`m${index}`, { id: `${index}` }));
    const lines = table(clusterView(members), 80, 6, { selected: '17' });
    expect(lines).toHaveLength(6);
    expect(lines.join('\n')).toMatch(/ m17 /);
    expect(lines[0]).toContain('MEMBER +15');
  });
});

test('a sick member has a line where not all have one, and the others keep their order', () => {
  const members = Array.from({ length: 5 }, (_, index) =>
    memberView(`cp-${index + 1}`, { id: `${index}`, ...(index === 4 && { level: 'critical' }) }),
  );
  const [head, ...lines] = table(clusterView(members), 40, 4);
  expect(lines.map((line) => line.slice(2, 6))).toEqual(['cp-1', 'cp-2', 'cp-5']);
  expect(head).toMatch(/^ {2}(MEMBER )?\+2/);
});

describe('order', () => {
  const members = [
    memberView('c', {
      ...{ id: '8e', role: 'unknown', version: '3.5.9', ageSeconds: 4 },
      readings: readingsOf({ walFsyncP99: undefined }),
    }),
    memberView('a', {
      ...{ id: 'a1', role: 'follower', version: '3.5.16', ageSeconds: 9 },
      readings: readingsOf({ walFsyncP99: 0.002 }),
    }),
    memberView('b', {
      ...{ id: '1f', role: 'leader', version: undefined, ageSeconds: 0, level: 'critical' },
      readings: readingsOf({ walFsyncP99: 0.9 }),
    }),
  ];
  const names = (sort: UiState['sort']) =>
    orderedMembers(clusterView(members), { ...initialState, sort })
      .map(({ label }) => label)
      .join('');

  test.each([
    ['given', false, 'cab'],
    ['given', true, 'bac'],
    ['health', false, 'bca'],
    ['walFsyncP99', false, 'bac'],
    ['walFsyncP99', true, 'abc'],
    ['role', false, 'bac'],
    ['role', true, 'abc'],
    ['version', false, 'cab'],
    ['version', true, 'acb'],
    ['id', false, 'bca'],
    ['age', false, 'acb'],
  ] as const)('by %s, inverted %s: %s', (column, inverted, expected) => {
    expect(names({ column, inverted })).toBe(expected);
  });

  test('is by any column that is shown, from left to right', () => {
    const view = clusterView(members);
    const keys = tableShape(view, 200, {}, look).columns.map(({ key }) => key);
    expect(keys).toEqual(expect.arrayContaining(['version']));
    expect(sortableColumns(view, 200, {}, look)).toEqual(['given', 'health', 'role', ...keys]);
  });

  test('has the sick ones first where not all have a line', () => {
    const many = Array.from({ length: 9 }, (_, index) =>
      memberView(`m${index}`, index === 8 ? { level: 'critical' } : {}),
    );
    expect(orderedMembers(clusterView(many), initialState)[0]?.label).toBe('m8');
  });

  test('the filter finds members only when there are more than seven', () => {
    const many = Array.from({ length: 9 }, (_, index) => memberView(`m${index}`));
    const filtered = { ...initialState, filter: 'M3' };
    expect(orderedMembers(clusterView(many), filtered)).toHaveLength(1);
    expect(orderedMembers(clusterView(many.slice(0, 7)), filtered)).toHaveLength(7);
  });
});
