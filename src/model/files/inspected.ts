import type { Database, Outline } from './database.ts';
import type { Log } from './log.ts';
import { readable, type StoredMember, type Unread } from './member.ts';
import type { Packed } from './packed.ts';

/** What was found under a path. */
export type Inspected = { readonly path: string; readonly packed?: Packed | undefined } & (
  | { readonly kind: 'database'; readonly database: Database }
  | { readonly kind: 'outline'; readonly outline: Outline }
  | { readonly kind: 'log'; readonly log: Log }
  | { readonly kind: 'member'; readonly member: StoredMember }
  | { readonly kind: 'unread'; readonly why: Unread }
);

/** The database and the log that were found under a path, where they could be read. */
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
