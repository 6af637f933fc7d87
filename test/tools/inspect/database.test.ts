import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { createKeyHashTable } from '../../../src/tools/inspect/database/key-hash-table.ts';
import { readDatabase } from '../../../src/tools/inspect/database/read-database.ts';
import { assessDatabase } from '../../../src/tools/inspect/model/assess-database.ts';
import { type BoltBuckets, encodeBolt } from '../../etcd/files/write-bolt.ts';
import { defaultBuckets, makeKeyBucket, type StoredWrite } from './buckets.ts';

const folder = mkdtempSync(join(tmpdir(), 'etcdoc-database-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const read = (bytes: Buffer) => {
  const path = join(folder, 'db');
  writeFileSync(path, bytes);
  return readDatabase(path);
};
const assessLevel = async (bytes: Buffer) => {
  const database = await read(bytes);
  return database && assessDatabase(database).level;
};

const writes: readonly StoredWrite[] = [
  ...Array.from({ length: 30 }, () => ({ key: '/registry/leases/kube-system/scheduler', value: 'x'.repeat(50) })),
  { key: '/registry/pods/web/one', value: 'x'.repeat(9000) },
  { key: '/registry/pods/web/two', value: 'x' },
  { key: '/registry/pods/shop/one', value: 'x' },
  { key: '/registry/pods/web/two' },
  { key: '/registry/minions/cp-1', value: 'x' },
];
const database = encodeBolt({ ...defaultBuckets, key: makeKeyBucket(writes) });
const snapshot = Buffer.concat([database, createHash('sha256').update(database).digest()]);

describe('a database', () => {
  test('reports its contents', async () => {
    expect(await read(database)).toMatchObject({
      fileBytes: database.length,
      neededBytes: database.length,
      usedBytes: database.length,
      checksum: 'none',
      revision: 35,
      revisions: 35,
      keys: 4,
      compacted: 2,
      index: 90,
      term: 4,
      clusterVersion: '3.5.0',
      members: [{ name: 'a' }, { name: 'b' }, { name: 'c' }],
      entries: 35 + 1 + 3 + 3,
      mostRevised: [
        { key: '/registry/leases/kube-system/scheduler', value: 30 },
        { key: '/registry/pods/web/two', value: 2 },
      ],
    });
  });

  test('reports key sizes by resource and namespace', async () => {
    const { places = [], largest = [] } = (await read(database)) ?? {};
    expect(places.map(({ resource, namespace, keys, revisions }) => [resource, namespace, keys, revisions])).toEqual([
      ['pods', 'web', 1, 3],
      ['leases', 'kube-system', 1, 30],
      ['pods', 'shop', 1, 1],
      ['nodes', undefined, 1, 1],
    ]);
    expect(largest[0]?.key).toBe('/registry/pods/web/one');
    const [web, leases] = places;
    expect(web && web.bytes - web.newestBytes).toBeLessThan(200);
    expect(leases && leases.bytes / leases.newestBytes).toBe(30);
  });

  test('that was restored with --bump-revision is at the new revision', async () => {
    const [last] = makeKeyBucket([{ key: 'a' }], 1_000_035);
    const bumped: BoltBuckets[string] = [
      ...makeKeyBucket(writes),
      [last?.[0].subarray(0, 17) ?? Buffer.alloc(0), Buffer.alloc(0)],
    ];
    expect(await read(encodeBolt({ ...defaultBuckets, key: bumped }))).toMatchObject({ revision: 1_000_035, keys: 5 });
  });

  test('retains no stored values', async () => {
    const secret = encodeBolt({ key: makeKeyBucket([{ key: '/registry/secrets/a/b', value: 'geheim'.repeat(9) }]) });
    expect(JSON.stringify(await read(secret))).not.toContain('geheim');
  });

  test('with an alarm is flagged', async () => {
    const alarm = Buffer.from([8, 1, 16, 1]);
    const found = await read(encodeBolt({ ...defaultBuckets, alarm: [[alarm, Buffer.alloc(0)]] }));
    expect(found?.alarms).toEqual(['NOSPACE']);
    expect(found && assessDatabase(found)).toMatchObject({
      level: 'warning',
      notes: [{ steps: [{ where: 'after it has started', command: 'etcdoc disarm' }] }],
    });
  });

  test('with an alarm that has no member id advises comparing data before disarming', async () => {
    const alarm = Buffer.from([16, 2]);
    const found = await read(encodeBolt({ ...defaultBuckets, alarm: [[alarm, Buffer.alloc(0)]] }));
    expect(found?.alarms).toEqual(['CORRUPT']);
    expect(found && assessDatabase(found).notes).toMatchObject([{ steps: [{ command: 'etcdoc diagnose hashkv' }] }]);
  });
});

describe('a snapshot', () => {
  test('is intact if its checksum matches', async () => {
    expect((await read(snapshot))?.checksum).toBe('right');
    expect(await assessLevel(snapshot)).toBe('ok');
  });

  test('is damaged if one bit of a value flips', async () => {
    const changed = Buffer.from(snapshot);
    const at = changed.indexOf('x'.repeat(9000)) + 4000;
    changed.writeUInt8(changed.readUInt8(at) ^ 1, at);
    expect(await read(changed)).toMatchObject({ checksum: 'wrong', keys: 4, faults: { count: 0 } });
    expect(await assessLevel(changed)).toBe('critical');
  });

  test('is damaged if truncated', async () => {
    expect(await assessLevel(snapshot.subarray(0, snapshot.length - 8192 - 32))).toBe('critical');
  });
});

test('aggregates keys beyond a few thousand distinct prefixes', async () => {
  const many = Array.from({ length: 20_100 }, (_, at) => ({ key: `/${at.toString(36)}/x`, value: '' }));
  const { places = [], keys } = (await read(encodeBolt({ key: makeKeyBucket(many) }, { perPage: 50 }))) ?? {};
  expect([keys, places.length]).toEqual([20_100, 20_000]);
  expect(places.find(({ resource }) => resource === '(others)')).toMatchObject({ keys: 101, revisions: 101 });
});

describe('the known keys', () => {
  const keys = Array.from({ length: 3000 }, (_, at) => Buffer.from(`/registry/pods/default/web-${at}`));

  test('stay distinct, however many there are', () => {
    const known = createKeyHashTable();
    for (let round = 0; round < 3; round += 1) for (const key of keys) known.add(key);
    const counts = known.columns().revisions.filter((count) => count > 0);
    expect(counts).toHaveLength(keys.length);
    expect(new Set(counts)).toEqual(new Set([3]));
  });

  test('are capped', () => {
    const known = createKeyHashTable(2048);
    for (const key of keys) known.add(key);
    expect(known.isFull()).toBe(true);
    expect(known.columns().revisions).toHaveLength(2048);
  });
});
