import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { optionalColumns } from '../../../src/ui/members/columns.ts';
import { drawPage, drawPageAtCursor } from '../../../src/ui/overlays/page.ts';
import { overlays } from '../../../src/ui/registry.ts';
import type { OverlayState } from '../../../src/ui/state.ts';
import { row, span } from '../../../src/ui/widgets/row.ts';
import {
  checkPaneSize,
  defaultUiState,
  listTones,
  makeEvent,
  makePaneMember,
  makePaneView,
  toLineTexts,
} from '../panes/fixtures.ts';
import { drawOverlay, makeOverlayProps } from './fixtures.ts';

/** One state for each overlay that a user can open with a key or two. */
const shown: readonly OverlayState[] = [
  ...(['help', 'detail', 'advice', 'log', 'metrics', 'view'] as const).map((kind) => ({ kind })),
  { kind: 'help', isSecondPage: true },
  { kind: 'columns', cursor: 3 },
  { kind: 'diagnostics', cursor: 1 },
  { kind: 'actions', cursor: 1 },
  { kind: 'serverLog', request: {} },
  { kind: 'actionRun' },
  { kind: 'writer', resource: 'configmaps', writer: 'label-sync' },
  { kind: 'diagnostic', id: 'hashkv', events: [{ kind: 'progress', done: 1, total: 3, text: 'cp-1' }], running: true },
];

test('every overlay is covered', () => {
  expect([...new Set(shown.map(({ kind }) => kind))].toSorted()).toEqual(Object.keys(overlays).toSorted());
});

describe.each(shown)('the overlay $kind', (overlay) => {
  test('fills its area exactly for any input', () =>
    fc.assert(
      fc.property(
        fc.integer({ min: 20, max: 220 }),
        fc.integer({ min: 2, max: 60 }),
        fc.string({ unit: 'binary', maxLength: 40 }),
        fc.oneof(fc.integer({ min: -3, max: 500 }), fc.double()),
        (columns, rows, text, scroll) => {
          const odd = makePaneMember(text, text, { problem: text, version: text });
          const hostile = { ...odd, sample: { ...odd.sample, peerUrls: [text, text], clientUrls: [], endpoint: text } };
          const hostileView = makePaneView([hostile], { events: [makeEvent('CRIT', scroll, text, text)] });
          const state = { ...defaultUiState, overlayScroll: scroll, filter: text.slice(0, 3) };
          const lines = drawOverlay(overlay, { view: hostileView, columns, rows, state, now: scroll });
          expect(checkPaneSize(lines, makeOverlayProps({ columns, rows }))).toEqual([]);
          expect(toLineTexts(lines).join('')).not.toMatch(/\p{C}/u);
        },
      ),
      { numRuns: 60 },
    ));

  test('renders without members', () => {
    expect(checkPaneSize(drawOverlay(overlay, { view: makePaneView([]) }), makeOverlayProps())).toEqual([]);
  });
});

test('the column list shows which are on, off and automatic', () => {
  const columns = { [optionalColumns[0]?.key ?? '']: true, [optionalColumns[1]?.key ?? '']: false };
  const lines = drawOverlay({ kind: 'columns', cursor: 2 }, { state: { ...defaultUiState, columns } });
  expect(toLineTexts(lines).map((line) => line.slice(0, 5))).toEqual(
    expect.arrayContaining(['  [x]', '  [ ]', '> [~]']),
  );
  expect(listTones(lines[3])).toEqual([expect.stringMatching(/^selected:> \[~\]/)]);
});

test("the diagnostics list shows each one's effect on etcd and the selected one's cost", () => {
  const [, health, hashkv, help, defrag] = toLineTexts(drawOverlay({ kind: 'diagnostics', cursor: 1 }));
  expect(health).toMatch(/^ {2}h {2}health +read /);
  expect(hashkv).toMatch(/^> v +hashkv +read +compare content/);
  expect(help).toContain('Asks each member to hash its content');
  expect(defrag).toMatch(/^ {5}defrag +write /);
});

describe('the event log', () => {
  const log = (filter: string) =>
    toLineTexts(drawOverlay({ kind: 'log' }, { state: { ...defaultUiState, filter, ongoingOnly: true } }));

  test('includes resolved entries even if the main screen hides them', () => {
    expect(log('').join('\n')).toMatch(/Event log {3}5 events(.|\n)*WAL fsync(.|\n)*start drain(.|\n)*unreachable/);
  });

  test('says what the timeline has dropped', () => {
    const { view } = makeOverlayProps({});
    const entry = view.timeline?.[0] ?? expect.fail('there is an entry');
    const timeline = Array.from({ length: 500 }, (_, id) => ({ ...entry, id: String(id), omittedEvents: 7 }));
    const lines = toLineTexts(
      drawOverlay(
        { kind: 'log' },
        { view: { ...view, timeline }, state: { ...defaultUiState, list: { expanded: ['0'], filter: '' } } },
      ),
    );
    expect(lines.join('\n')).toMatch(/last 500 events.*7 events are omitted from the middle/s);
  });

  test("shows the filter's match count, or that nothing matches", () => {
    const [title, first, second] = log('drain');
    expect(title).toContain('5 events   1 with drain');
    expect(first).toContain('start drain');
    expect(second?.trim()).toBe('');
    expect(log('zzz')[1]).toContain('nothing matches the filter');
  });
});

describe('a page', () => {
  const lines = Array.from({ length: 10 }, (_, index) => row(20, [span(`line ${index}`)]));
  const reached: number[] = [];
  const props = makeOverlayProps({ columns: 20, rows: 5, onScrolled: (_, first) => reached.push(first) });
  const toTrimmedLines = (drawn: ReturnType<typeof drawPage>) => toLineTexts(drawn).map((line) => line.trim());

  test('shows how many lines are below', () => {
    expect(toTrimmedLines(drawPage('T', lines, 0, props))).toEqual([
      'T',
      'line 0',
      'line 1',
      'line 2',
      '7 more lines below',
    ]);
  });

  test('stops at the end and reports its scroll limit', () => {
    expect(toTrimmedLines(drawPage('T', lines, 99, props))).toEqual(['T', 'line 6', 'line 7', 'line 8', 'line 9']);
    expect(reached.at(-1)).toBe(6);
  });

  test('keeps the cursor row visible', () => {
    for (const [index] of lines.entries())
      expect(toTrimmedLines(drawPageAtCursor('T', lines, index, props))).toContain(`line ${index}`);
  });
});
