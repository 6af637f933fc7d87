import { expect, test } from 'vitest';
import { makeClusterView, makeMemberView } from '../../../lab/samples/views.ts';
import type { PaneContext } from '../../../src/ui/pane.ts';
import { defaultUiState, makePaneMember, makePaneReading, makePaneView, makeTrend } from '../panes/fixtures.ts';
import { drawChart } from './drawn-chart.ts';

const withReads = (id: string, rate: number | undefined) => {
  const base = makePaneMember(id, `cp-${id}`);
  return { ...base, readings: { ...base.readings, rangesPerSecond: makePaneReading(rate) } };
};
const members = [withReads('1', 1000), withReads('2', 1100)];
const totals = { rangesPerSecond: 2100, writesPerSecond: 50 };
const trend: PaneContext['trend'] = (request) =>
  makeTrend(request.metric === 'writesPerSecond' ? [20, 20, 100, 50] : [250, 250, 1500])(request);
const squeeze = (lines: readonly string[]) => lines.map((line) => line.replace(/ +/g, ' '));

test('reads are summed over the members, and writes are the same on all', () => {
  const lines = drawChart('load', {
    view: makePaneView(members, { totals, baselineWritesPerSecond: 20 }),
    rows: 10,
    trend,
  });
  expect(squeeze(lines)).toEqual([
    ...['Writes 50/s usually 20/s peak 100/s', ' 100 █', ' █', ' ██', ' 0 ▇▇██', ''],
    ...['Reads 2.1k/s peak 3k/s', ' 3k █', ' █', ' 0 ▄▄█'],
  ]);
});

test('reads say so if they cover only some members', () => {
  const lines = drawChart('load', { view: makePaneView([withReads('1', 12), withReads('2', undefined)]), rows: 10 });
  expect(lines[6]).toBe('Reads 12/s   on 1 of 2 members');
});

test.each([
  ['block', '█▁ _'],
  ['ascii', '#. _'],
] as const)('a low rate, a gap and zero look different in %s', (glyphs, expected) => {
  const given = { trend: makeTrend([200, 0.1, undefined, 0]), display: { glyphs, colors: 'none' } } as const;
  expect(drawChart('load', { view: makePaneView(members), rows: 5, ...given })[4]?.slice(-4)).toBe(expected);
});

test('the scale says that a peak is cut off', () => {
  const lines = drawChart('load', {
    view: makePaneView(members),
    rows: 5,
    trend: makeTrend([2000, 2, 2, 2, 2, 2, 10, 10]),
  });
  expect(lines[0]).toContain('peak 2k/s');
  expect(lines[1]).toMatch(/^ +30\+ +█$/);
});

test('a zoomed rate is a line', () => {
  const lines = drawChart('load', {
    view: makePaneView(members),
    rows: 5,
    trend,
    state: { ...defaultUiState, zoomed: true },
  });
  expect(lines[1]).toMatch(/^ +100 +╭─*╮$/);
});

test('a zoomed rate is on the bottom row only at zero', () => {
  const given = { trend: makeTrend([200, 1, 1, 0]), state: { ...defaultUiState, zoomed: true } };
  const lines = drawChart('load', { view: makePaneView(members), rows: 5, ...given });
  expect(squeeze(lines.slice(3))).toEqual([expect.stringMatching(/^ ╰─+╮$/), expect.stringMatching(/^ 0 ╰─*$/)]);
});

test.each([
  ['unknown', {}, 'Writes -   Reads -'],
  ['idle', { totals: { writesPerSecond: 0, rangesPerSecond: 0 } }, 'Writes idle   Reads 0/s'],
  [
    'failing',
    { totals, quorum: { state: 'lost', voters: 2, healthy: 1, needed: 2, canLose: 0 } },
    'Writes failing   Reads 2.1k/s',
  ],
] as const)('writes and reads share one title in a short pane: %s', (_, changes, expected) => {
  const shown = makeClusterView([makeMemberView('cp-1', { role: 'leader' })], { totals: {}, ...changes });
  expect(drawChart('load', { view: shown })[0]).toBe(expected);
});
