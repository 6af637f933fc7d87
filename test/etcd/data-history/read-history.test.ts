import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { encodeNumberField } from '../../../lab/files/protobuf-fields.ts';
import { readStoredHistory } from '../../../src/etcd/data-history/read-history.ts';
import { defaultBuckets, makeKeyBucket, type StoredWrite } from '../../tools/inspect/buckets.ts';
import { encodeBolt } from '../files/write-bolt.ts';

const root = mkdtempSync(join(tmpdir(), 'etcdoc-history-'));
afterAll(() => rmSync(root, { recursive: true }));

const firstRevision = 10;
const modRevisionField = 3;

function encodeDatabase(writes: readonly StoredWrite[], perPage = 4): Buffer {
  const key = makeKeyBucket(writes, firstRevision).map(
    ([revision, stored], index) =>
      [revision, Buffer.concat([stored, encodeNumberField(modRevisionField, firstRevision + index)])] as const,
  );
  return encodeBolt({ ...defaultBuckets, key }, { perPage });
}

function read(database: Buffer) {
  writeFileSync(join(root, 'db'), database);
  return readStoredHistory(join(root, 'db'), { clusterId: 'c1', memberId: '2e9e05c52164694d' });
}

const write = fc.oneof(
  { arbitrary: fc.record({ key: fc.constantFrom('a', 'b'), value: fc.string() }), weight: 8 },
  { arbitrary: fc.constant({ key: 'a' }), weight: 1 },
  { arbitrary: fc.constant({ key: '/registry/secrets/default/token', value: 'secret' }), weight: 1 },
);

test('takes the eight newest and the eight oldest puts, and never a Secret', () =>
  fc.assert(
    fc.property(fc.array(write, { minLength: 1, maxLength: 120, size: 'max' }), async (writes: StoredWrite[]) => {
      const puts = writes
        .flatMap(({ key, value }, index) =>
          value === undefined || key.includes('secrets') ? [] : firstRevision + index,
        )
        .toReversed();
      const history = await read(encodeDatabase(writes));
      expect(history?.revision).toBe(firstRevision + writes.length - 1);
      expect(history?.writes.map(({ modified }) => modified)).toEqual([
        ...new Set([...puts.slice(0, 8), ...puts.slice(-8)]),
      ]);
      expect(history?.raft).toMatchObject({ clusterId: 'c1', index: 90, term: 4, member: { name: 'b' } });
    }),
    { numRuns: 25 },
  ));

test('a file that is no database has no history', async () =>
  expect(await read(Buffer.from('not a database'))).toBeUndefined());
