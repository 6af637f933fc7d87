import { clean, cleanJson, cleanLines, type PrintableText } from '../../../text/clean.ts';
import { formatBytes } from '../../../util/format.ts';
import type { BucketEntry, BucketSummary, ListedKey } from '../model/key-list.ts';
import { formatEntryDetails } from './format-details.ts';

type ListSummary = {
  readonly count: number;
  /** The last row printed, if more follow. */
  readonly after?: string | undefined;
  /** Set if the list can be incomplete. */
  readonly problem?: string | undefined;
  readonly notes: readonly string[];
};

/** Formats a list incrementally, so that a long one is never held in memory. */
export type ListFormat<Row> = {
  readonly head: PrintableText;
  /** `offset` is the number of rows already printed. */
  readonly formatRows: (rows: readonly Row[], offset: number) => PrintableText;
  readonly formatEnd: (summary: ListSummary) => PrintableText;
};

/** Widths are fixed, because printing starts before all rows are known. The last column has width 0. */
type Column<Row> = readonly [header: string, width: number, cell: (row: Row) => string];

const formatSize = (value: number | undefined): string => (value === undefined ? '-' : formatBytes(value));

const keyColumn: Column<ListedKey> = ['KEY', 0, ({ key, deleted }) => (deleted ? `${key} (deleted)` : key)];
const newestColumns: readonly Column<ListedKey>[] = [
  ['SIZE', 5, ({ size, deleted }) => formatSize(deleted ? undefined : size)],
  ['WRITES', 8, ({ writes, deleted }) => (deleted ? '-' : `${writes}`)],
  ['REVISION', 10, ({ revision }) => `${revision}`],
];
const versionColumns: readonly Column<ListedKey>[] = [
  ['VERSIONS', 8, ({ versions }) => `${versions}`],
  ['TOTAL', 5, ({ total }) => formatSize(total)],
];

const nameWidth = 'scheduledCompactRev'.length;

export const keyListColumns = {
  names: [keyColumn],
  cluster: [...newestColumns, keyColumn],
  file: [...newestColumns, ...versionColumns, keyColumn],
  buckets: [
    ['ENTRIES', 9, ({ entries }) => `${entries}`],
    ['SIZE', 5, (bucket) => formatSize(bucket.bytes)],
    ['BUCKET', 0, ({ name }) => name],
  ] satisfies readonly Column<BucketSummary>[],
  bucket: [
    ['SIZE', 5, ({ size }) => formatSize(size)],
    ['NAME', 0, ({ name, key }) => (key === undefined ? name : `${name} ${key}`)],
  ] satisfies readonly Column<BucketEntry>[],
  decodedBucket: [
    ['SIZE', 5, ({ size }) => formatSize(size)],
    // An alarm's name is binary.
    ['NAME'.padEnd(nameWidth), 0, ({ name, details }) => (details?.alarm ?? name).padEnd(nameWidth)],
    ['DETAILS', 0, ({ details }) => formatEntryDetails(details) || '-'],
  ] satisfies readonly Column<BucketEntry>[],
};

const emptyText = clean('');

/** Prints a header only if there are several columns. */
export function createTextListFormat<Row>(columns: readonly Column<Row>[]): ListFormat<Row> {
  const formatLine = (text: (column: Column<Row>) => string) =>
    `${columns.map((column) => clean(text(column)).padStart(column[1])).join('  ')}\n`;
  const header = columns.length > 1 ? formatLine(([name]) => name) : '';
  return {
    head: emptyText,
    formatRows: (rows, offset) =>
      cleanLines((offset === 0 ? header : '') + rows.map((row) => formatLine(([, , cell]) => cell(row))).join('')),
    formatEnd: () => emptyText,
  };
}

/** Streams one JSON document with the `header` fields, the rows under `name`, and the summary. */
export function createJsonListFormat<Row>(header: Readonly<Record<string, unknown>>, name: string): ListFormat<Row> {
  const formatFields = (fields: object) => JSON.stringify(fields).slice(1, -1);
  return {
    head: cleanJson(`{${formatFields(header)},"${name}":[`),
    formatRows: (rows, offset) =>
      cleanJson(rows.map((row, i) => `${offset + i === 0 ? '' : ','}\n${JSON.stringify(row)}`).join('')),
    formatEnd: ({ count, after = null, problem = null, notes }) =>
      cleanJson(`\n],${formatFields({ count, after, problem, notes })}}\n`),
  };
}
