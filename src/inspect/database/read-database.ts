import { readSync } from 'node:fs';
import { type BoltFile, readBoltFile } from '../../collector/etcd-files/bolt/bolt-file.ts';
import { crc32c } from '../../collector/etcd-files/crc32c.ts';
import {
  type DatabaseMeta,
  readAlarm,
  readClusterVersion,
  readMember,
  readMetaEntry,
} from '../../collector/etcd-files/database-entries.ts';
import { createTrailingChecksum, databaseBytes } from '../../collector/etcd-files/snapshot-checksum.ts';
import type { Checksum, Database } from '../../model/files/database.ts';
import { openRegular } from '../../system/regular-file.ts';
import { runInSlices } from '../../system/slices.ts';
import { shorten } from '../../text/shorten.ts';
import { lockOf } from '../file-lock.ts';
import type { OnProgress } from '../progress.ts';
import { createStoredKeys } from './stored-keys.ts';

/** Reads a database or a snapshot of one that is not packed. Undefined when it is none, or broken at its beginning; throws when the file cannot be read. */
export async function readDatabase(
  path: string,
  progress: OnProgress = () => undefined,
): Promise<Database | undefined> {
  using file = openRegular(path);
  const { handle, bytes: fileBytes } = file;
  const content = databaseBytes(fileBytes);
  const bolt = readBoltFile(handle, content);
  if (bolt === undefined) return undefined;
  const checked = content < fileBytes ? content : 0;
  const checksum = checked === 0 ? 'none' : await runInSlices(compareChecksum(handle, fileBytes), progress);
  const database = await readBolt(bolt, { fileBytes, checksum }, (bytes) => progress(checked + bytes));
  return { ...database, lock: lockOf(path) };
}

/** Reads all pages of a database whose length and checksum are known. */
export async function readBolt(
  bolt: BoltFile,
  { fileBytes, checksum }: Pick<Database, 'fileBytes' | 'checksum'>,
  progress: OnProgress,
): Promise<Database> {
  const found = createContent();
  await runInSlices(readPages(bolt, found.bucket), progress);
  const { meta, metas } = bolt;
  return {
    fileBytes,
    neededBytes: meta.pages * meta.pageBytes,
    pageBytes: meta.pageBytes,
    usedBytes: bolt.usedBytes(),
    checksum,
    metas,
    faults: bolt.faults(),
    changed: bolt.hasChanged(),
    ...found.result(),
  };
}

function* readPages(bolt: BoltFile, bucket: Parameters<BoltFile['read']>[0]): Generator<number, void> {
  for (const _ of bolt.read(bucket)) yield bolt.usedBytes();
}

type Content = Omit<
  Database,
  'fileBytes' | 'neededBytes' | 'pageBytes' | 'usedBytes' | 'checksum' | 'metas' | 'faults' | 'lock' | 'changed'
>;

/** Takes in the entries of all buckets, in their order. */
function createContent() {
  const keys = createStoredKeys();
  const members: Database['members'][number][] = [];
  const alarms: string[] = [];
  const meta: DatabaseMeta = {};
  let clusterVersion: string | undefined;
  let [entries, hash] = [0, 0];

  /** ★ What is read of a bucket; the entries of the others are counted only. */
  const readers: Readonly<Record<string, (key: Buffer, value: Buffer) => void>> = {
    key: keys.add,
    meta: (key, value) => Object.assign(meta, readMetaEntry(key, value)),
    members: (key, value) => {
      const { id, name, learner } = readMember(key, value);
      members.push({ id: shorten(id), name: shorten(name), learner });
    },
    alarm: (key) => alarms.push(readAlarm(key)),
    cluster: (key, value) => {
      clusterVersion ??= readClusterVersion(key, value);
    },
  };

  return {
    bucket: (name: string) => {
      const read = Object.hasOwn(readers, name) ? readers[name] : undefined;
      hash = crc32c(Buffer.from(name, 'latin1'), hash);
      return (key: Buffer, value: Buffer): void => {
        entries += 1;
        hash = crc32c(value, crc32c(key, hash));
        read?.(key, value);
      };
    },
    result: (): Content => ({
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

const pieceBytes = 1024 * 1024;

/** Compares the SHA-256 at the end of a snapshot with its content. Gives the bytes read after each step. */
function* compareChecksum(handle: number, fileBytes: number): Generator<number, Checksum> {
  const checksum = createTrailingChecksum();
  const piece = Buffer.alloc(pieceBytes);
  for (let at = 0; at < fileBytes; at += pieceBytes) {
    checksum.add(piece.subarray(0, readSync(handle, piece, 0, pieceBytes, at)));
    yield at;
  }
  return checksum.sums().isRight ? 'right' : 'wrong';
}
