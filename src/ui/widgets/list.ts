import { clamp } from '../../util/math.ts';
import type { Line, Span } from '../pane.ts';
import type { ListState } from '../state.ts';
import { row, span } from './row.ts';

export type ListRow = {
  /** Identifies the row from one frame to the next. */
  readonly key: string;
  /** The key of the expanded row that this one belongs to. */
  readonly parentKey?: string | undefined;
};

/** The rows of a list, and the selected one. */
export type ListCursor<Row> = {
  readonly rows: readonly Row[];
  readonly index: number;
  readonly selected: Row | undefined;
};

/** The cursor falls back to the first row if the selected one is gone. */
export function locateCursor<Row extends ListRow>(rows: readonly Row[], { selectedKey }: ListState): ListCursor<Row> {
  const index = Math.max(
    0,
    rows.findIndex(({ key }) => key === selectedKey),
  );
  return { rows, index, selected: rows[index] };
}

export type ListBody<Row> = {
  readonly columns: number;
  readonly height: number;
  /** Returns the spans of each line of a row. */
  readonly drawRow: (row: Row) => readonly (readonly Span[])[];
  readonly emptyText: string;
  /** Replaces the last line if more lines follow. */
  readonly overflowText?: string;
};

/** Draws at most `height` lines, with the selected row highlighted and as near to the middle as possible. */
export function drawListRows<Row>({ rows, index }: ListCursor<Row>, body: ListBody<Row>): Line[] {
  const { columns, drawRow, emptyText, overflowText } = body;
  const height = Math.max(1, body.height);
  if (rows.length === 0) return [row(columns, [span(emptyText, 'dim')])];
  // Only the rows that can be visible are drawn.
  const draw = (from: number, to: number) => rows.slice(Math.max(0, from), to).flatMap((item) => drawRow(item));
  const above = draw(index - height, index);
  const selected = draw(index, index + 1).map((spans) => spans.map(({ text }) => span(text, 'selected')));
  const lines = [...above, ...selected, ...draw(index + 1, index + height + 1)];
  const first = clamp(above.length - Math.floor(height / 2), 0, lines.length - height);
  const shown = lines.slice(first, first + height);
  if (overflowText !== undefined && first + height < lines.length && height > 2)
    shown[height - 1] = [span(overflowText, 'dim')];
  return shown.map((spans) => row(columns, spans));
}
