import { formatBytes, plural } from '../../util/format.ts';

/** The database usage of one resource in one namespace. */
export type NamespaceUsage = {
  readonly resource: string;
  readonly namespace?: string | undefined;
  /** Live keys. Undefined if there are too many to track. */
  readonly keys: number | undefined;
  /** Stored revisions, including deletions. */
  readonly revisions: number;
  /** The size of all stored revisions. `newestBytes` counts only the latest revision of each live key. */
  readonly bytes: number;
  readonly newestBytes: number;
};

export type KeyStat = { readonly key: string; readonly value: number };

/** The number of corrupt pages, and details of the first few. */
type PageErrors = {
  readonly count: number;
  readonly first: readonly { readonly page: number; readonly text: string }[];
};

/** The state of the SHA-256 that ends a snapshot from the API. A file copied from disk has none. */
export type Checksum = 'right' | 'wrong' | 'none';

/** The facts from the meta pages, length and checksum, which are all that streaming a database reveals. */
export type DatabaseOutline = Pick<DatabaseSummary, 'fileBytes' | 'neededBytes' | 'pageBytes' | 'checksum' | 'metas'>;

export type StoredMember = {
  readonly id: string;
  readonly name: string;
  readonly learner: boolean;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
};

/** Describes a database or snapshot, without any values. The field names are part of `inspect -o json`. */
export type DatabaseSummary = {
  readonly fileBytes: number;
  /** The expected file size. A smaller file is truncated. */
  readonly neededBytes: number;
  readonly pageBytes: number;
  /** The size of the pages in use. Defragmentation frees the others. */
  readonly usedBytes: number;
  readonly checksum: Checksum;
  /** Set for a snapshot from the API that does not end with its checksum. */
  readonly isChecksumLost?: true | undefined;
  /** How many of the two meta pages are valid. etcd needs one. */
  readonly metas: number;
  readonly faults: PageErrors;
  readonly lock?: FileLock | undefined;
  /** The file changed while it was read, so the other fields can be inconsistent. */
  readonly changed: boolean;
  /** The newest revision; 0 when there is no key. */
  readonly revision: number;
  readonly compacted?: number | undefined;
  /** The last raft index and term that are in the database. */
  readonly index?: number | undefined;
  readonly term?: number | undefined;
  readonly storageVersion?: string | undefined;
  readonly clusterVersion?: string | undefined;
  readonly members: readonly StoredMember[];
  readonly alarms: readonly string[];
  /** Live keys (TOTAL KEYS in `etcdutl snapshot status` since 3.6). Undefined if there are too many to track. */
  readonly keys: number | undefined;
  readonly revisions: number;
  /** The entries of all buckets (TOTAL KEYS up to 3.5). */
  readonly entries: number;
  /** The hash over the entries of all buckets (HASH in every release). */
  readonly hash: number;
  /** Usage by resource and namespace, largest first. */
  readonly places: readonly NamespaceUsage[];
  readonly mostRevised: readonly KeyStat[];
  readonly largest: readonly KeyStat[];
};

/** A running etcd has the file open for writing. Only the database lock reveals the process id. */
export type FileLock = { readonly process?: number | undefined };

export const describeFileLock = ({ process }: FileLock): string =>
  `${process === undefined ? 'A process' : `Process ${process}`} has it open and can write to it.`;

/** A snapshot ends with the SHA-256 of its database. */
const checksumBytes = 32;

/** Says why no database or snapshot can have this size, if none can. The text follows "the file". */
export function describeSizeFault(
  sizes: Pick<DatabaseSummary, 'fileBytes' | 'neededBytes' | 'pageBytes'>,
): string | undefined {
  const { fileBytes, neededBytes, pageBytes } = sizes;
  if (fileBytes < neededBytes) return `is truncated: it has ${formatBytes(fileBytes)} of ${formatBytes(neededBytes)}`;
  const rest = fileBytes % pageBytes;
  if (rest === 0 || rest === checksumBytes) return undefined;
  return `was truncated or appended to: it has ${plural(rest, '# byte')} after its last whole page, where a database has none and a snapshot has ${checksumBytes}`;
}
