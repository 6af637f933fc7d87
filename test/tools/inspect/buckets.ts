import { encodeBytesField } from '../../../lab/files/protobuf-fields.ts';
import type { BoltBuckets } from '../../etcd/files/write-bolt.ts';

/** A put, or a deletion if it has no value. */
export type StoredWrite = { readonly key: string; readonly value?: string };

/** Builds the `key` bucket with one revision for each write, starting at revision `first`. */
export const makeKeyBucket = (writes: readonly StoredWrite[], first = 1): BoltBuckets[string] =>
  writes.map(({ key, value }, at) => [
    encodeRevision(first + at, value === undefined),
    Buffer.concat([
      encodeBytesField(1, Buffer.from(key)),
      ...(value === undefined ? [] : [encodeBytesField(5, Buffer.from(value))]),
    ]),
  ]);

/** Encodes the main revision, `_`, the sub-revision, and `t` for a tombstone. */
function encodeRevision(revision: number, isTombstone: boolean): Buffer {
  const key = Buffer.alloc(isTombstone ? 18 : 17);
  key.writeBigUInt64BE(BigInt(revision));
  key.write('_', 8);
  if (isTombstone) key.write('t', 17);
  return key;
}

const encodeUint64 = (value: number): Buffer => {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64BE(BigInt(value));
  return bytes;
};

/**
 * Builds the buckets other than `key`, for a member that has applied `index` and is compacted at revision 2. etcd
 * writes `storageVersion` since 3.6.
 */
export const makeMetaBuckets = (index: number, storageVersion?: string): BoltBuckets => ({
  alarm: [],
  cluster: [[Buffer.from('clusterVersion'), Buffer.from('3.5.0')]],
  members: ['a', 'b', 'c'].map((name, at) => [
    Buffer.from(`${at + 1}e9e05c52164694d`),
    Buffer.from(`{"id":${at + 1},"name":"${name}"}`),
  ]),
  meta: [
    [Buffer.from('consistent_index'), encodeUint64(index)],
    [Buffer.from('finishedCompactRev'), encodeRevision(2, false)],
    ...(storageVersion === undefined ? [] : [[Buffer.from('storageVersion'), Buffer.from(storageVersion)] as const]),
    [Buffer.from('term'), encodeUint64(4)],
  ],
});

export const defaultBuckets = makeMetaBuckets(90);
