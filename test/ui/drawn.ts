import type { ClusterView } from '../../src/model/view/view.ts';
import { type Frame, frameOf } from '../../src/ui/frame.ts';
import { frameLines, plainText } from '../../src/ui/frame-lines.ts';
import type { Host } from '../../src/ui/host.ts';
import type { Line, Look } from '../../src/ui/pane.ts';
import { initialState, type UiState } from '../../src/ui/state.ts';
import { tableLines } from '../../src/ui/widgets/table.ts';
import { hostOf } from './host.ts';
import { monitorOf } from './shown-monitor.ts';

export const plainLook: Look = { glyphs: 'ascii', colors: 'none' };

type Given = {
  readonly columns?: number;
  readonly rows?: number;
  readonly look?: Look;
  readonly state?: Partial<UiState>;
  readonly host?: Partial<Host>;
  /** What was seen before. */
  readonly before?: readonly ClusterView[];
};

/** The frame of a view; at 80x24 in ASCII unless told otherwise. */
export function frameAt(view: ClusterView | undefined, given: Given = {}): Frame {
  const { columns = 80, rows = 24, look = plainLook, state, host, before = [] } = given;
  const monitor = monitorOf(view === undefined ? [] : [...before, view]);
  return frameOf(hostOf(monitor, host).host, { ...initialState, ...state }, look, columns, rows);
}

/** All lines of a frame, from the top. */
export function linesOf(frame: Frame): readonly Line[] {
  const { above, table, below } = frameLines(frame);
  return [...above, ...(table ? tableLines(table, frame.columns) : []), ...below];
}

/** What a person reads: the lines without the blanks at their ends. */
export const seen = (view: ClusterView | undefined, given: Given = {}): string => plainText(frameAt(view, given));
