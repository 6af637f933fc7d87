import { renderToString } from 'ink';
import { makeFakeHost } from '../../lab/samples/screen-host.ts';
import type { Monitor } from '../../src/model/monitor.ts';
import type { ServerLogPage } from '../../src/model/view/server-log.ts';
import { Dashboard } from '../../src/ui/dashboard.tsx';
import { buildFrame } from '../../src/ui/frame.ts';
import { initialState, type UiState } from '../../src/ui/state.ts';
import type { Appearance } from './canvas.ts';
import type { Size } from './top.ts';

/** Returns what a live `etcdoc top` shows for the monitor's newest sample, with escape sequences for the colors. */
export function paintScreen(
  monitor: Monitor,
  { columns, rows }: Size,
  background: Appearance['theme'],
  log?: ServerLogPage,
): string {
  const { at = 0, intervalSeconds = 0 } = monitor.latest ?? {};
  const { host } = makeFakeHost(monitor, { now: () => at, intervalSeconds, endpoints: [] });
  const state: UiState = log ? { ...initialState, overlay: { kind: 'serverLog', request: {} } } : initialState;
  const frame = buildFrame(
    log ? { ...host, serverLog: () => log } : host,
    state,
    { glyphs: 'block', colors: '256', background },
    columns,
    rows,
  );
  return renderToString(<Dashboard frame={frame} />, { columns });
}
