import { createElement } from 'react';
import { describe, expect, test } from 'vitest';
import { makeClusterView, makeDownMember, makeMemberView, makeReadings } from '../../../lab/samples/views.ts';
import type { ClusterView, MemberView } from '../../../src/model/view/view.ts';
import { fitTableShape, listSortColumns, optionalColumns } from '../../../src/ui/members/columns.ts';
import { Members, selectMembers } from '../../../src/ui/members/members.tsx';
import { orderMembers } from '../../../src/ui/members/order.ts';
import { initialState, type UiState } from '../../../src/ui/state.ts';
import { makePaneContext } from '../panes/fixtures.ts';
import { plainDisplay as look, renderPaneLines } from '../render.ts';

const renderTable = (view: ClusterView, columns = 80, rows = 3, state: Partial<UiState> = {}) =>
  renderPaneLines(
    createElement(
      Members,
      selectMembers(makePaneContext({ view, columns, rows, state: { ...initialState, ...state } })),
    ),
    columns,
  );
const renderRow = (member: MemberView, columns = 80) =>
  renderTable(makeClusterView([makeMemberView('other'), member]), columns)[2] ?? '';
const listHeaders = (
  columns: number,
  wanted: UiState['columns'] = {},
  view = makeClusterView([makeMemberView('cp-1')]),
) => fitTableShape(view, columns, wanted, look).columns.map(({ header }) => header);

describe('the columns', () => {
  test.each([56, 60, 80, 120, 160, 200])('are chosen by weight and shown in table order at %d', (columns) => {
    const headers = listHeaders(columns);
    const order = optionalColumns.map(({ key }) => key);
    const keys = fitTableShape(makeClusterView([makeMemberView('cp-1')]), columns, {}, look).columns.map(
      ({ key }) => key,
    );
    expect(keys).toEqual(keys.toSorted((a, b) => order.indexOf(a) - order.indexOf(b)));
    expect(keys).toContain('walFsyncP99');
    expect(headers.length).toBe(new Set(headers).size);
  });

  test("follow the user's choice over weight", () => {
    const [last] = optionalColumns.toSorted((a, b) => a.weight - b.weight);
    if (last === undefined) throw new Error('no columns');
    expect(listHeaders(80)).not.toContain(last.header);
    expect(listHeaders(80, { [last.key]: true })).toContain(last.header);
    expect(listHeaders(80, { walFsyncP99: false })).not.toContain('fsync');
  });

  test('include both sparklines at every width, with headers right-aligned to their values', () => {
    const view = makeClusterView([makeMemberView('cp-1'), makeMemberView('cp-2', { role: 'leader' })]);
    const ends = (text: string) => [...text.matchAll(/\S(?= {2}|$)/g)].map(({ index }) => index);
    for (let columns = 56; columns <= 200; columns += 3) {
      const wanted = { quotaUsedRatio: false };
      const [head = '', line = ''] = renderTable(view, columns, 3, { columns: wanted });
      expect(head).toMatch(/ FSYNC (mean|avg).* p99 +COMMIT (mean|avg).* p99/);
      const valueEnds = Array.from(line.matchAll(/ ms/g), ({ index }) => index + 2);
      expect(ends(head)).toEqual(expect.arrayContaining(valueEnds));
      const count = fitTableShape(view, columns, wanted, look).columns.length - 2;
      if (count > 0) expect([columns, ...ends(head).slice(-count)]).toEqual([columns, ...ends(line).slice(-count)]);
    }
  });

  test('show the version at 80 columns while there are several', () => {
    const mixed = makeClusterView([makeMemberView('a', { version: '3.5.9' }), makeMemberView('b')]);
    expect(listHeaders(80, {}, mixed)).toContain('etcd');
  });
});

describe('a line', () => {
  test('marks threshold breaches without color', () => {
    const slow = makeMemberView('cp-3', {
      level: 'warning',
      health: 'SLOW',
      readings: makeReadings({ walFsyncP99: 0.0382, backendCommitP99: 0.3 }),
    });
    expect(renderRow(slow)).toMatch(/^! cp-3 .* 38 ms! +300 ms!! /);
  });

  test('says why a member has no numbers and since when, and keeps that at every width', () => {
    for (const columns of [60, 80, 120, 200]) {
      const row = renderRow(makeDownMember('cp-3'), columns);
      expect(row).toMatch(/^X cp-3 /);
      expect(row).toMatch(/ for 14s$/);
    }
    const down = makeDownMember('cp-3');
    const odd = { ...down, sample: { ...down.sample, statusError: { kind: 'other', text: 'x'.repeat(200) } } } as const;
    expect(renderRow(odd)).toMatch(/x~$/);
  });

  test('shows `...` when more history is needed and `-` for unknown values', () => {
    const collecting = makeMemberView('cp-3', {
      readings: makeReadings({}, { reason: 'collecting', secondsLeft: 40 }),
    });
    expect(renderRow(collecting)).toContain('... ');
    expect(renderRow(makeMemberView('cp-3', { readings: makeReadings({ walFsyncP99: undefined }) }))).toContain(' - ');
  });

  test('of a member without metrics keeps its gRPC values', () => {
    const readings = makeReadings(
      { dbSizeBytes: 2 ** 31, raftIndexLag: 7, statusRttSeconds: 0.001 },
      { reason: 'no-metrics' },
    );
    const member = makeMemberView('cp-3', { access: 'api-only', health: 'NOMETRICS', readings });
    expect(renderRow(member, 120)).toContain('2.0G');
  });

  test('that is selected is distinguishable without color', () => {
    const view = makeClusterView([makeMemberView('a'), makeMemberView('b', { id: 'b' })]);
    const { rows } = selectMembers(makePaneContext({ view, rows: 3, state: { ...initialState, selectedId: 'b' } }));
    expect(rows.map(({ cells }) => cells.name?.some(({ tone }) => tone === 'selected'))).toEqual([false, true]);
  });

  test('stays visible in an overflowing list, and the rest are counted', () => {
    const members = Array.from({ length: 20 }, (_, index) => makeMemberView(`m${index}`, { id: `${index}` }));
    const lines = renderTable(makeClusterView(members), 80, 6, { selectedId: '17' });
    expect(lines).toHaveLength(6);
    expect(lines.join('\n')).toMatch(/ m17 /);
    expect(lines[0]).toContain('MEMBER  +15 more');
  });
});

test('an unhealthy member stays visible when not all fit, and the others keep their order', () => {
  const members = Array.from({ length: 5 }, (_, index) =>
    makeMemberView(`cp-${index + 1}`, { id: `${index}`, ...(index === 4 && { level: 'critical' }) }),
  );
  const [head, ...lines] = renderTable(makeClusterView(members), 60, 4);
  expect(lines.map((line) => line.slice(2, 6))).toEqual(['cp-1', 'cp-2', 'cp-5']);
  expect(head).toMatch(/^ {2}(MEMBER {2})?\+2/);
});

test('a hidden table says how to get it back', () => {
  expect(renderTable(makeClusterView([makeMemberView('a')]), 80, 1, { hidden: ['members'] })).toEqual([
    'members hidden: 2 shows them',
  ]);
});

describe('order', () => {
  const members = [
    makeMemberView('c', {
      ...{ id: '8e', role: 'unknown', version: '3.5.9', ageSeconds: 4 },
      readings: makeReadings({ walFsyncP99: undefined }),
    }),
    makeMemberView('a', {
      ...{ id: 'a1', role: 'follower', version: '3.5.16', ageSeconds: 9 },
      readings: makeReadings({ walFsyncP99: 0.002 }),
    }),
    makeMemberView('b', {
      ...{ id: '1f', role: 'leader', version: undefined, ageSeconds: 0, level: 'critical' },
      readings: makeReadings({ walFsyncP99: 0.9 }),
    }),
  ];
  const names = (sort: UiState['sort']) =>
    orderMembers(makeClusterView(members), { ...initialState, sort })
      .map(({ label }) => label)
      .join('');

  test.each([
    ['name', false, 'cab'],
    ['name', true, 'bac'],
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

  test('cycles through the visible columns from left to right', () => {
    const view = makeClusterView(members);
    const keys = fitTableShape(view, 200, {}, look).columns.map(({ key }) => key);
    expect(keys).toEqual(expect.arrayContaining(['version']));
    expect(listSortColumns(view, 200, {}, look)).toEqual(['name', 'health', 'role', ...keys]);
  });

  test('puts unhealthy members first when not all fit', () => {
    const many = Array.from({ length: 9 }, (_, index) =>
      makeMemberView(`m${index}`, index === 8 ? { level: 'critical' } : {}),
    );
    expect(orderMembers(makeClusterView(many), initialState)[0]?.label).toBe('m8');
  });

  test('the filter finds members only when there are more than seven', () => {
    const many = Array.from({ length: 9 }, (_, index) => makeMemberView(`m${index}`));
    const filtered = { ...initialState, filter: 'M3' };
    expect(orderMembers(makeClusterView(many), filtered)).toHaveLength(1);
    expect(orderMembers(makeClusterView(many.slice(0, 7)), filtered)).toHaveLength(7);
  });
});
