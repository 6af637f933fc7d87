import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32c } from '../../src/collector/etcd-files/crc32c.ts';
import { field, numberField } from '../collector/etcd-files/protobuf-fields.ts';
import { type Buckets, boltBytes } from '../collector/etcd-files/write-bolt.ts';
import { type LoggedRecord, logBytes, putRequest } from '../collector/etcd-files/write-wal.ts';
import { bucketsAt, keyBucket } from './stored.ts';

const hex = (value: number) => value.toString(16).padStart(16, '0');
/** Entries from one index to another, each a put. */
export const entries = (from: number, to: number, term = 1): LoggedRecord[] =>
  Array.from({ length: to - from + 1 }, (_, at) => ({
    entry: from + at,
    term,
    data: putRequest(`/registry/pods/shop/web-${at}`, 'v'),
  }));

export type Shape = {
  /** The last entry in the database; undefined for none. */
  readonly applied?: number | undefined;
  /** The records of each file of the log. */
  readonly files?: readonly (readonly LoggedRecord[])[];
  readonly snapshots?: readonly number[];
  /** Those of them that are broken. */
  readonly brokenSnapshots?: readonly number[];
  readonly cluster?: number;
  readonly snapshotTerm?: number;
  readonly isOnlyMember?: boolean;
  /** The release that has written it. */
  readonly storageVersion?: string;
};

/** Writes the data directory of a member: by default with 20 entries in two files and without a database. */
export function makeDataDirectory(path: string, shape: Shape = {}): string {
  const { applied, files, snapshots = [], brokenSnapshots = [], cluster = 7, storageVersion } = shape;
  const usual = [[...entries(1, 10)], [...entries(11, 20), { committed: 20 }]];
  for (const part of ['snap', 'wal']) mkdirSync(join(path, 'member', part), { recursive: true });
  let crc = 0;
  for (const [at, records] of (files ?? usual).entries()) {
    const first = records.find((record) => 'entry' in record)?.entry ?? 0;
    const file = logBytes([{ member: 0xabc, cluster }, ...records], crc);
    crc = file.crc;
    writeFileSync(join(path, 'member/wal', `${hex(at)}-${hex(at === 0 ? 0 : first)}.wal`), file.bytes);
  }
  for (const index of snapshots) {
    const data = Buffer.from('members');
    const bytes = Buffer.concat([
      numberField(1, crc32c(brokenSnapshots.includes(index) ? Buffer.alloc(1) : data)),
      field(2, data),
    ]);
    writeFileSync(join(path, 'member/snap', `${hex(shape.snapshotTerm ?? 1)}-${hex(index)}.snap`), bytes);
  }
  if (applied !== undefined) {
    const writes = Array.from({ length: applied }, (_, at) => ({ key: `/registry/pods/shop/web-${at}`, value: 'v' }));
    const alone: Buckets = { members: [[Buffer.from('abc'), Buffer.from('{"id":2748,"name":"a"}')]] };
    const buckets = { ...bucketsAt(applied, storageVersion), ...(shape.isOnlyMember && alone) };
    writeFileSync(join(path, 'member/snap/db'), boltBytes({ ...buckets, key: keyBucket(writes) }));
  }
  return path;
}
