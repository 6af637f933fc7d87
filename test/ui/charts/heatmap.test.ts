import { expect, test } from 'vitest';
import type { TrendRequest } from '../../../src/model/metrics/trends.ts';
import { defaultUiState, makePaneMember, makePaneView, makeSlowDiskView, makeTrend } from '../panes/fixtures.ts';
import { plainDisplay } from '../render.ts';
import { drawChart } from './drawn-chart.ts';

const squeeze = (lines: readonly string[]) => lines.map((line) => line.replace(/ {2,}/g, ' ').trim());

test('all members share the rows, and a slow one is higher without color', () => {
  const trend = (request: TrendRequest) => makeTrend([0.004, request.memberId === 'd2034aa1' ? 0.03 : 0.004])(request);
  const lines = drawChart('fsync', { view: makeSlowDiskView(), trend, rows: 13, display: plainDisplay });
  expect(squeeze(lines)).toEqual([
    'WAL fsync in ms cp-3: p99 38 ms > 10 ms few .:+*# most',
    ...['cp-1 32', '16', '8', '4 ##'],
    ...['cp-2 32', '16', '8', '4 ##'],
    ...['cp-3 32 #', '16', '8', '4 #'],
  ]);
});

test('a failed poll is an x, and a gap stays blank', () => {
  const trend = makeTrend([0.001, undefined, undefined], [-1]);
  const lines = drawChart('fsync', { view: makePaneView([makePaneMember('a', 'cp-1')]), trend, rows: 5 });
  expect(lines.at(-1)).toMatch(/ 1 +█ x$/);
});

test.each([
  [12, false, /^WAL fsync mean/],
  [13, false, /^WAL fsync in ms/],
  [5, true, /^WAL fsync in ms/],
])('%i rows, zoomed %s', (rows, zoomed, title) => {
  const given = { view: makeSlowDiskView(), trend: makeTrend([0.004]), rows, state: { ...defaultUiState, zoomed } };
  expect(drawChart('fsync', given)[0]).toMatch(title);
});
