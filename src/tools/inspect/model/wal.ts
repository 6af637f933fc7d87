import { gatewayWriter } from '../../../model/sample/writes-sample.ts';
import type { FileLock } from '../../../model/stored/database.ts';
import type { EntryDetails } from '../../../model/stored/entry-details.ts';

/** The writes of one writer to one resource. */
export type WalUsage = {
  readonly resource: string;
  /** The Kubernetes field manager or the etcd user, if the WAL reveals it. */
  readonly writer?: string | undefined;
  readonly writes: number;
  readonly bytes: number;
};

/** An unreadable record. `at` is its byte offset in `file`. */
export type BrokenRecord = {
  readonly file: string;
  readonly at: number;
  /**
   * `torn`: partly written when the machine went down. etcd truncates it at the next start.
   * `checksum`: the content has changed.
   * `end`: nothing after it in this file is readable.
   * `length`: like `end`, but etcd 3.5 mistakes it for a torn record and truncates the intact records after it.
   * `hole`: zeros, followed by records of later writes.
   * `missing`: the file ends here, but the next one does not continue it.
   * `empty`: the file has no records.
   * `cut`: the last file ends here, without preallocated space.
   * `unconfirmed`: zeros, followed by records that can belong to the same torn write.
   */
  readonly kind: 'torn' | 'checksum' | 'end' | 'length' | 'hole' | 'missing' | 'empty' | 'cut' | 'unconfirmed';
};

/** A crash and lost data can both leave this. */
export const isAmbiguousBreak = ({ kind }: Pick<BrokenRecord, 'kind'>): boolean =>
  kind === 'cut' || kind === 'unconfirmed';

/** A gap that a snapshot covers is harmless: the member lagged and received that snapshot from the leader. */
export const isUncoveredGap = (lastMissing: number, snapshots: readonly number[]): boolean =>
  !snapshots.some((index) => index >= lastMissing);

/** Describes a WAL, without any values. The field names are part of `inspect -o json`. */
export type WalSummary = {
  readonly files: readonly string[];
  /** The size of the records, excluding preallocated space. */
  readonly bytes: number;
  /** In hex, as etcd prints them. */
  readonly clusterId?: string | undefined;
  readonly memberId?: string | undefined;
  /** Raft indexes; undefined when there is no entry. */
  readonly first?: number | undefined;
  readonly last?: number | undefined;
  readonly term: number;
  /** The index up to which entries are known to be committed. */
  readonly committed: number;
  readonly entries: number;
  /** Entries that a new leader replaced. */
  readonly replaced: number;
  /** The first entry of each new term. */
  readonly elections: readonly { readonly term: number; readonly index: number }[];
  /** The indexes of the snapshot records. */
  readonly snapshots: readonly number[];
  /** Inclusive index ranges of missing entries. */
  readonly gaps: readonly { readonly from: number; readonly to: number }[];
  /** The number of unreadable records, and details of the first few. */
  readonly broken: { readonly count: number; readonly first: readonly BrokenRecord[] };
  /** The lock on the newest file. */
  readonly lock?: FileLock | undefined;
  readonly kinds: readonly { readonly kind: string; readonly entries: number; readonly bytes: number }[];
  readonly uses: readonly WalUsage[];
  /** Writes in spans of equal length, oldest first, if the stored objects have timestamps. */
  readonly spans: readonly WalSpan[];
};

/** The writes between two times (ms since epoch). `mostly` is the top resource and writer. */
export type WalSpan = {
  readonly from: number;
  readonly to: number;
  readonly entries: number;
  readonly bytes: number;
  readonly mostly?: Pick<WalUsage, 'resource' | 'writer'> | undefined;
};

/** A write to a key, without the value. */
export type DescribedWrite = {
  readonly kind: 'put' | 'delete';
  readonly key: string;
  /** A Kubernetes resource such as `pods`, or the prefix of any other key. */
  readonly resource: string;
  readonly namespace?: string | undefined;
  readonly bytes: number;
  /** The Kubernetes field manager or the etcd user, if the WAL reveals it. */
  readonly writer?: string | undefined;
  /** When a field manager last changed the object, in seconds since epoch. WAL entries have no timestamp. */
  readonly changedAt?: number | undefined;
};

/** A WAL entry without its values. */
export type DescribedEntry = {
  readonly index: number;
  readonly term: number;
  readonly kind: string;
  readonly bytes: number;
  readonly writes: readonly DescribedWrite[];
};

/** A write with the details that determine which keys it affects. */
export type DetailedWrite = DescribedWrite & {
  /** The end of a range delete that starts at `key`. `\x00` means no upper bound. */
  readonly end?: string | undefined;
  /** In hex. For a put, the lease that the key is attached to. For a delete, the lease whose end deleted the key. */
  readonly lease?: string | undefined;
  /** When a Kubernetes control plane lease was renewed, in seconds since epoch. */
  readonly renewedAt?: number | undefined;
  /** The put keeps the key's current lease. */
  readonly keepsLease?: true | undefined;
  /** The put keeps the key's current value. */
  readonly keepsValue?: true | undefined;
  /** Kept only on request. It can be a Secret, so it must be checked before it is printed. */
  readonly rawValue?: Uint8Array | undefined;
  /** The transaction branch that contains the write. The WAL does not record which branch ran. */
  readonly branch?: 'then' | 'else' | undefined;
};

/** An entry as `etcdoc entries` lists it. */
export type DetailedEntry = Omit<DescribedEntry, 'writes'> & {
  readonly writes: readonly DetailedWrite[];
  /** The sender's etcd user or client certificate name. */
  readonly user?: string | undefined;
  /** `user` is the name of a member's server certificate, which the HTTP gateway also uses. */
  readonly serverCertificate?: true | undefined;
  /** The lease that the entry grants or revokes, in hex. */
  readonly lease?: string | undefined;
  readonly details?: EntryDetails | undefined;
  /** The entry is not yet known to be committed, so a new leader can still replace it. */
  readonly pending?: true | undefined;
  /** Bounds on when the entry was written, if known, in ms since epoch. */
  readonly earliest?: number | undefined;
  readonly latest?: number | undefined;
};

export const getEntrySender = ({ user, serverCertificate }: DetailedEntry): string | undefined =>
  serverCertificate ? gatewayWriter : user;

/** The part of a WAL that a search has read. */
export type WalCoverage = {
  /** Raft indexes; undefined when there was no entry. */
  readonly first?: number | undefined;
  readonly last?: number | undefined;
  /** The first and last timestamp in the stored objects, in ms since epoch. */
  readonly from?: number | undefined;
  readonly to?: number | undefined;
  /** Entries outside the searched range were skipped. */
  readonly isPartial: boolean;
  /** The whole WAL was read, and no snapshot covers the entries before it. */
  readonly lacksStart: boolean;
  /** The number of missing entries in that range. `broken` counts the breaks that can hide entries. */
  readonly missing: number;
  readonly broken: number;
  /** The number of revoked leases whose keys were searched for, but which were granted before the WAL begins. */
  readonly olderLeases: number;
  /** There were too many leased keys to track. */
  readonly hasTooManyLeasedKeys: boolean;
};
