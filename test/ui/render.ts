import { stripVTControlCharacters } from 'node:util';
import { renderToString } from 'ink';
import { createElement, type ReactElement } from 'react';
import { makeFakeHost } from '../../lab/samples/screen-host.ts';
import type { ClusterView } from '../../src/model/view/view.ts';
import { Dashboard, renderScreenText } from '../../src/ui/dashboard.tsx';
import { buildFrame, type Frame } from '../../src/ui/frame.ts';
import type { Host } from '../../src/ui/host.ts';
import type { Display, Tone } from '../../src/ui/pane.ts';
import { initialState, type UiState } from '../../src/ui/state.ts';
import { paintLine } from '../../src/ui/theme.ts';
import { span } from '../../src/ui/widgets/row.ts';
import { makeFakeMonitor } from './fake-monitor.ts';

export const plainDisplay: Display = { glyphs: 'ascii', colors: 'none' };
export const colorDisplay: Display = { glyphs: 'block', colors: '256' };

type FrameOptions = {
  readonly columns?: number;
  readonly rows?: number;
  readonly look?: Display;
  readonly state?: Partial<UiState>;
  readonly host?: Partial<Host>;
  /** Earlier views, oldest first. */
  readonly before?: readonly ClusterView[];
};

/** Builds the frame of a view. The default is 80x24 in ASCII. */
export function makeFrame(view: ClusterView | undefined, options: FrameOptions = {}): Frame {
  const { columns = 80, rows = 24, look = plainDisplay, state, host, before = [] } = options;
  const monitor = makeFakeMonitor(view === undefined ? [] : [...before, view]);
  return buildFrame(makeFakeHost(monitor, host).host, { ...initialState, ...state }, look, columns, rows);
}

/** Returns the screen as plain text, without trailing spaces. */
export const renderPlainScreen = (view: ClusterView | undefined, options: FrameOptions = {}): string =>
  renderScreenText(makeFrame(view, options));

/** Returns the screen with its escape sequences. */
export const renderAnsiScreen = (frame: Frame): string =>
  renderToString(createElement(Dashboard, { frame }), { columns: frame.columns });

/** Returns the lines that Ink draws for one pane. */
export const renderPaneLines = (pane: ReactElement, columns: number): string[] =>
  stripVTControlCharacters(renderToString(pane, { columns }))
    .split('\n')
    .map((line) => line.trimEnd());

/** Whether text that was painted with `colorDisplay` has the color of this tone. */
export function hasTone(text: string, tone: Tone): boolean {
  const color = paintLine([span('x', tone)], { ...colorDisplay, showsRed: true })
    .match(/[34]8;5;\d+m/g)
    ?.at(-1);
  if (color === undefined) throw new Error(`${tone} has no color`);
  return text.includes(color);
}
