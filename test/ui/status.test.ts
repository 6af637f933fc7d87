import { expect, test } from 'vitest';
import { makeFakeHost } from '../../lab/samples/screen-host.ts';
import { renderScreenText } from '../../src/ui/dashboard.tsx';
import { buildFrame } from '../../src/ui/frame.ts';
import type { Host } from '../../src/ui/host.ts';
import { initialState, type UiState } from '../../src/ui/state.ts';
import { plainDisplay } from './render.ts';
import { replayUntil } from './replay/replay.ts';

const monitor = await replayUntil('slow-disk', 60);

function renderStatus(columns: number, rows: number, state: Partial<UiState> = {}, given: Partial<Host> = {}): string {
  const { host } = makeFakeHost(monitor, { now: () => monitor.latest?.at ?? 0, ...given });
  return renderScreenText(buildFrame(host, { ...initialState, ...state }, plainDisplay, columns, rows)).trimEnd();
}

test.each([
  [80, /^ DEGRADED {2}cp-2 has a slow disk\. +\w{8} {2}live {2}[\d:]{8}$/],
  [40, /^ DEGRADED {2}cp-2 has a slow disk\.$/],
  [28, /^ DEGRADED {2}cp-2: slow disk$/],
  [20, /^ DEGRADED {2}3\/3 up$/],
  [12, /^ DEGRADED$/],
])('one line of %i columns is a complete status', (columns, expected) =>
  expect(renderStatus(columns, 1)).toMatch(expected),
);

test('spare rows add only whole sentences', () => {
  const below = (rows: number) => renderStatus(50, rows).split('\n').slice(1).join(' ');
  expect(below(2)).toBe('Reads and writes work.');
  expect(below(5)).toBe('Reads and writes work. If another member fails, every write waits for this disk.');
});

test('past and replayed data never appear live', () => {
  expect(renderStatus(39, 5, { paused: 30 })).toMatch(/^ \d+s AGO {2}[A-Z]+ /);
  expect(renderStatus(20, 1, {}, { mode: 'replay' })).toMatch(/\breplay$/);
});

test('overlays still open at 40x6 and larger', () => {
  expect(renderStatus(40, 6)).toMatch(/\n\? help {3}q quit/);
  expect(renderStatus(40, 6, { overlay: { kind: 'log' } })).toMatch(/^ DEGRADED .*\nEvent log/);
});
