import { readSync } from 'node:fs';
import { type BoltFile, readBoltFile } from '../../../etcd/files/bolt/bolt-file.ts';
import { crc32c } from '../../../etcd/files/crc32c.ts';
import {
  type DatabaseMeta,
  readAlarm,
  readClusterVersion,
  readMetaEntry,
} from '../../../etcd/files/database-entries.ts';
import { readStoredMember } from '../../../etcd/files/member-fields.ts';
import { createTrailingChecksum, getDatabaseBytes, hasChecksum } from '../../../etcd/files/snapshot-checksum.ts';
import type { Checksum, DatabaseSummary } from '../../../model/stored/database.ts';
import { openRegularFile } from '../../../system/guarded-fs/direct-calls.ts';
import { runInSlices } from '../../../system/slices.ts';
import { findFileLock } from '../file-lock.ts';
import type { OnProgress } from '../progress.ts';
import { createKeyStats } from './key-stats.ts';

/** Reads an uncompressed database or snapshot. Returns undefined if it has no valid meta page. Throws on I/O errors. */
export async function readDatabase(
  path: string,
  onProgress: OnProgress = () => undefined,
): Promise<DatabaseSummary | undefined> {
  using file = openRegularFile(path);
  const { fd, bytes: fileBytes } = file;
  const contentBytes = getDatabaseBytes(fileBytes);
  const bolt = readBoltFile(fd, contentBytes);
  if (bolt === undefined) return undefined;
  const checkedBytes = contentBytes < fileBytes ? contentBytes : 0;
  const checksum = await runInSlices(verifyChecksum(fd, fileBytes), onProgress);
  const database = await scanDatabase(bolt, { fileBytes, checksum }, (bytes) => onProgress(checkedBytes + bytes));
  return { ...database, lock: findFileLock(path) };
}

/** Reads all pages of a database whose length and checksum are known. */
export async function scanDatabase(
  bolt: BoltFile,
  { fileBytes, checksum }: Pick<DatabaseSummary, 'fileBytes' | 'checksum'>,
  onProgress: OnProgress,
): Promise<DatabaseSummary> {
  const collector = createContentCollector();
  await runInSlices(readPages(bolt, collector.visitBucket), onProgress);
  const { meta, metas } = bolt;
  return {
    fileBytes,
    neededBytes: meta.pageCount * meta.pageBytes,
    pageBytes: meta.pageBytes,
    usedBytes: bolt.usedBytes(),
    checksum,
    ...(checksum === 'none' && bolt.lacksChecksum() && { isChecksumLost: true }),
    metas,
    faults: bolt.faults(),
    changed: bolt.hasChanged(),
    ...collector.result(),
  };
}

function* readPages(bolt: BoltFile, visitBucket: Parameters<BoltFile['read']>[0]): Generator<number, void> {
  for (const _ of bolt.read(visitBucket)) yield bolt.usedBytes();
}

type DatabaseContent = Omit<
  DatabaseSummary,
  | 'fileBytes'
  | 'neededBytes'
  | 'pageBytes'
  | 'usedBytes'
  | 'checksum'
  | 'isChecksumLost'
  | 'metas'
  | 'faults'
  | 'lock'
  | 'changed'
>;

/** Accumulates the entries of all buckets. The hash depends on their order. */
function createContentCollector() {
  const keys = createKeyStats();
  const members: DatabaseSummary['members'][number][] = [];
  const alarms: string[] = [];
  const meta: DatabaseMeta = {};
  let clusterVersion: string | undefined;
  let [entries, hash] = [0, 0];

  /** Entries of other buckets are only counted and hashed. */
  const readers: Readonly<Record<string, (key: Buffer, value: Buffer) => void>> = {
    key: keys.add,
    meta: (key, value) => Object.assign(meta, readMetaEntry(key, value)),
    members: (key, value) => members.push(readStoredMember(key, value)),
    alarm: (key) => alarms.push(readAlarm(key)),
    cluster: (key, value) => {
      clusterVersion ??= readClusterVersion(key, value);
    },
  };

  return {
    visitBucket: (name: string) => {
      const read = Object.hasOwn(readers, name) ? readers[name] : undefined;
      hash = crc32c(Buffer.from(name, 'latin1'), hash);
      return (key: Buffer, value: Buffer): void => {
        entries += 1;
        hash = crc32c(value, crc32c(key, hash));
        read?.(key, value);
      };
    },
    result: (): DatabaseContent => ({
      ...keys.result(),
      index: meta.index,
      term: meta.term,
      compacted: meta.compacted,
      storageVersion: meta.storageVersion,
      clusterVersion,
      members,
      alarms,
      entries,
      hash,
    }),
  };
}

const chunkBytes = 1024 * 1024;

/** Yields the number of bytes read so far. */
export function* verifyChecksum(fd: number, fileBytes: number): Generator<number, Checksum> {
  if (!hasChecksum(fileBytes)) return 'none';
  const checksum = createTrailingChecksum();
  const chunk = Buffer.alloc(chunkBytes);
  for (let offset = 0; offset < fileBytes; offset += chunkBytes) {
    checksum.add(chunk.subarray(0, readSync(fd, chunk, 0, chunkBytes, offset)));
    yield offset;
  }
  return checksum.verify().isValid ? 'right' : 'wrong';
}
