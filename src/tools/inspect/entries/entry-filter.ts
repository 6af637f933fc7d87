import { hasBytePrefix, unescapeKey } from '../../../etcd/files/keys.ts';
import { type DetailedEntry, type DetailedWrite, getEntrySender } from '../model/wal.ts';

/** An entry must match every field that is set. Both ranges are inclusive. */
export type EntryFilter = {
  readonly key?: Uint8Array | undefined;
  readonly prefixes?: readonly Uint8Array[] | undefined;
  /** Matches the kind of an entry or of one of its writes. */
  readonly kinds?: readonly string[] | undefined;
  /** A field manager or an etcd user. */
  readonly writer?: string | undefined;
  readonly fromIndex?: number | undefined;
  readonly toIndex?: number | undefined;
  /** Epoch ms. */
  readonly from?: number | undefined;
  readonly to?: number | undefined;
};

export const hasKeyFilter = ({ key, prefixes }: EntryFilter): boolean => key !== undefined || prefixes !== undefined;

/** Returns the entry with only its matching writes, or undefined if it does not match. Ignores the time range. */
export function applyEntryFilter(entry: DetailedEntry, filter: EntryFilter): DetailedEntry | undefined {
  const { kinds, writer, fromIndex = 0, toIndex = Number.POSITIVE_INFINITY } = filter;
  if (entry.index < fromIndex || entry.index > toIndex) return undefined;
  const matchesKind = kinds === undefined || kinds.includes(entry.kind);
  const matchesWriter =
    writer === undefined || writer === entry.user || (entry.writes.length === 0 && writer === getEntrySender(entry));
  if (matchesKind && matchesWriter && !hasKeyFilter(filter)) return entry;
  const writes = entry.writes.filter(
    (write) =>
      (matchesKind || kinds.includes(write.kind)) &&
      (matchesWriter || write.writer === writer) &&
      isKeySelected(write, filter),
  );
  return writes.length === 0 ? undefined : { ...entry, writes };
}

export function canBeInTimeRange({ earliest, latest }: DetailedEntry, { from, to }: EntryFilter): boolean {
  const isEarly = from !== undefined && latest !== undefined && latest < from;
  return !isEarly && !(to !== undefined && earliest !== undefined && earliest > to);
}

/** Whether a write targets a selected key, or deletes a range that can contain one. */
export function isKeySelected(write: Pick<DetailedWrite, 'key' | 'end'>, filter: EntryFilter): boolean {
  if (!hasKeyFilter(filter)) return true;
  const { key, prefixes = [] } = filter;
  const start = unescapeKey(write.key);
  const isInRange = createRangeMatcher(write);
  if (key !== undefined) return start.equals(key) || isInRange(key);
  return prefixes.some((prefix) => hasBytePrefix(start, prefix) || isInRange(prefix));
}

/** Returns a test for whether a key is in the range that a write deletes. */
export function createRangeMatcher({ key, end }: Pick<DetailedWrite, 'key' | 'end'>): (key: Uint8Array) => boolean {
  if (end === undefined) return () => false;
  const [start, rangeEnd] = [unescapeKey(key), unescapeKey(end)];
  const isUnbounded = rangeEnd.length === 1 && rangeEnd[0] === 0;
  return (candidate) => start.compare(candidate) <= 0 && (isUnbounded || rangeEnd.compare(candidate) > 0);
}
