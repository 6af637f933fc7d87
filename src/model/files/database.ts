import type { FileLock } from './lock.ts';

/** What the keys of one resource in one namespace take in a database. */
export type PlaceUse = {
  readonly resource: string;
  readonly namespace?: string | undefined;
  /** Keys that exist; undefined where there are too many to tell them apart. */
  readonly keys: number | undefined;
  /** Revisions kept, deletions included. */
  readonly revisions: number;
  /** Bytes of all revisions kept, and of the newest of each key that exists. */
  readonly bytes: number;
  readonly newestBytes: number;
};

/** A key and a number that belongs to it. */
export type KeyFigure = { readonly key: string; readonly value: number };

/** What is wrong with the pages of a database: all faults are counted, the first ones told. */
type Faults = {
  readonly count: number;
  readonly first: readonly { readonly page: number; readonly text: string }[];
};

/** The SHA-256 at the end of a snapshot that was taken through the API. What is copied from a disk has none. */
export type Checksum = 'right' | 'wrong' | 'none';

/** What the first pages of a database and its length tell, and its checksum: all that is known of one that was only streamed. */
export type Outline = Pick<Database, 'fileBytes' | 'neededBytes' | 'pageBytes' | 'checksum' | 'metas'>;

/** All that a database, or a snapshot of one, tells of itself. Values of keys are not in it. */
export type Database = {
  readonly fileBytes: number;
  /** What the database needs to be whole; less than it where the file was cut. */
  readonly neededBytes: number;
  readonly pageBytes: number;
  /** Bytes of pages in use; the others can be given back by a defragmentation. */
  readonly usedBytes: number;
  readonly checksum: Checksum;
  /** How many of the two first pages are valid. etcd needs one. */
  readonly metas: number;
  readonly faults: Faults;
  readonly lock?: FileLock | undefined;
  /** Whether something was written while it was read: then what was read does not belong together. */
  readonly changed: boolean;
  /** The newest revision; 0 when there is no key. */
  readonly revision: number;
  readonly compacted?: number | undefined;
  /** The last raft index and term that are in the database. */
  readonly index?: number | undefined;
  readonly term?: number | undefined;
  readonly storageVersion?: string | undefined;
  readonly clusterVersion?: string | undefined;
  readonly members: readonly { readonly id: string; readonly name: string; readonly learner: boolean }[];
  readonly alarms: readonly string[];
  /** Keys that exist: the TOTAL KEYS of `etcdutl snapshot status` since 3.6. Undefined where there are too many to tell them apart. */
  readonly keys: number | undefined;
  readonly revisions: number;
  /** Entries of all buckets: the TOTAL KEYS up to 3.5. */
  readonly entries: number;
  /** Over the entries of all buckets: the HASH of every release. */
  readonly hash: number;
  /** By resource and namespace, most bytes first. */
  readonly places: readonly PlaceUse[];
  readonly mostRevised: readonly KeyFigure[];
  readonly largest: readonly KeyFigure[];
};
