import { isDeepStrictEqual } from 'node:util';
import { Box } from 'ink';
import InkTable, { type CellProps } from 'ink-table';
import { createContext, memo, type ReactElement, use } from 'react';
import { width } from '../../text/width.ts';
import type { Area, Line } from '../pane.ts';
import { paintLine } from '../theme.ts';
import { span, textOf } from '../widgets/row.ts';

export type MembersProps = {
  readonly area: Area;
  readonly columns: readonly TableColumn[];
  readonly rows: readonly TableRow[];
};

export type TableColumn = {
  readonly key: string;
  /** It is padded to the width that the column keeps, whatever its cells contain. */
  readonly head: Line;
  readonly align: 'left' | 'right';
  /** The blanks before the column. */
  readonly gap: number;
};

export type TableRow = {
  readonly cells: Readonly<Record<string, Line>>;
  /** A text that follows the cell with the key `after`, in place of the remaining cells. */
  readonly note?: { readonly after: string; readonly line: Line } | undefined;
};

/** ink-table passes only text to its cells, so they look up their tones here. */
const TableContext = createContext<MembersProps | undefined>(undefined);

/** The member table. ink-table measures, pads and aligns the columns. */
export const Members = memo(function Members(props: MembersProps): ReactElement {
  const { area, columns, rows } = props;
  return (
    <TableContext value={props}>
      <Box height={area.rows} flexShrink={0}>
        <InkTable
          data={rows.map(({ cells }) => Object.fromEntries(columns.map(({ key }) => [key, textOf(cells[key] ?? [])])))}
          columns={columns.map(({ key, head, align, gap }) => ({
            key,
            heading: textOf(head),
            align,
            padding: [gap, 0],
          }))}
          measure={width}
          header={Cell}
          cell={Cell}
          skeleton={null}
        />
      </Box>
    </TableContext>
  );
}, isDeepStrictEqual);

function Cell({ row, column, children }: CellProps): string {
  const table = use(TableContext);
  const own = table?.columns[column];
  if (table === undefined || own === undefined) return '';
  const { cells, note } = table.rows[row ?? -1] ?? { cells: { [own.key]: own.head } };
  const spans = cells[own.key] ?? [];
  const padded = String(children);
  const text = textOf(spans);
  const start = padded.indexOf(text);
  const before = [span(padded.slice(0, start)), ...spans];
  if (note?.after === own.key) return paintLine([...before, ...note.line], table.area.look);
  if (note && table.columns.findIndex(({ key }) => key === note.after) < column) return '';
  return paintLine([...before, span(padded.slice(start + text.length))], table.area.look);
}
