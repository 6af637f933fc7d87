import { expect, test } from 'vitest';
import { makeClusterView, makeMemberView } from '../../../lab/samples/views.ts';
import type { PaneContext } from '../../../src/ui/pane.ts';
import { countAlertRows, drawAlerts, selectAlerts } from '../../../src/ui/panes/alerts.tsx';
import { defaultUiState, listTones, makePaneContext, makeSlowDiskView, toScreenText } from './fixtures.ts';

const draw = (given: Partial<PaneContext>, showsRates = false) =>
  drawAlerts(selectAlerts(makePaneContext({ view: makeSlowDiskView(), columns: 100, ...given }), { showsRates }));
const { compact, full } = countAlertRows(makePaneContext({ view: makeSlowDiskView(), columns: 100 }));

test('a healthy cluster takes one line, which has the rates if no chart does', () => {
  const healthy = makeClusterView([makeMemberView('cp-1', { role: 'leader' })], {
    totals: { writesPerSecond: 2.7 },
  });
  expect(toScreenText(draw({ view: healthy }))).toBe('Alerts: none active');
  expect(toScreenText(draw({ view: healthy }, true))).toBe('Alerts: none active   Writes 2.7/s   Reads -');
});

test('each breach has a line if there is room, and the advice follows the first one', () => {
  expect(toScreenText(draw({ rows: full })).split('\n')).toEqual([
    'Alerts: 2 active',
    '! cp-3: WAL fsync p99 38.2 ms > 10 ms   since 14:01:48',
    expect.stringMatching(/^do {4}Look at its disk/),
    '! cp-3: backend commit p99 61.0 ms > 25 ms   since 14:01:50',
  ]);
});

test('an alert leaves out the words that the evidence below it has', () => {
  const { diagnosis } = makePaneContext({ view: makeSlowDiskView() });
  const why = ['cp-3: WAL fsync p99 38.1 ms'];
  expect(
    toScreenText(draw({ diagnosis: { ...diagnosis, why }, rows: full + 1 }))
      .split('\n')
      .slice(1, 3),
  ).toEqual([expect.stringMatching(/^! cp-3: fsync p99 38.2 ms > 10 ms/), `why   ${why[0]}`]);
});

test('breaches share the title line before the advice loses a line', () => {
  const lines = toScreenText(draw({ rows: compact })).split('\n');
  expect(lines[0]).toBe('Alerts: 2 active  ! cp-3: WAL fsync p99 38.2 ms > 10 ms  ! cp-3: commit p99 61.0 ms > 25 ms');
  expect(lines).toHaveLength(compact);
});

test('a breach whose alert has not fired is pending, and an acknowledged one is dim', () => {
  const findings = makeSlowDiskView().findings.map((finding) => ({
    ...finding,
    isUsual: undefined,
    isPending: true as const,
  }));
  const text = toScreenText(draw({ view: makeSlowDiskView({ alerts: [], findings }), rows: full }));
  expect(text).not.toMatch(/\d active/);
  expect(text).toContain('> 10 ms   pending');
  const state = { ...defaultUiState, acknowledged: ['wal-fsync-p99 d2034aa1'] };
  const markers = draw({ state, rows: full }).flatMap(([first]) => (first?.text.startsWith('!') ? first.tone : []));
  expect(markers).toEqual(['dim', 'warning']);
});

test('the focused pane has an inverse title', () => {
  expect(listTones(draw({ state: { ...defaultUiState, focus: 'advice' } })[0])[0]).toBe('selected:Alerts');
});
