import { clean } from '../text/clean.ts';
import { reportWidth } from '../text/report-width.ts';
import { fit, width } from '../text/width.ts';

type Table = {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
  /** The column that is cut where a row would be wider than a report. */
  readonly cut?: number | undefined;
};

/** Rows under their headers, each column as wide as its widest cell; numbers stand to the right. */
export function alignedRows({ columns, cut, ...table }: Table): string {
  const rows = table.rows.map((row) => row.map(clean));
  const all = [columns, ...rows];
  const widths = columns.map((_, column) => Math.max(...all.map((row) => width(row[column] ?? ''))));
  const surplus = widths.reduce((sum, one) => sum + one + 2, -2) - reportWidth();
  const numeric = columns.map(
    (_, column) =>
      rows.some((row) => startsAsNumber.test(row[column] ?? '')) &&
      rows.every((row) => startsAsNumber.test(row[column] ?? '') || /^-?$/.test(row[column] ?? '')),
  );
  const widthOf = (column: number) => (widths[column] ?? 0) - (column === cut ? Math.max(0, surplus) : 0);
  const line = (row: readonly string[]) =>
    row.map((text, column) => fit(text, widthOf(column), numeric[column] ? 'right' : 'left')).join('  ');
  return all.map((row) => `${line(row).trimEnd()}\n`).join('');
}

/** Not an address or a date, which go on with a point, a colon or a dash. */
const startsAsNumber = /^[-+<>]?\d+(?:\.\d+)?(?![\d.:-])/;
