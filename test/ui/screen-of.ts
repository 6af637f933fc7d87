import type { Host } from '../../src/ui/host.ts';
import { createScreen } from '../../src/ui/screen.ts';
import { initialState, type UiState } from '../../src/ui/state.ts';
import { at, clusterView } from '../model/views.ts';
import { hostOf } from './host.ts';
import { scenarios } from './scenarios.ts';
import { monitorOf } from './shown-monitor.ts';

export const healthy = scenarios['slow-disk'] ?? clusterView([]);
export const past = Array.from({ length: 30 }, (_, index) => ({ ...healthy, at: at - (29 - index) * 2000 }));

/** A screen around these views, and what it asks of its host and of its tools when keys are pressed. */
export function screenOf({
  columns = 120,
  rows = 40,
  views = past,
  state,
  ...given
}: Partial<Host> & Partial<Size> = {}) {
  const asked: string[] = [];
  const recorded = hostOf(monitorOf(views), given);
  const screen = createScreen(recorded.host, {
    display: { glyphs: 'ascii', colors: 'none' },
    state: { ...initialState, ...state },
    columns,
    rows,
    tools: {
      quit: () => asked.push('quit'),
      repaint: () => asked.push('repaint'),
      suspend: () => asked.push('suspend'),
      renderText: () => 'line 1\nline 2',
    },
  });
  const press = (...keys: string[]) => {
    for (const key of keys) screen.press(key);
    return screen.frame().state;
  };
  return { ...recorded, screen, press, tools: asked };
}

type Size = {
  readonly columns: number;
  readonly rows: number;
  readonly views: typeof past;
  readonly state: Partial<UiState>;
};
