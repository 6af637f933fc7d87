import { expect, test } from 'vitest';
import type { PaneId } from '../../src/ui/state.ts';
import { frameAt, linesOf } from './drawn.ts';
import { scenarios } from './scenarios.ts';

/** The lines that begin, here or in the pane on the right, with a bright word; the last one tells the keys. */
const bright = (focus: PaneId) =>
  linesOf(frameAt(scenarios['slow-disk'], { columns: 120, rows: 40, state: { focus } }))
    .slice(0, -1)
    .flatMap((line) => line.filter(({ tone }) => tone === 'key').map(({ text }) => text.trim()));

test.each<[PaneId, string]>([
  ['advice', 'why'],
  ['chart', 'fsync p99'],
  ['chart-2', 'reads'],
  ['events', 'events'],
  ['leaders', 'leaders, last 1h   no change'],
])('the pane that keys go to begins with a bright word: %s', (focus, word) => {
  expect(bright(focus)).toEqual([word]);
});

test('the member table, where keys go at first, marks none', () => {
  expect(bright('members')).toEqual([]);
});
