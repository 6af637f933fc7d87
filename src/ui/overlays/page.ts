import { measureWidth } from '../../text/width.ts';
import { clamp } from '../../util/math.ts';
import type { KeyContext } from '../keys/key.ts';
import type { Line, PaneContext } from '../pane.ts';
import type { CursorStep } from '../reduce/action.ts';
import { closeOverlay, type UiState } from '../state.ts';
import { block, cell, drawText, row, span } from '../widgets/row.ts';

/** Longer than any scrollable content. The renderer clamps the position to the real length. */
export const maxScrollLines = 5000;

export function scrollOverlay(state: UiState, step: CursorStep): UiState {
  return { ...state, overlayScroll: step(state.overlayScroll ?? 0, maxScrollLines) };
}

/** The `back` of an overlay that returns to the panes. */
export const backToPanes = ({ state }: KeyContext): UiState => closeOverlay(state);

/** Draws a title and the lines from `first` on. If they overflow, the last row counts the remaining lines. */
export function drawPage(title: string, lines: readonly Line[], first: number, props: PaneContext): Line[] {
  const { columns, rows } = props;
  const bodyRows = Math.max(0, rows - 1);
  const from = clamp(Number.isFinite(first) ? Math.floor(first) : 0, 0, lines.length - bodyRows);
  props.onScrolled?.('overlay', from);
  const below = lines.length - from - bodyRows;
  const shown = lines.slice(from, from + bodyRows);
  if (below > 0 && bodyRows > 1) shown[bodyRows - 1] = row(columns, [span(`${below + 1} more lines below`, 'dim')]);
  return block([row(columns, [span(title, 'bold')]), ...shown], rows, columns);
}

export const drawMenuItem = (text: string, isAtCursor: boolean, columns: number): Line =>
  row(columns, [span(`${isAtCursor ? '>' : ' '} ${text}`, isAtCursor ? 'selected' : 'plain')]);

/** Like `drawPage`, but scrolls to keep the cursor visible. */
export function drawPageAtCursor(title: string, lines: readonly Line[], cursor: number, props: PaneContext): Line[] {
  const bodyRows = Math.max(1, props.rows - 2);
  return drawPage(title, lines, Math.max(0, cursor - bodyRows + 1), props);
}

/** The value must be sanitized. An empty one is shown as `-`. */
export type PageField = readonly [name: string, value: string];

export function drawFields(fields: readonly PageField[], columns: number): Line[] {
  const labelWidth = Math.min(Math.max(21, ...fields.map(([name]) => measureWidth(name))), Math.floor(columns * 0.4));
  return fields.flatMap(([name, value]) =>
    drawText(value || '-', columns, 'plain', [span('  '), cell(name, labelWidth, 'dim'), span('  ')]),
  );
}
