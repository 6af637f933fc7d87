import type { EntryDetails } from '../../../model/stored/entry-details.ts';

/** A key without its value. Fields that the source cannot provide are omitted. */
export type ListedKey = {
  readonly key: string;
  /** Bytes of the value. */
  readonly size?: number | undefined;
  /** The number of writes since the key was created, which etcd calls its version. */
  readonly writes?: number | undefined;
  /** The revision of its last change. */
  readonly revision?: number | undefined;
  /** The number of stored revisions, and their `total` bytes. Available only from a file. */
  readonly versions?: number | undefined;
  readonly total?: number | undefined;
  /** The key is deleted, but its revisions remain until a compaction. */
  readonly deleted?: true | undefined;
};

/** A paginated list of the keys at one revision. */
export type KeyList = {
  /** The member or the file. */
  readonly source: string;
  readonly revision: number;
  /** Iteration throws if the remaining pages cannot be read. */
  readonly pages: AsyncIterable<readonly ListedKey[]> | Iterable<readonly ListedKey[]>;
  readonly notes: readonly string[];
  /** Why keys may be missing. */
  readonly problem?: string | undefined;
};

/** A bbolt bucket. `bytes` includes keys and values. */
export type BucketSummary = { readonly name: string; readonly entries: number; readonly bytes: number };

/** `size` is the bytes of the value. In etcd's `key` bucket, each entry is a revision of the key in `key`. */
export type BucketEntry = {
  readonly name: string;
  readonly size: number;
  readonly key?: string | undefined;
  readonly details?: EntryDetails | undefined;
};
