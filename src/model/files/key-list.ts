/** A key in a list, without its value. A number that the source does not tell is missing. */
export type ListedKey = {
  readonly key: string;
  /** Bytes of the value. */
  readonly size?: number | undefined;
  /** How often it was written since it was created: what etcd calls its version. */
  readonly writes?: number | undefined;
  /** The revision of its last change. */
  readonly revision?: number | undefined;
  /** How many of its values the database holds, and their bytes together. Only a file tells. */
  readonly versions?: number | undefined;
  readonly total?: number | undefined;
  /** It is gone, and its versions stay until a compaction. */
  readonly deleted?: true | undefined;
};

/** Keys as they were at one revision, some at a time. */
export type KeyList = {
  /** The member or the file. */
  readonly source: string;
  readonly revision: number;
  /** Rejects when the rest cannot be had. */
  readonly pages: AsyncIterable<readonly ListedKey[]> | Iterable<readonly ListedKey[]>;
  /** What a reader has to know. */
  readonly notes: readonly string[];
  /** Why keys may be missing. */
  readonly problem?: string | undefined;
};

/** A bucket of a database: how many entries it has, and the bytes of their keys and values. */
export type BucketSum = { readonly name: string; readonly entries: number; readonly bytes: number };

/** An entry of a bucket with the bytes of its value. In the bucket `key` it is a revision of `key`. */
export type BucketEntry = { readonly name: string; readonly size: number; readonly key?: string | undefined };
