import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, describe, expect, test } from 'vitest';
import { readBoltFile } from '../../../src/etcd/files/bolt/bolt-file.ts';
import { runInSlices } from '../../../src/system/slices.ts';
import { type BoltBuckets, encodeBolt } from './write-bolt.ts';

const folder = mkdtempSync(join(tmpdir(), 'etcdoc-bolt-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Builds `count` entries with sorted keys. */
const buildEntries = (count: number, valueBytes = 20): BoltBuckets[string] =>
  Array.from({ length: count }, (_, at) => [Buffer.from(`k${1000 + at}`), Buffer.alloc(valueBytes, at)]);

/** Reads the whole database, and gives up if the reader would loop forever. */
function read(bytes: Buffer) {
  const path = join(folder, 'db');
  writeFileSync(path, bytes);
  const handle = openSync(path, 'r');
  try {
    const file = readBoltFile(handle, bytes.length);
    if (file === undefined) return undefined;
    const found: Record<string, [Buffer, Buffer][]> = {};
    const steps = file.read((name) => {
      const pairs: [Buffer, Buffer][] = [];
      found[name] = pairs;
      return (key, value) => pairs.push([Buffer.from(key), Buffer.from(value)]);
    });
    for (let taken = 0; steps.next().done !== true; taken += 1)
      if (taken > bytes.length) throw new Error('more steps than bytes');
    return { found, faults: file.faults(), usedBytes: file.usedBytes(), metas: file.metas };
  } finally {
    closeSync(handle);
  }
}

/** Returns the last key of a bucket. */
async function readLastKey(bytes: Buffer, bucket: string): Promise<string | undefined> {
  const path = join(folder, 'db');
  writeFileSync(path, bytes);
  const handle = openSync(path, 'r');
  try {
    const steps = readBoltFile(handle, bytes.length)?.readLastKey(bucket);
    return steps && (await runInSlices(steps))?.toString();
  } finally {
    closeSync(handle);
  }
}

const buckets: BoltBuckets = {
  alarm: [],
  cluster: buildEntries(1),
  key: buildEntries(300),
  meta: buildEntries(2),
  lease: buildEntries(9, 5000),
};

describe('an intact file', () => {
  test.each([1024, 4096, 65_536])('returns all entries in order, with %i-byte pages', (pageBytes) => {
    expect(read(encodeBolt(buckets, { pageBytes }))).toEqual({
      found: buckets,
      faults: { count: 0, first: [] },
      usedBytes: encodeBolt(buckets, { pageBytes }).length,
      metas: 2,
    });
  });

  test("finds a bucket's last key by reading only a few pages", async () => {
    const bytes = encodeBolt(buckets);
    const last = { key: 'k1299', meta: 'k1001', alarm: undefined, lease: 'k1008', none: undefined };
    for (const [bucket, key] of Object.entries(last)) expect(await readLastKey(bytes, bucket), bucket).toBe(key);
    // Finding the last key does not read the first leaf page.
    expect(await readLastKey(bytes.fill(0, 2 * 4096, 3 * 4096), 'key')).toBe('k1299');
  });

  test('distinguishes used pages from free ones', () => {
    const bytes = encodeBolt(buckets, { free: [] });
    expect(read(bytes)?.faults.count).toBe(0);
    expect(read(bytes)?.usedBytes).toBe(bytes.length);
  });

  test('works with only one of the two meta pages', () => {
    const bytes = encodeBolt(buckets);
    for (const page of [0, 1]) {
      const broken = Buffer.from(bytes);
      broken.writeUInt8(broken.readUInt8(page * 4096 + 40) ^ 1, page * 4096 + 40);
      expect(read(broken)).toMatchObject({ found: buckets, metas: 1 });
    }
  });
});

describe('a damaged file', () => {
  const whole = encodeBolt(buckets);
  const keyRoot = findRootPage(whole, 'key');

  test('is not a database if both meta pages are lost', () => {
    expect(read(Buffer.concat([Buffer.alloc(8192), whole.subarray(8192)]))).toBeUndefined();
    expect(read(Buffer.alloc(0))).toBeUndefined();
    expect(read(Buffer.from('no database'))).toBeUndefined();
  });

  test('returns the remaining entries if truncated', () => {
    const { found = {}, faults } = read(whole.subarray(0, whole.length - 3 * 4096)) ?? {};
    expect(faults?.count).toBeGreaterThan(0);
    expect(found).toEqual({});
  });

  test('loses only the entries on a corrupt page', () => {
    const broken = Buffer.from(whole);
    // The first leaf page that was written belongs to the first bucket with pages of its own.
    broken.fill(0xff, 2 * 4096, 3 * 4096);
    const { found = {}, faults } = read(broken) ?? {};
    expect(faults).toEqual({ count: 1, first: [{ page: 2, text: 'it has an invalid header' }] });
    expect(found.key).toEqual(buckets.key?.slice(8));
    expect(found.lease).toEqual(buckets.lease);
  });

  test('terminates on a page cycle', () => {
    const broken = Buffer.from(whole);
    // Creates a cycle: the root page of `key` becomes its own first child.
    broken.writeUInt32LE(keyRoot, keyRoot * 4096 + 16 + 8);
    const { faults, found = {} } = read(broken) ?? {};
    expect(faults?.first[0]).toEqual({ page: keyRoot, text: 'it is referenced twice' });
    expect(found.key?.length).toBeLessThan(300);
  });

  test('tolerates a page that claims four billion entries', () => {
    const broken = Buffer.from(whole);
    broken.writeUInt16LE(0xffff, 2 * 4096 + 10);
    broken.writeUInt32LE(0xffffffff, 3 * 4096 + 12);
    expect(read(broken)?.faults.first.map(({ text }) => text)).toEqual([
      'its entry count is invalid',
      'its length is invalid',
    ]);
  });

  test('reads overlapping pages once', () => {
    const broken = Buffer.from(whole);
    broken.writeUInt32LE(5, 2 * 4096 + 12);
    expect(read(broken)?.faults).toMatchObject({ first: [{ text: 'it is referenced twice' }] });
  });

  test('reports a free page that is in use', () => {
    expect(read(encodeBolt(buckets, { free: [2] }))?.faults.first).toEqual([
      { page: 2, text: 'it is referenced twice' },
    ]);
  });

  test('never crashes the process', async () => {
    const change = fc.record({ at: fc.nat(whole.length - 1), byte: fc.nat(255) });
    await fc.assert(
      fc.property(fc.array(change, { minLength: 1, maxLength: 40 }), fc.nat(whole.length), (changes, cut) => {
        const broken = Buffer.from(whole.subarray(0, cut % 3 === 0 ? cut : whole.length));
        // Half of the changes hit the start of a page, where the headers are.
        for (const { at, byte } of changes) broken[at % 2 ? at : at - (at % 4096) + (at % 64)] = byte;
        read(broken);
      }),
      { numRuns: 300 },
    );
  });
});

/** Returns the root page of a bucket, from its entry in the root bucket. */
function findRootPage(bytes: Buffer, bucket: string): number {
  return bytes.readUInt32LE(bytes.lastIndexOf(bucket) + bucket.length);
}
