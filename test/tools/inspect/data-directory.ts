import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { encodeBytesField, encodeNumberField } from '../../../lab/files/protobuf-fields.ts';
import { encodePut, encodeWal, type WalRecordSpec } from '../../../lab/files/write-wal.ts';
import { crc32c } from '../../../src/etcd/files/crc32c.ts';
import { type BoltBuckets, encodeBolt } from '../../etcd/files/write-bolt.ts';
import { makeKeyBucket, makeMetaBuckets } from './buckets.ts';

const toHex = (value: number) => value.toString(16).padStart(16, '0');
/** Builds one put entry for each index from `from` to `to`, inclusive. */
export const makePutEntries = (from: number, to: number, term = 1): WalRecordSpec[] =>
  Array.from({ length: to - from + 1 }, (_, at) => ({
    entry: from + at,
    term,
    data: encodePut(`/registry/pods/shop/web-${at}`, 'v'),
  }));

export type DataDirectoryOptions = {
  /** The index of the last applied entry. If undefined, no database is written. */
  readonly applied?: number | undefined;
  /** The records of each WAL file. */
  readonly files?: readonly (readonly WalRecordSpec[])[];
  readonly snapshots?: readonly number[];
  /** The indexes in `snapshots` whose files get a wrong checksum. */
  readonly brokenSnapshots?: readonly number[];
  readonly cluster?: number;
  readonly snapshotTerm?: number;
  readonly isOnlyMember?: boolean;
  /** The etcd version that wrote the database. */
  readonly storageVersion?: string;
};

/** Writes a member's data directory. By default it has 20 entries in two WAL files, and no database. */
export function makeDataDirectory(path: string, options: DataDirectoryOptions = {}): string {
  const { applied, files, snapshots = [], brokenSnapshots = [], cluster = 7, storageVersion } = options;
  const defaultFiles = [[...makePutEntries(1, 10)], [...makePutEntries(11, 20), { committed: 20 }]];
  for (const part of ['snap', 'wal']) mkdirSync(join(path, 'member', part), { recursive: true });
  let crc = 0;
  for (const [at, records] of (files ?? defaultFiles).entries()) {
    const first = records.find((record) => 'entry' in record)?.entry ?? 0;
    const file = encodeWal([{ member: 0xabc, cluster }, ...records], crc);
    crc = file.crc;
    writeFileSync(join(path, 'member/wal', `${toHex(at)}-${toHex(at === 0 ? 0 : first)}.wal`), file.bytes);
  }
  for (const index of snapshots) {
    const data = Buffer.from('members');
    const bytes = Buffer.concat([
      encodeNumberField(1, crc32c(brokenSnapshots.includes(index) ? Buffer.alloc(1) : data)),
      encodeBytesField(2, data),
    ]);
    writeFileSync(join(path, 'member/snap', `${toHex(options.snapshotTerm ?? 1)}-${toHex(index)}.snap`), bytes);
  }
  if (applied !== undefined) {
    const writes = Array.from({ length: applied }, (_, at) => ({ key: `/registry/pods/shop/web-${at}`, value: 'v' }));
    const singleMember: BoltBuckets = { members: [[Buffer.from('abc'), Buffer.from('{"id":2748,"name":"a"}')]] };
    const buckets = { ...makeMetaBuckets(applied, storageVersion), ...(options.isOnlyMember && singleMember) };
    writeFileSync(join(path, 'member/snap/db'), encodeBolt({ ...buckets, key: makeKeyBucket(writes) }));
  }
  return path;
}
