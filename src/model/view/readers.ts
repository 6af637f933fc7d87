import { formatBytes, formatCount, formatSeconds } from '../../util/format.ts';

/** The reads of one resource in a period: their number, the bytes returned, and the time spent on them. */
export type ReaderRow = {
  readonly resource: string;
  readonly count: number;
  readonly bytes: number;
  readonly seconds: number;
};

/** What one source knows about reads. */
export type ReaderSource = {
  readonly id: 'etcd-log' | 'api-server' | 'api-server-total';
  /** The source and its period: "API server, last 30s". */
  readonly label: string;
  readonly rows: readonly ReaderRow[];
  /** Why the source has no rows. */
  readonly note?: string | undefined;
};

export const readerCaveat = "Only the API server's audit log names the client.";

export const readerColumns = ['RESOURCE', 'READS', 'BYTES', 'TIME', 'SOURCE'] as const;

export const rankReaders = (rows: readonly ReaderRow[]): ReaderRow[] =>
  rows.toSorted((a, b) => b.bytes - a.bytes || b.seconds - a.seconds);

/** Returns the cells of `readerColumns`. */
export const formatReaderCells = (
  { label }: ReaderSource,
  { resource, count, bytes, seconds }: ReaderRow,
): string[] => [resource, formatCount(count), formatBytes(bytes), formatSeconds(seconds), label];

/** The reads that etcd has logged. By default, it logs those that take over 100 ms. */
export const toLogReaders = (rows: readonly ReaderRow[], period: string): ReaderSource => ({
  id: 'etcd-log',
  label: `etcd's log, ${period}`,
  rows: rankReaders(rows),
  note: rows.length === 0 ? 'no slow reads' : undefined,
});
