import type { Step } from '../basics/step.ts';
import type { Database } from './database.ts';
import type { Log } from './log.ts';

/** Why nothing is known of a file: it could not be read, or it could be and is broken. */
export type Unread = { readonly broken: boolean; readonly text: string; readonly steps?: readonly Step[] | undefined };

/** The file of a snapshot of raft: up to 3.6 etcd starts from the newest one that is whole, and goes on with the log. Later ones do not read it. */
export type RaftSnapshot = {
  readonly name: string;
  readonly term: number;
  readonly index: number;
  readonly whole: boolean;
};

/** The data directory of a member. What is missing in it is undefined. */
export type StoredMember = {
  /** Absolute paths of the data directory and its parts. */
  readonly paths?: { readonly data: string; readonly snap: string; readonly wal: string } | undefined;
  readonly database: Database | Unread | undefined;
  readonly log: Log | Unread | undefined;
  readonly snapshots: readonly RaftSnapshot[];
  /** Indexes of databases that a leader has sent and that were not taken over yet. */
  readonly received: readonly number[];
};

export const isUnread = (found: object | undefined): found is Unread =>
  found !== undefined && 'broken' in found && 'text' in found;

/** What was found, when it could be read. */
export const readable = <Found extends object>(found: Found | Unread | undefined): Found | undefined =>
  found === undefined || isUnread(found) ? undefined : found;
