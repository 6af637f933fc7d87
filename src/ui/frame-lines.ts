import { blankView } from '../model/view/blank-view.ts';
import type { ClusterView } from '../model/view/view.ts';
import { errorMessage } from '../text/errors.ts';
import { footerLine } from './footer-line.ts';
import { type Frame, paneProps } from './frame.ts';
import { headerLines } from './header/header.ts';
import { startLines } from './header/start.ts';
import { gutter, type Slot, type Stack } from './layout/stacks.ts';
import { memberTable } from './members/rows.ts';
import { overlays } from './overlays/overlays.ts';
import type { Line, PaneProps } from './pane.ts';
import { panes } from './panes/panes.ts';
import type { PaneId } from './state.ts';
import { statusLines } from './status-lines.ts';
import { block, foreign, row, span, textOf } from './widgets/row.ts';
import { type Table, tableLines } from './widgets/table.ts';

/** The whole screen: the member table, and the lines above and below it. */
export type FrameLines = {
  readonly above: readonly Line[];
  readonly table?: Table | undefined;
  readonly below: readonly Line[];
};

export function frameLines(frame: Frame): FrameLines {
  const { view, layout, columns, rows } = frame;
  if (layout.mode === 'line') return { above: block(statusLines(frame), rows, columns), below: [] };
  const footer = footerLine(frame);
  const blank: readonly Line[] = layout.gap === 1 ? [row(columns, [])] : [];
  const whole = (shown: ClusterView) =>
    layout.whole === undefined ? [] : [...blank, ...wholeLines(frame, shown, layout.whole.rows)];
  if (!view || view.members.length === 0) {
    const under = whole(view ?? blankView);
    const above = startLines(frame, rows - 1 - under.length);
    return { above: [...above, ...under], below: [footer] };
  }
  const draw = (name: string, height: number, lines: (props: PaneProps) => readonly Line[]) =>
    guarded(name, lines, paneProps(frame, view, columns, height));
  const header = draw('header', layout.header, () => headerLines(frame, view, layout.header));
  const advice =
    layout.advice > 0 ? [...marked(frame, 'advice', draw('advice', layout.advice, paneOf('advice'))), ...blank] : [];
  const { table, below: rest } = tableIn(paneProps(frame, view, columns, layout.table));
  const under = layout.stacks.length > 0 ? sideBySide(frame, view, layout.stacks, layout.under) : [];
  const above = [...header, ...whole(view), ...(layout.whole ? [] : blank), ...advice];
  const between = layout.table > 0 && under.length > 0 ? blank : [];
  const below = [...between, ...under];
  const missing = rows - 1 - above.length - layout.table - below.length;
  return { above, table, below: [...rest, ...below, ...block([], missing, columns), footer] };
}

/** All lines in order. */
function allLines(frame: Frame): readonly Line[] {
  const { above, table, below } = frameLines(frame);
  return [...above, ...(table ? tableLines(table, frame.columns) : []), ...below];
}

/** What the screen says, for files and the clipboard. */
export const plainText = (frame: Frame): string =>
  allLines(frame)
    .map((line) => textOf(line).trimEnd())
    .join('\n');

/** The member table, and the lines that fill its room. */
function tableIn(props: PaneProps): Omit<FrameLines, 'above'> {
  if (props.rows <= 0) return { below: [] };
  try {
    const table = memberTable(props);
    return { table, below: block([], props.rows - 1 - table.rows.length, props.columns) };
  } catch (error) {
    return { below: failedLines('members', error, props) };
  }
}

function wholeLines(frame: Frame, view: ClusterView, rows: number): readonly Line[] {
  const { layout, state, columns } = frame;
  const { overlay } = state;
  const pane = layout.mode === 'screen' ? layout.whole?.pane : undefined;
  const props = paneProps(frame, view, columns, rows);
  if (pane) return guarded(pane, paneOf(pane), props);
  if (overlay.kind === 'none' || overlay.kind === 'prompt') return [];
  const draw = overlays[overlay.kind];
  return guarded(overlay.kind, (given) => draw({ ...given, host: frame.host }), props);
}

function sideBySide(frame: Frame, view: ClusterView, stacks: readonly Stack[], rows: number): Line[] {
  const drawn = stacks.map((stack) => stackLines(frame, view, stack, rows));
  if (drawn.length === 1) return [...(drawn[0] ?? [])];
  return Array.from({ length: rows }, (_, index) =>
    row(
      frame.columns,
      drawn.flatMap((lines, at) => [...(at === 0 ? [] : [span(' '.repeat(gutter))]), ...(lines[index] ?? [])]),
    ),
  );
}

function stackLines(frame: Frame, view: ClusterView, { slots, columns }: Stack, rows: number): readonly Line[] {
  const lines = slots.flatMap(({ pane, rows: height }: Slot, index) => [
    ...(index === 0 ? [] : [row(columns, [])]),
    ...marked(frame, pane, guarded(pane, paneOf(pane), paneProps(frame, view, columns, height))),
  ]);
  return block(lines, rows, columns);
}

/** The pane that keys go to begins with a bright word; the member table, where they go at first, has its cursor instead. */
function marked({ state }: Frame, pane: PaneId, lines: readonly Line[]): readonly Line[] {
  if (state.focus !== pane) return lines;
  const [[word = span(''), ...spans] = [], ...others] = lines;
  if (word.tone === 'selected') return lines;
  return [[span(word.text, 'key'), ...spans], ...others];
}

const paneOf = (id: string) => panes.find((pane) => pane.id === id)?.lines ?? (() => []);

/** Exactly the lines that there is room for. One that fails says so in its own room; the others go on. */
function guarded(name: string, lines: (props: PaneProps) => readonly Line[], props: PaneProps): readonly Line[] {
  try {
    return block(lines(props), props.rows, props.columns);
  } catch (error) {
    return failedLines(name, error, props);
  }
}

function failedLines(name: string, error: unknown, { rows, columns, look }: PaneProps): readonly Line[] {
  const reason = foreign(errorMessage(error), look);
  return block([row(columns, [span(`${name} cannot be shown: ${reason}`, 'critical')])], rows, columns);
}
