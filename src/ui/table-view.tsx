import InkTable, { type CellProps } from 'ink-table';
import { createContext, type ReactElement, use } from 'react';
import { width } from '../text/width.ts';
import type { Line, Look } from './pane.ts';
import { paintLine } from './theme.ts';
import { span, textOf } from './widgets/row.ts';
import { inPlace, type Table } from './widgets/table.ts';

type TableViewProps = { readonly table: Table; readonly look: Look };

/** ink-table hands its cells their text alone: the tones are here. */
const Shown = createContext<TableViewProps>({
  table: { columns: [], rows: [] },
  look: { glyphs: 'ascii', colors: 'none' },
});

/** A table without borders: ink-table measures, pads and aligns its columns, and its cells paint them. */
export function TableView(props: TableViewProps): ReactElement {
  const { columns, rows } = props.table;
  return (
    <Shown value={props}>
      <InkTable
        data={rows.map(({ cells }) => Object.fromEntries(columns.map(({ key }) => [key, textOf(cells[key] ?? [])])))}
        columns={columns.map(({ key, head, align, gap }) => ({ key, heading: textOf(head), align, padding: [gap, 0] }))}
        measure={width}
        header={Head}
        cell={Cell}
        skeleton={null}
      />
    </Shown>
  );
}

function Head({ column, children }: CellProps): string {
  const { table, look } = use(Shown);
  return paintLine(withTones(String(children), table.columns[column]?.head), look);
}

function Cell({ row = 0, column, children }: CellProps): string {
  const { table, look } = use(Shown);
  const { [row]: shown = { cells: {} } } = table.rows;
  const cell = withTones(String(children), shown.cells[table.columns[column]?.key ?? '']);
  return paintLine(inPlace(shown, column, cell), look);
}

/** The spans of a cell, with the blanks that ink-table has put around their text. */
function withTones(padded: string, cell: Line = []): Line {
  const text = textOf(cell);
  const at = padded.indexOf(text);
  return [span(padded.slice(0, at)), ...cell, span(padded.slice(at + text.length))];
}
