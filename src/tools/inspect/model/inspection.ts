import type { Step } from '../../../model/core/step.ts';
import type { DatabaseOutline, DatabaseSummary } from '../../../model/stored/database.ts';
import type { ArchiveInfo } from './archive.ts';
import type { WalSummary } from './wal.ts';

/** The contents of one path. The field names are part of `inspect -o json`, where `log` means the WAL. */
export type Inspection = { readonly path: string; readonly packed?: ArchiveInfo | undefined } & (
  | { readonly kind: 'database'; readonly database: DatabaseSummary }
  | { readonly kind: 'outline'; readonly outline: DatabaseOutline }
  | { readonly kind: 'log'; readonly log: WalSummary }
  | { readonly kind: 'member'; readonly member: DataDirSummary }
  | { readonly kind: 'unread'; readonly why: UnreadableFile }
);

/** Why a file gave no data. `broken` distinguishes a corrupt file from an inaccessible one. */
export type UnreadableFile = {
  readonly broken: boolean;
  /** What it is, if it is known not to be a database, snapshot or WAL of etcd. */
  readonly fileType?: string | undefined;
  readonly text: string;
  readonly steps?: readonly Step[] | undefined;
};

/** A .snap file. etcd up to 3.6 starts from the newest intact (`whole`) one. Later releases ignore these files. */
export type RaftSnapshot = {
  readonly name: string;
  readonly term: number;
  readonly index: number;
  readonly whole: boolean;
};

/** A member's data directory. Missing parts are undefined. */
export type DataDirSummary = {
  /** Absolute paths of the data directory and its parts. */
  readonly paths?: { readonly data: string; readonly snap: string; readonly wal: string } | undefined;
  readonly database: DatabaseSummary | UnreadableFile | undefined;
  readonly log: WalSummary | UnreadableFile | undefined;
  readonly snapshots: readonly RaftSnapshot[];
  /** The indexes of databases that were received from a leader but not applied yet. */
  readonly received: readonly number[];
  readonly ownerMismatch?: OwnerMismatch | undefined;
};

/** A `path` that belongs to `owner`, and that etcd's `user` cannot write to. Both are display names. */
export type OwnerMismatch = {
  readonly path: string;
  readonly owner: string;
  readonly user: string;
  readonly uid: number;
  /** The unit or manifest that names the user. Without it, the user is a guess: the owner of the data directory. */
  readonly configuredIn?: string | undefined;
};

export function getReadableParts(inspection: Inspection): {
  readonly database?: DatabaseSummary | undefined;
  readonly wal?: WalSummary | undefined;
} {
  if (inspection.kind === 'database') return { database: inspection.database };
  if (inspection.kind === 'log') return { wal: inspection.log };
  if (inspection.kind !== 'member') return {};
  const { database, log } = inspection.member;
  return { database: getIfReadable(database), wal: getIfReadable(log) };
}

export const isUnreadableFile = (result: object | undefined): result is UnreadableFile =>
  result !== undefined && 'broken' in result && 'text' in result;

export const getIfReadable = <T extends object>(result: T | UnreadableFile | undefined): T | undefined =>
  result === undefined || isUnreadableFile(result) ? undefined : result;
