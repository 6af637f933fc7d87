import { fromBinary } from '@bufbuild/protobuf';
import type { KeyRevision, StoredHistory } from '../../model/stored/data-history.ts';
import type { StoredMember } from '../../model/stored/database.ts';
import { toDisposable } from '../../system/disposable.ts';
import { guardedFs } from '../../system/guarded-fs/guarded-fs.ts';
import type { BoltFile } from '../files/bolt/bolt-file.ts';
import { parseBoltPages } from '../files/bolt/parse-pages.ts';
import { crc32c } from '../files/crc32c.ts';
import { type DatabaseMeta, readMetaEntry, readRevision } from '../files/database-entries.ts';
import { isSecretKey } from '../files/keys.ts';
import { readStoredMember } from '../files/member-fields.ts';
import type { WalOwner } from '../files/wal-file.ts';
import type { KeyWithValue } from '../transport/grpc/etcd-client.ts';
import { KeyValueSchema } from '../transport/grpc/gen/etcd_pb.ts';

/** How many writes are taken from each end of a history, and how many pages are searched for them. */
const maxWrites = 8;
const maxPages = 24;

/**
 * Reads a few pages of a database off the main thread, because the disk of a member that is down can hang. `owner` is
 * that of its WAL. Returns undefined if the file is no database, or if it changed meanwhile. Throws on I/O errors.
 */
export async function readStoredHistory(path: string, owner?: WalOwner): Promise<StoredHistory | undefined> {
  using file = toDisposable(await guardedFs.open(path));
  const before = await file.stat();
  const history = await parseBoltPages(file.read, before.size, (bolt) => parseStoredHistory(bolt, owner));
  return (await file.stat()).mtimeMs === before.mtimeMs ? history : undefined;
}

export async function readStoredMembers(path: string): Promise<readonly StoredMember[] | undefined> {
  using file = toDisposable(await guardedFs.open(path));
  return await parseBoltPages(file.read, (await file.stat()).size, parseMembers);
}

function parseMembers(bolt: BoltFile): readonly StoredMember[] {
  const members: StoredMember[] = [];
  Array.from(bolt.readBucket('members', (key, value) => members.push(readStoredMember(key, value))));
  return members;
}

export function parseStoredHistory(bolt: BoltFile, owner?: WalOwner): StoredHistory {
  const meta: DatabaseMeta = {};
  Array.from(bolt.readBucket('meta', (key, value) => Object.assign(meta, readMetaEntry(key, value))));
  const newest = readWrites(bolt, 'backward');
  const before = newest.writes[0]?.modified ?? Number.POSITIVE_INFINITY;
  const older = readWrites(bolt, 'forward').writes.filter(({ modified }) => modified < before);
  const history = {
    revision: Math.max(1, newest.revision, meta.compacted ?? 0),
    writes: [...newest.writes, ...older].toSorted((a, b) => b.modified - a.modified),
  };
  if (owner === undefined) return history;
  const member = parseMembers(bolt).find(({ id }) => id === owner.memberId);
  return { ...history, raft: { clusterId: owner.clusterId, index: meta.index ?? 0, term: meta.term ?? 0, member } };
}

/** The `key` bucket is sorted by revision. Secrets are left out, so that they are not requested from a member. */
function readWrites(bolt: BoltFile, direction: 'forward' | 'backward'): StoredHistory {
  const writes: StoredHistory['writes'][number][] = [];
  let revision = 0;
  const visit = (revisionKey: Buffer, value: Buffer) => {
    const parsed = readRevision(revisionKey);
    revision = Math.max(revision, parsed?.revision ?? 0);
    // A restore that raises the revision stores an empty entry.
    if (parsed === undefined || parsed.isTombstone || value.length === 0) return;
    const stored = fromBinary(KeyValueSchema, value);
    if (!isSecretKey(stored.key)) writes.push({ key: Uint8Array.from(stored.key), ...toKeyRevision(stored) });
  };
  for (const _ of bolt.readBucket('key', visit, direction).take(maxPages)) if (writes.length >= maxWrites) break;
  writes.sort((a, b) => a.modified - b.modified);
  return { revision, writes: direction === 'forward' ? writes.slice(0, maxWrites) : writes.slice(-maxWrites) };
}

export const toKeyRevision = ({ createRevision, modRevision, value }: KeyWithValue): KeyRevision => ({
  created: Number(createRevision),
  modified: Number(modRevision),
  checksum: crc32c(value),
});
