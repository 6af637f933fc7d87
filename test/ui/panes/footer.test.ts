import { expect, test } from 'vitest';
import { makeFakeHost } from '../../../lab/samples/screen-host.ts';
import { makeClusterView, makeMemberView } from '../../../lab/samples/views.ts';
import { buildFrame } from '../../../src/ui/frame.ts';
import { drawFooter, selectFooter } from '../../../src/ui/panes/footer.tsx';
import { initialState, type OverlayState, type UiState } from '../../../src/ui/state.ts';
import { makeFakeMonitor } from '../fake-monitor.ts';

const overlays: readonly OverlayState[] = [
  { kind: 'help' },
  { kind: 'detail' },
  { kind: 'advice' },
  { kind: 'log' },
  { kind: 'columns', cursor: 0 },
  { kind: 'diagnostics', cursor: 0 },
];

const renderFooter = (state: Partial<UiState>, columns = 200) => {
  const { host } = makeFakeHost(makeFakeMonitor([makeClusterView([makeMemberView('cp-1')])]));
  return drawFooter(
    selectFooter(buildFrame(host, { ...initialState, ...state }, { glyphs: 'ascii', colors: 'none' }, columns, 24)),
  ).flat();
};

test.each(overlays)('the footer has no conflicting keys in the $kind overlay', (overlay) => {
  const keys = renderFooter({ overlay })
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
  ['hidden panes', { hidden: ['events'], hiddenByConfig: [] }, 'Esc unhide panes'],
])('the footer shows what Esc does next: it undoes %s', (_, state, expected) => {
  const text = renderFooter(state).map(({ text }) => text);
  expect(text.join('')).toMatch(new RegExp(`^\\? help   q quit   ${expected}(   |$)`));
});

test.each([60, 80, 100])('shows the help, quit and diagnostics keys at %i columns', (columns) => {
  const text = renderFooter({}, columns).map(({ text }) => text);
  expect(text.join('')).toMatch(/^\? help {3}q quit {3}D diagnose {3}Enter details/);
});

test.each([
  [100, '? help   q quit   D diagnose   Enter details   l events   E log   Space pause'],
  [200, '? help   q quit   D diagnose   Enter details   l events   E log   W writers   Space pause   [ ] rewind'],
])('shows only the most used keys at %i columns', (columns, expected) => {
  const text = renderFooter({}, columns).map(({ text }) => text);
  expect(text.join('').trimEnd()).toBe(expected);
});

test.each([10, 61, 62, 200])('a message of %i characters leaves the keys visible', (length) => {
  const text = renderFooter({ message: { text: 'm'.repeat(length), tone: 'ok' } }, 80).map(({ text }) => text);
  expect(text.join('')).toContain('m'.repeat(Math.min(length, 79)));
  expect(text.join('')).toContain('? help   q quit');
});
