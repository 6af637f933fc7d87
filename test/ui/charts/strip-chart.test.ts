import { expect, test } from 'vitest';
import { makeClusterView, makeMemberView } from '../../../lab/samples/views.ts';
import type { Reading } from '../../../src/model/core/reading.ts';
import type { TrendRequest } from '../../../src/model/metrics/trends.ts';
import { defaultUiState, makePaneMember, makePaneView, makeSlowDiskView, makeTrend } from '../panes/fixtures.ts';
import { drawChart } from './drawn-chart.ts';

const withFsync = (walFsyncP99: Reading, changes = {}) => {
  const base = makeMemberView('cp-1', { role: 'leader' });
  return makeClusterView([{ ...base, readings: { ...base.readings, walFsyncP99 } }], changes);
};

test('each member has a strip, and only a slow one reaches its upper row', () => {
  const trend = (request: TrendRequest) => makeTrend([0.004, request.memberId === 'd2034aa1' ? 0.038 : 0.004])(request);
  expect(drawChart('fsync', { view: makeSlowDiskView(), trend }).map((line) => line.replace(/ +/g, ' '))).toEqual([
    'WAL fsync mean cp-3: p99 38 ms > 10 ms 2 to 50 ms, log scale peak 38 ms',
    ...['', 'cp-1 ▄▄', '', 'cp-2 ▄▄', ' ▆', 'cp-3 ▄█'],
  ]);
});

const spike = { value: 0.024, level: 'unknown', observations: 150 } as const;

test.each<[Reading, string]>([
  [{ value: 0.004, level: 'ok' }, 'p99 under 10 ms'],
  [{ ...spike, slow: { count: 2, needed: 5, isExact: true } }, 'cp-1: 2 of 150 fsyncs over 10 ms, warns at 5'],
  [{ ...spike, slow: { count: 2, needed: 5, isExact: false } }, 'cp-1: 2+ of 150 fsyncs over 10 ms, warns at 5'],
  [
    { ...spike, observations: 2000, slow: { count: 14, needed: 5, isExact: false } },
    'cp-1: 14+ of 2k fsyncs over 10 ms, warns at 21',
  ],
  [spike, 'cp-1 is over 10 ms, not confirmed'],
  [{ level: 'unknown', unknown: { reason: 'no-metrics' } }, 'no metrics'],
  [{ level: 'unknown', unknown: { reason: 'no-observations' } }, 'no activity'],
])('the title explains %j', (reading, expected) => {
  expect(drawChart('fsync', { view: withFsync(reading), rows: 3 })[0]).toBe(`WAL fsync mean   ${expected}`);
});

test('a cluster without writes is idle', () => {
  const idle = withFsync(
    { level: 'unknown', unknown: { reason: 'no-observations' } },
    { totals: { writesPerSecond: 0 } },
  );
  expect(drawChart('fsync', { view: idle, rows: 2 })).toEqual(['WAL fsync mean   idle', 'cp-1']);
});

test('the title is not OK while a member is unknown', () => {
  const [unknown] = withFsync({ level: 'unknown', unknown: { reason: 'down' } }).members;
  const shown = makePaneView([makePaneMember('b', 'cp-2'), ...(unknown ? [unknown] : [])]);
  expect(drawChart('fsync', { view: shown })[0]).toBe('WAL fsync mean   1 of 2 not measured');
});

test('the title has the scale and the peak', () => {
  const given = { view: withFsync({ value: 0.004, level: 'ok' }), trend: makeTrend([0.122, 0.004]), rows: 3 };
  expect(drawChart('fsync', given)[0]).toMatch(/ 2 to 150 ms, log scale {3}peak 122 ms$/);
  expect(drawChart('fsync', { ...given, state: { ...defaultUiState, autoScale: true } })[0]).toMatch(/ 0 to 150 ms /);
});

test('a narrow title keeps both the scale and the reason why no alert fires', () => {
  const shown = withFsync({ ...spike, slow: { count: 2, needed: 5, isExact: true } });
  expect(drawChart('fsync', { view: shown, trend: makeTrend([0.024]), columns: 56, rows: 3 })[0]).toBe(
    'WAL fsync mean   2 slow fsyncs, warns at 5   log 5-50 ms',
  );
});
