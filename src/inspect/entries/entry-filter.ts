import { beginsWith, keyBytes } from '../../collector/etcd-files/key-text.ts';
import type { SingleEntry, SingleWrite } from '../../model/files/entry.ts';

/** Which entries are wanted: those that fit all that is given. The ends of both spans belong to them. */
export type EntryFilter = {
  readonly key?: Uint8Array | undefined;
  readonly prefixes?: readonly Uint8Array[] | undefined;
  /** Of an entry, or of a write in it. */
  readonly kinds?: readonly string[] | undefined;
  /** A field manager, or a user of etcd. */
  readonly writer?: string | undefined;
  readonly fromIndex?: number | undefined;
  readonly toIndex?: number | undefined;
  /** Ms since epoch. */
  readonly from?: number | undefined;
  readonly to?: number | undefined;
};

export const asksForKeys = ({ key, prefixes }: EntryFilter): boolean => key !== undefined || prefixes !== undefined;

/** The entry with only those of its writes that are wanted; undefined when it is not wanted. Its time is not looked at. */
export function narrowed(entry: SingleEntry, filter: EntryFilter): SingleEntry | undefined {
  const { kinds, writer, fromIndex = 0, toIndex = Number.POSITIVE_INFINITY } = filter;
  if (entry.index < fromIndex || entry.index > toIndex) return undefined;
  const isKind = kinds === undefined || kinds.includes(entry.kind);
  const isWriter = writer === undefined || writer === entry.user;
  if (isKind && isWriter && !asksForKeys(filter)) return entry;
  const writes = entry.writes.filter(
    (write) => (isKind || kinds.includes(write.kind)) && (isWriter || write.writer === writer) && meets(write, filter),
  );
  return writes.length === 0 ? undefined : { ...entry, writes };
}

/** Whether an entry may have been written in the time that is wanted. */
export function mayBeInTime({ earliest, latest }: SingleEntry, { from, to }: EntryFilter): boolean {
  const isEarly = from !== undefined && latest !== undefined && latest < from;
  return !isEarly && !(to !== undefined && earliest !== undefined && earliest > to);
}

/** Whether a write is to a wanted key, or deletes a range in which one may be. */
export function meets(write: Pick<SingleWrite, 'key' | 'end'>, filter: EntryFilter): boolean {
  if (!asksForKeys(filter)) return true;
  const { key, prefixes = [] } = filter;
  const first = keyBytes(write.key);
  const covers = coverOf(write);
  if (key !== undefined) return first.equals(key) || covers(key);
  return prefixes.some((prefix) => beginsWith(first, prefix) || covers(prefix));
}

/** Gives whether a key lies in the range that a write deletes. */
export function coverOf({ key, end }: Pick<SingleWrite, 'key' | 'end'>): (key: Uint8Array) => boolean {
  if (end === undefined) return () => false;
  const [first, behind] = [keyBytes(key), keyBytes(end)];
  const isOpen = behind.length === 1 && behind[0] === 0;
  return (one) => first.compare(one) <= 0 && (isOpen || behind.compare(one) > 0);
}
