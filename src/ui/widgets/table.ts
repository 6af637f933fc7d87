import type { Line } from '../pane.ts';
import { row, span, widthOf } from './row.ts';

/** What a table says, before it is laid out. A column is as wide as its head or its widest cell. */
export type Table = { readonly columns: readonly TableColumn[]; readonly rows: readonly TableRow[] };

export type TableColumn = {
  readonly key: string;
  /** With blanks up to the width that the column is to keep, whatever its cells say. */
  readonly head: Line;
  readonly align: 'left' | 'right';
  /** Blanks before it. */
  readonly gap: number;
};

export type TableRow = {
  /** By the keys of the columns; one that is missing is blank. */
  readonly cells: Readonly<Record<string, Line>>;
  /** Words across columns: they follow the column with the number `after`, in place of so many others and as wide as these. */
  readonly sentence?: { readonly after: number; readonly covers: number; readonly line: Line } | undefined;
};

/** What a row has in the place of a column: its cell as it was laid out, with the sentence that follows it; nothing under a sentence. */
export function inPlace({ sentence }: TableRow, column: number, cell: Line): Line {
  if (sentence === undefined || column < sentence.after || column > sentence.after + sentence.covers) return cell;
  return column === sentence.after ? [...cell, ...sentence.line] : [];
}

/** The table as lines of so many cells, for files and the clipboard. On the screen ink-table lays it out. */
export function tableLines({ columns, rows }: Table, wide: number): Line[] {
  const heads: TableRow = { cells: Object.fromEntries(columns.map(({ key, head }) => [key, head])) };
  const all = [heads, ...rows];
  const widths = columns.map(({ key }) => Math.max(...all.map(({ cells }) => widthOf(cells[key] ?? []))));
  const blanks = (count: number) => span(' '.repeat(count));
  return all.map((one) =>
    row(
      wide,
      columns.flatMap(({ key, align, gap }, at) => {
        const cell = one.cells[key] ?? [];
        const rest = blanks((widths[at] ?? 0) - widthOf(cell));
        return inPlace(one, at, align === 'left' ? [blanks(gap), ...cell, rest] : [blanks(gap), rest, ...cell]);
      }),
    ),
  );
}
