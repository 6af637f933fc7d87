import { describe, expect, test } from 'vitest';
import type { TrendRequest } from '../../../src/model/metrics/trends.ts';
import { charts } from '../../../src/ui/charts/charts.ts';
import type { PaneProps } from '../../../src/ui/pane.ts';
import { calmState, member, reading, slowDisk, stage, textOf, tonesOf, trendOf, view } from '../panes/stage.ts';

/** cp-3 wrote slowly for the last 100 s, the others did not. */
const trend = (request: TrendRequest) =>
  trendOf([...Array(60).fill(0.004), ...Array(20).fill(request.memberId === 'd2034aa1' ? 0.04 : 0.004)])(request);
const draw = (given: Partial<PaneProps> = {}) =>
  charts.fsync.draw(stage({ view: slowDisk(), trend, columns: 80, rows: 12, ...given }));
const seen = (given: Partial<PaneProps> = {}) => textOf(draw(given)).map((line) => line.trimEnd());

const well = view([member('a', 'cp-1'), member('b', 'cp-2', { role: 'leader' })]);

describe('the title', () => {
  test.each([
    ['sets the member in trouble against the others', slowDisk(), undefined, 'cp-3 now 38.2 ms  others 4.1 ms'],
    ['names the selected member where none is in trouble', well, 'a', 'cp-1 now 4.1 ms   others 4.1 ms'],
    ['names the one in trouble whatever is selected', slowDisk(), '8e9e05c5', 'cp-3 now 38.2 ms'],
    [
      'has the highest value and the bound while all is well',
      well,
      undefined,
      'highest now 4.1 ms   warns above 10 ms',
    ],
  ])('%s', (_, shown, selected, expected) => {
    const [title] = seen({ view: shown, state: { ...calmState, selected } });
    expect(title).toContain(`fsync p99   ${expected}`);
    expect(title).toMatch(/ last 6m$/);
  });

  test.each([
    [80, /^fsync p99 +highest now 4\.1 ms +warns above 10 ms +peak 122 ms in last 6m$/],
    [60, /^fsync p99 +highest now 4\.1 ms +peak 122 ms in last 5m$/],
  ])('tells an earlier peak from now, in %i columns', (columns, expected) => {
    expect(seen({ view: well, columns, trend: trendOf([0.004, 0.122, 0.004]) })[0]).toMatch(expected);
  });
});

describe('the grid', () => {
  test('has the line in trouble before the others, and its tone', () => {
    const lines = draw();
    const tones = lines.flatMap((line) => tonesOf(line));
    expect(tones.filter((tone) => /^warning:\*+$/.test(tone)).length).toBeGreaterThan(0);
    expect(tones.filter((tone) => /^member-\d:-+$/.test(tone)).length).toBeGreaterThan(0);
    const view = slowDisk({ members: slowDisk().members.toReversed() });
    const shared = draw({ view, trend: trendOf([0.004, 0.004]) })
      .slice(0, -1)
      .flatMap((line) => tonesOf(line));
    expect(shared.filter((tone) => tone.startsWith('member-'))).toEqual([]);
  });

  test('has a colour for each member, the highest line on top, and names the colours', () => {
    const look = { glyphs: 'braille', colors: '256' } as const;
    const peaked = (request: TrendRequest) =>
      trendOf([0.001, request.memberId === 'a' ? 0.008 : 0.002, 0.001])(request);
    const lines = draw({ view: well, look, trend: peaked });
    expect(tonesOf(lines.at(-2)).at(-1)).toBe('member-0:─╯╰');
    expect(tonesOf(lines.at(-1)).join(' ')).toMatch(/member-0:── dim:cp-1 .*member-1:── dim:cp-2/);
    const selected = draw({ view: well, look, trend: peaked, state: { ...calmState, selected: 'b' } });
    expect(tonesOf(selected.at(-2)).at(-1)).toBe('member-1:─╯╰');
    expect(tonesOf(selected.at(-1))).toContain('others:──');
  });

  test('has the bound across it, where the member crossed it', () => {
    const bound = seen().findIndex((line) => /^ +10 [.|]+$/.test(line));
    const tops = seen().findIndex((line) => line.includes('***'));
    expect(tops).toBeGreaterThan(0);
    expect(bound).toBeGreaterThan(tops);
    expect(tonesOf(draw()[bound])[0]).toBe('warning:10');
    expect(draw({ view: well }).map((line) => tonesOf(line)[0])).toContain('faint:10');
  });

  test('has the axis of time where there is room, and the unit at its foot', () => {
    expect(seen().at(-1)).toMatch(/^ {7}-6m +-- cp-1 +-- cp-2 +\*\* cp-3 +now$/);
    expect(seen({ columns: 36 }).at(-1)).toMatch(/^ {7}-6m +-3m +now$/);
    expect(seen().at(-2)).toMatch(/^ +1 ms/);
    expect(seen({ rows: 7 }).at(-1)).toMatch(/^ +1 ms/);
  });

  test('keeps its scale when values change, unless the person lets it fit them', () => {
    const top = (value: number, autoScale: boolean) =>
      seen({ trend: trendOf([value]), state: { ...calmState, autoScale } })[1]
        ?.trim()
        .split(' ')[0];
    expect([top(0.004, false), top(0.009, false)]).toEqual(['40', '40']);
    expect([top(0.004, true), top(0.009, true)]).toEqual(['5', '10']);
  });

  test('asks for columns of a round time that reach back five minutes and no more often than polls come', () => {
    const asked = new Set<string>();
    const watched: PaneProps['trend'] = (request) => {
      asked.add(`${request.columns} x ${request.secondsPerColumn}`);
      return trend(request);
    };
    draw({ trend: watched });
    draw({ trend: watched, view: slowDisk({ intervalSeconds: 30 }) });
    expect([...asked]).toEqual(['73 x 5', '73 x 60']);
  });
});

test('without any value it says why instead of drawing a calm line', () => {
  const base = member('a', 'cp-1');
  const without = (unknown: typeof base.readings.keys.unknown) => {
    const readings = { ...base.readings, walFsyncP99: { ...reading(undefined, 'unknown'), unknown } };
    return seen({ view: view([{ ...base, readings }]), trend: trendOf([]) }).join('\n');
  };
  expect(without({ reason: 'no-metrics' })).toContain('no data yet: no metrics');
  expect(without({ reason: 'collecting', secondsLeft: 4 })).toMatch(/no data yet: .*4s/);
  expect(seen().join()).not.toContain('no data');
});
