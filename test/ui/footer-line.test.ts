import { expect, test } from 'vitest';
import { footerLine } from '../../src/ui/footer-line.ts';
import { frameOf } from '../../src/ui/frame.ts';
import { initialState, type Overlay, type UiState } from '../../src/ui/state.ts';
import { clusterView, memberView } from '../model/views.ts';
import { hostOf } from './host.ts';
import { monitorOf } from './shown-monitor.ts';

const overlays: readonly Overlay[] = [
  { kind: 'help' },
  { kind: 'detail' },
  { kind: 'advice' },
  { kind: 'log' },
  { kind: 'columns', cursor: 0 },
  { kind: 'diagnostics', cursor: 0 },
];

const footerOf = (state: Partial<UiState>) => {
  const { host } = hostOf(monitorOf([clusterView([memberView('cp-1')])]));
  return footerLine(frameOf(host, { ...initialState, ...state }, { glyphs: 'ascii', colors: 'none' }, 200, 24));
};

test.each(overlays)('over $kind the last line tells of each key one thing', (overlay) => {
  const keys = footerOf({ overlay })
    .filter(({ tone }) => tone === 'key')
    .map(({ text }) => text.trim());
  expect(keys).toContain('Esc');
  expect(new Set(keys).size).toBe(keys.length);
});

test.each<[string, Partial<UiState>, string]>([
  ['a pane alone on the screen', { zoomed: true, filter: 'cp', paused: 0 }, 'Esc back'],
  ['a filter', { filter: 'cp', paused: 0 }, 'Esc clear filter'],
  ['a filter while it is live', { filter: 'cp' }, 'Esc clear filter'],
  ['the past', { paused: 0 }, 'Esc back to live'],
])('the last line tells what Esc does next: it undoes %s', (_, state, expected) => {
  const text = footerOf(state).map(({ text }) => text);
  expect(text.join('')).toMatch(new RegExp(`^\\? help   ${expected}(   |$)`));
});
