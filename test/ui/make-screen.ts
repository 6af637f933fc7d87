import { makeFakeHost } from '../../lab/samples/screen-host.ts';
import { makeClusterView, viewTimeMs } from '../../lab/samples/views.ts';
import type { Host } from '../../src/ui/host.ts';
import { createScreen } from '../../src/ui/screen.ts';
import { initialState, type UiState } from '../../src/ui/state.ts';
import { makeFakeMonitor } from './fake-monitor.ts';
import { scenarios } from './scenarios.ts';

export const slowDiskView = scenarios['slow-disk'] ?? makeClusterView([]);
export const pastViews = Array.from({ length: 30 }, (_, index) => ({
  ...slowDiskView,
  at: viewTimeMs - (29 - index) * 2000,
}));

/** Creates a screen for these views, and records its calls to the host and to the terminal tools. */
export function makeScreen({
  columns = 120,
  rows = 40,
  views = pastViews,
  state,
  ...overrides
}: Partial<Host> & Partial<ScreenOptions> = {}) {
  const toolCalls: string[] = [];
  const fakeHost = makeFakeHost(makeFakeMonitor(views), overrides);
  const screen = createScreen(fakeHost.host, {
    display: { glyphs: 'ascii', colors: 'none' },
    state: { ...initialState, ...state },
    columns,
    rows,
    tools: {
      quit: () => toolCalls.push('quit'),
      repaint: () => toolCalls.push('repaint'),
      suspend: () => toolCalls.push('suspend'),
      renderText: () => 'line 1\nline 2',
    },
  });
  const press = (...keys: string[]) => {
    for (const key of keys) screen.press(key);
    return screen.frame().state;
  };
  return { ...fakeHost, screen, press, tools: toolCalls };
}

type ScreenOptions = {
  readonly columns: number;
  readonly rows: number;
  readonly views: typeof pastViews;
  readonly state: Partial<UiState>;
};
