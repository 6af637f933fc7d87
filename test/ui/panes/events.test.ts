import { describe, expect, test } from 'vitest';
import { viewTimeMs } from '../../../lab/samples/views.ts';
import type { TimelineEntry } from '../../../src/model/view/timeline-entry.ts';
import type { PaneContext } from '../../../src/ui/pane.ts';
import { drawEvents, selectEvents } from '../../../src/ui/panes/events.tsx';
import type { UiState } from '../../../src/ui/state.ts';
import {
  checkPaneSize,
  defaultUiState,
  listTones,
  makePaneContext,
  makePaneMember,
  makePaneView,
  makeSlowDiskView,
  toLineTexts,
} from './fixtures.ts';

const drawLines = (given: Partial<PaneContext> = {}) =>
  drawEvents(selectEvents(makePaneContext({ view: makeSlowDiskView(), rows: 8, columns: 100, ...given })));
const renderText = (given: Partial<PaneContext> = {}) => toLineTexts(drawLines(given)).map((line) => line.trimEnd());
const renderWithState = (state: Partial<UiState>, given: Partial<PaneContext> = {}) =>
  renderText({ ...given, state: { ...defaultUiState, ...state } });

const makeViewWithEvents = (...some: readonly Partial<TimelineEntry>[]) =>
  makeSlowDiskView({
    timeline: some.map((one) => ({
      id: '1',
      kind: 'incident',
      at: viewTimeMs - 50_000,
      severity: 'info',
      text: 'said',
      short: 'said',
      events: [],
      ...one,
    })),
  });

describe('an ongoing entry', () => {
  test('is listed first, worst on top', () => {
    const view = makeViewWithEvents(
      { text: 'over', endedAt: viewTimeMs - 1000 },
      { text: 'slow', severity: 'warning' },
      { text: 'down', severity: 'critical' },
    );
    expect(renderText({ view }).map((line) => line.replace(/ +/g, ' '))).toEqual([
      'Events',
      '14:01:21 X down 50s, ongoing',
      '14:01:21 ! slow 50s, ongoing',
      '14:01:21 o over 49s',
    ]);
  });

  test('is dim once all its alerts are acknowledged', () => {
    const view = makeViewWithEvents({ severity: 'warning', alertKeys: ['one', 'two'] });
    const tones = (...acknowledged: string[]) =>
      listTones(drawLines({ view, state: { ...defaultUiState, acknowledged } })[1]).join();
    expect(tones('one')).toContain('warning');
    expect(tones('one', 'two')).not.toContain('warning');
  });

  test('is shown alone on request', () => {
    const [title, ...lines] = renderWithState({ ongoingOnly: true });
    expect(title).toContain('x shows all');
    expect(lines.filter(Boolean)).toHaveLength(2);
    expect(renderWithState({ ongoingOnly: true }, { view: makePaneView([makePaneMember('a', 'cp-1')]) })[1]).toBe(
      'no ongoing events',
    );
  });
});

describe('a line', () => {
  const short = 'w-01 and w-02 drained';
  const medium = `${short}: 70 writes/s; no alerts`;
  const text = `${short}: 70 writes/s, 30x the usual rate; no alerts`;

  test.each([
    [40, short],
    [50, `${short}: 70 writes/s`],
    [70, medium],
    [90, text],
  ])('of %i columns says "%s"', (columns, expected) => {
    const [, line, more] = renderText({
      view: makeViewWithEvents({ kind: 'load', short, shorter: [medium, `${short}: 70 writes/s`], text }),
      columns,
    });
    expect(line?.replace(/ +/g, ' ')).toBe(`14:01 ${expected} 50s`);
    expect(more).toBeUndefined();
  });

  test.each<[Partial<TimelineEntry>, string]>([
    [{ kind: 'maintenance' }, 'v'],
    [{ kind: 'maintenance', endedAt: viewTimeMs }, 'o'],
    [{ kind: 'maintenance', severity: 'critical' }, 'X'],
    [{ kind: 'maintenance', severity: 'critical', endedAt: viewTimeMs }, 'X'],
    [{ kind: 'load' }, ' '],
    [{ kind: 'mark' }, 'm'],
  ])('of %j has the marker "%s"', (happening, sign) => {
    expect(renderText({ view: makeViewWithEvents(happening) })[1]?.[9]).toBe(sign);
  });
});

describe('a filter', () => {
  test.each([
    ['econn|DRAIN', 2, 'start drain'],
    ['(', 2, 'restart, 3.6.3'],
    ['commit', 1, 'backend commit'],
  ])('%s is a pattern, or literal text if invalid', (filter, count, first) => {
    const [title, line, ...others] = renderWithState({ filter });
    expect(title).toContain(`${count} with ${filter}`);
    expect(line).toContain(first);
    expect(others.filter(Boolean)).toHaveLength(count - 1);
  });

  test('reports when nothing matches', () => {
    expect(renderWithState({ filter: 'zzz' })[1]).toBe('nothing matches the filter');
    expect(renderText({ view: makePaneView([makePaneMember('a', 'cp-1')]) })[1]).toBe('no events yet');
  });
});

describe('scrolling', () => {
  test('stops at the last line and reports its scroll limit', () => {
    const reached: unknown[] = [];
    const onScrolled: PaneContext['onScrolled'] = (pane, first) => reached.push(`${pane} ${first}`);
    const first = (events: number) => renderWithState({ scroll: { events } }, { rows: 4, onScrolled })[1];
    expect(first(1)).toContain('WAL fsync');
    expect(first(99)).toContain('unreachable');
    expect(first(-3)).toContain('backend commit');
    expect(reached).toEqual(['events 1', 'events 4', 'events 0']);
  });
});

test('a pane of two lines has no title', () => {
  const props = { rows: 2 };
  expect(renderText(props)[0]).toContain('backend commit');
  expect(checkPaneSize(drawLines(props), makePaneContext({ view: makeSlowDiskView(), rows: 2, columns: 100 }))).toEqual(
    [],
  );
});

test('an event that does not fit wraps while there are spare rows', () => {
  const text = '3 members: quota almost exhausted';
  const view = makeViewWithEvents({ text, short: text, kind: 'note' });
  expect(renderText({ view, columns: 40 }).slice(1)).toEqual(['14:01   3 members: quota almost', '        exhausted']);
  expect(renderText({ view, columns: 40, rows: 1 })).toEqual(['14:01   3 members: quota almost exhaust~']);
});
