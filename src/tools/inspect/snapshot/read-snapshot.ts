import { readBoltFile } from '../../../etcd/files/bolt/bolt-file.ts';
import type { DatabaseOutline, DatabaseSummary } from '../../../model/stored/database.ts';
import { openRegularFile } from '../../../system/guarded-fs/direct-calls.ts';
import { standardInput } from '../../../system/input/open-file.ts';
import { readDatabase, scanDatabase } from '../database/read-database.ts';
import type { ArchiveInfo } from '../model/archive.ts';
import { detectForeignBolt, type SnapshotFailure } from './snapshot-failure.ts';
import { type UnpackOptions, unpackSnapshot } from './unpack-snapshot.ts';

export type SnapshotResult = { readonly packed?: ArchiveInfo | undefined } & (
  | { readonly kind: 'database'; readonly database: DatabaseSummary }
  | { readonly kind: 'outline'; readonly outline: DatabaseOutline }
  | { readonly kind: 'none'; readonly failure: SnapshotFailure }
);

/** Reads a plain or compressed snapshot as far as possible without writing to disk. Throws on I/O errors and abort. */
export async function readSnapshot(path: string, options: UnpackOptions): Promise<SnapshotResult> {
  const onProgress = (bytes: number): void => {
    options.signal?.throwIfAborted();
    options.onProgress?.(bytes);
  };
  if (path !== standardInput) {
    const foreign = await detectForeignFile(path);
    if (foreign !== undefined) return { kind: 'none', failure: foreign };
    const database = await readDatabase(path, onProgress);
    if (database !== undefined) return { kind: 'database', database };
  }
  const { snapshot, packed } = await unpackSnapshot(path, options);
  if ('state' in snapshot) return { kind: 'none', failure: snapshot, packed };
  if (!snapshot.isInMemory) return { kind: 'outline', outline: snapshot.outline, packed };
  const database = await scanDatabase(snapshot.bolt, snapshot.outline, () => options.signal?.throwIfAborted());
  return { kind: 'database', database, packed };
}

/** Recognizes an uncompressed bbolt database of another program. */
export async function detectForeignFile(path: string): Promise<SnapshotFailure | undefined> {
  using file = openRegularFile(path);
  const bolt = readBoltFile(file.fd, file.bytes);
  const foreign = bolt && (await detectForeignBolt(bolt));
  // A running etcd reuses pages, so the bucket names read meanwhile are unreliable.
  return bolt?.hasChanged() ? undefined : foreign;
}
