import { formatBytes } from '../../model/basics/format.ts';
import type { BucketEntry, BucketSum, ListedKey } from '../../model/files/key-list.ts';
import { clean, cleanJson, cleanLines, type PrintableText } from '../../text/clean.ts';

/** How a list ended. */
type ListEnd = {
  readonly count: number;
  /** The last row, when more follow it. */
  readonly after?: string | undefined;
  /** Why rows may be missing. */
  readonly problem?: string | undefined;
  readonly notes: readonly string[];
};

/** Prints a list piece by piece, so that a long one is never in memory. */
export type ListFormat<Row> = {
  readonly head: PrintableText;
  /** `before`: how many rows were printed already. */
  readonly rows: (rows: readonly Row[], before: number) => PrintableText;
  readonly end: (end: ListEnd) => PrintableText;
};

/** The width is fixed: the first lines are printed before the last are known. The last column has none. */
type Column<Row> = readonly [header: string, width: number, cell: (row: Row) => string];

const bytes = (value: number | undefined): string => (value === undefined ? '-' : formatBytes(value));

const keyColumn: Column<ListedKey> = ['KEY', 0, ({ key, deleted }) => (deleted ? `${key} (deleted)` : key)];
const newestColumns: readonly Column<ListedKey>[] = [
  ['SIZE', 5, ({ size, deleted }) => bytes(deleted ? undefined : size)],
  ['WRITES', 8, ({ writes, deleted }) => (deleted ? '-' : `${writes}`)],
  ['REVISION', 10, ({ revision }) => `${revision}`],
];
const versionColumns: readonly Column<ListedKey>[] = [
  ['VERSIONS', 8, ({ versions }) => `${versions}`],
  ['TOTAL', 5, ({ total }) => bytes(total)],
];

/** The columns of each list. */
export const listColumns = {
  names: [keyColumn],
  cluster: [...newestColumns, keyColumn],
  file: [...newestColumns, ...versionColumns, keyColumn],
  buckets: [
    ['ENTRIES', 9, ({ entries }) => `${entries}`],
    ['SIZE', 5, (bucket) => bytes(bucket.bytes)],
    ['BUCKET', 0, ({ name }) => name],
  ] satisfies readonly Column<BucketSum>[],
  bucket: [
    ['SIZE', 5, ({ size }) => bytes(size)],
    ['NAME', 0, ({ name, key }) => (key === undefined ? name : `${name} ${key}`)],
  ] satisfies readonly Column<BucketEntry>[],
};

const nothing = clean('');

/** A line for each row, below a header where there are several columns. */
export function listAsText<Row>(columns: readonly Column<Row>[]): ListFormat<Row> {
  const line = (text: (column: Column<Row>) => string) =>
    `${columns.map((column) => clean(text(column)).padStart(column[1])).join('  ')}\n`;
  const header = columns.length > 1 ? line(([name]) => name) : '';
  return {
    head: nothing,
    rows: (rows, before) =>
      cleanLines((before === 0 ? header : '') + rows.map((row) => line(([, , cell]) => cell(row))).join('')),
    end: () => nothing,
  };
}

/** One document: what is known before, the rows under `name` with a line each, and how the list ended. */
export function listAsJson<Row>(known: Readonly<Record<string, unknown>>, name: string): ListFormat<Row> {
  const inside = (fields: object) => JSON.stringify(fields).slice(1, -1);
  return {
    head: cleanJson(`{${inside(known)},"${name}":[`),
    rows: (rows, before) =>
      cleanJson(rows.map((row, at) => `${before + at === 0 ? '' : ','}\n${JSON.stringify(row)}`).join('')),
    end: ({ count, after = null, problem = null, notes }) =>
      cleanJson(`\n],${inside({ count, after, problem, notes })}}\n`),
  };
}
