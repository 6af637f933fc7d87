import type { Step } from '../basics/step.ts';
import type { Database, Outline } from './database.ts';
import type { Log } from './log.ts';
import type { Packed } from './packed.ts';

/** The contents of one path. The field names are part of `inspect -o json`, where `log` means the WAL. */
export type Inspected = { readonly path: string; readonly packed?: Packed | undefined } & (
  | { readonly kind: 'database'; readonly database: Database }
  | { readonly kind: 'outline'; readonly outline: Outline }
  | { readonly kind: 'log'; readonly log: Log }
  | { readonly kind: 'member'; readonly member: StoredMember }
  | { readonly kind: 'unread'; readonly why: Unread }
);

export function partsOf(inspected: Inspected): {
  readonly database?: Database | undefined;
  readonly log?: Log | undefined;
} {
  if (inspected.kind === 'database') return { database: inspected.database };
  if (inspected.kind === 'log') return { log: inspected.log };
  if (inspected.kind !== 'member') return {};
  const { database, log } = inspected.member;
  return { database: readable(database), log: readable(log) };
}

/** Why a file gave no data. `broken` distinguishes a corrupt file from an inaccessible one. */
export type Unread = { readonly broken: boolean; readonly text: string; readonly steps?: readonly Step[] | undefined };

/** A .snap file. etcd up to 3.6 starts from the newest intact (`whole`) one. Later releases ignore these files. */
export type RaftSnapshot = {
  readonly name: string;
  readonly term: number;
  readonly index: number;
  readonly whole: boolean;
};

/** A member's data directory. Missing parts are undefined. */
export type StoredMember = {
  /** Absolute paths of the data directory and its parts. */
  readonly paths?: { readonly data: string; readonly snap: string; readonly wal: string } | undefined;
  readonly database: Database | Unread | undefined;
  readonly log: Log | Unread | undefined;
  readonly snapshots: readonly RaftSnapshot[];
  /** The indexes of databases that were received from a leader but not applied yet. */
  readonly received: readonly number[];
};

export const isUnread = (result: object | undefined): result is Unread =>
  result !== undefined && 'broken' in result && 'text' in result;

export const readable = <T extends object>(result: T | Unread | undefined): T | undefined =>
  result === undefined || isUnread(result) ? undefined : result;
