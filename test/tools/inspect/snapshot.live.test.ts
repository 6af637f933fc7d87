import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { afterAll, afterEach, describe, expect, test, vi } from 'vitest';
import { compressors, compressWith, createArchive } from '../../../lab/files/file-formats.ts';
import { inspectPath } from '../../../src/tools/inspect/inspect.ts';
import { findKeyInFile } from '../../../src/tools/inspect/keys/open-database.ts';
import { listUnverifiedData } from '../../../src/tools/inspect/model/archive.ts';
import { assessInspection } from '../../../src/tools/inspect/model/assess.ts';
import { compareFiles } from '../../../src/tools/inspect/model/compare.ts';
import { readSnapshot } from '../../../src/tools/inspect/snapshot/read-snapshot.ts';
import { encodeBolt } from '../../etcd/files/write-bolt.ts';
import { defaultBuckets, makeKeyBucket } from './buckets.ts';
import { makeDataDirectory } from './data-directory.ts';

const folder = mkdtempSync(join(tmpdir(), 'etcdoc-packed-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
afterEach(() => vi.restoreAllMocks());

const path = join(folder, "Bob's file");
async function assessBytes(bytes: Buffer | string, at = path) {
  writeFileSync(at, bytes);
  return await assessPath(at);
}
async function assessPath(at: string) {
  const inspection = (await inspectPath(at)) ?? expect.fail('a file gives a result');
  const assessment = assessInspection(inspection);
  const unverified = inspection.packed ? listUnverifiedData(inspection.packed) : [];
  return {
    inspection,
    assessment,
    ...assessment,
    said: [...assessment.notes.map(({ text }) => text), ...unverified].join(' '),
  };
}
const find = (key: string) => findKeyInFile(path, key, new AbortController().signal);

const withChecksum = (bytes: Buffer) => Buffer.concat([bytes, createHash('sha256').update(bytes).digest()]);
const makeDatabase = (keys: number, valueBytes: number) =>
  encodeBolt({
    ...defaultBuckets,
    key: makeKeyBucket(Array.from({ length: keys }, (_, at) => ({ key: `/k/${at}`, value: 'v'.repeat(valueBytes) }))),
  });
const snapshot = withChecksum(makeDatabase(40, 900));

const packings: Readonly<Record<string, (bytes: Buffer) => Buffer>> = {
  ...Object.fromEntries(compressors.map((program) => [program, (bytes: Buffer) => compressWith(program, bytes)])),
  zip: (bytes) => createArchive('zip', { 'backup/on demand [1]': bytes, 'cluster.rkestate': '{}' }),
  tar: (bytes) => createArchive('tar', { 'a.lock': '', monday: bytes, 'snapshot.lock': '' }),
  'tar.gz': (bytes) =>
    gzipSync(createArchive('tar', { 'static.tar.gz': gzipSync(createArchive('tar', { a: 'b' })), s: bytes })),
  'gzip in tar': (bytes) => createArchive('tar', { 's.gz': gzipSync(bytes) }),
};

test('a compressed snapshot once misreported as damaged is intact', async () => {
  const { level, headline } = await assessPath('test/fixtures/files/07-snapshot.db.gz');
  expect(level).toBe('ok');
  expect(headline).toMatch(/^This snapshot is intact: \d+ keys at revision \d+, checksum verified\.$/);
});

describe.each(Object.entries(packings))('a snapshot in %s', (_, pack) => {
  test('gives the same report as the plain file', async () => {
    const plain = await assessBytes(snapshot);
    const value = await find('/k/7');
    const packed = await assessBytes(pack(snapshot));
    expect(packed.inspection).toEqual({ ...plain.inspection, packed: expect.anything() });
    expect(packed.assessment).toEqual(plain.assessment);
    expect(await find('/k/7')).toEqual(value ?? expect.fail('the key is there'));
  });

  test('is damaged if truncated before or after compression', async () => {
    const bytes = pack(snapshot);
    expect((await assessBytes(pack(snapshot.subarray(0, 20_000)))).level).toBe('critical');
    expect(
      (await assessBytes(bytes.subarray(0, Math.min(bytes.indexOf('s.gz') === 0 ? 700 : 20_000, bytes.length / 4))))
        .level,
    ).toBe('critical');
  });
});

test('a mutated compressed snapshot is either reported as damaged or has a valid checksum', async () => {
  const bytes = gzipSync(snapshot);
  await fc.assert(
    fc.property(fc.integer({ min: 10, max: bytes.length - 1 }), fc.nat(255), async (at, byte) => {
      const { level, inspection } = await assessBytes(Buffer.from(bytes).fill(byte, at, at + 1));
      if (level !== 'critical') expect(inspection).toMatchObject({ database: { checksum: 'right', keys: 40 } });
    }),
    { numRuns: 100 },
  );
});

describe('a snapshot too large to buffer', () => {
  const database = makeDatabase(90, 100_000);
  const large = withChecksum(database);
  const assessLarge = (bytes: Buffer) => {
    vi.spyOn(process, 'availableMemory').mockReturnValue(0);
    return assessBytes(bytes);
  };

  test.each(['gzip', 'zstd', 'zip', 'tar', 'tar.gz', 'gzip in tar'])(
    'in %s is intact, and its command decompresses it',
    async (name) => {
      const { level, inspection } = await assessLarge(packings[name]?.(large) ?? expect.fail(name));
      expect({ level, kind: inspection.kind }).toEqual({ level: 'ok', kind: 'outline' });
      const command = inspection.packed?.unpack ?? '';
      await expect(find('/k/7')).rejects.toThrow(`too large to hold in memory: unpack it first: ${command}`);
      execFileSync('sh', ['-c', command], { cwd: folder });
      expect(readFileSync(join(folder, 'unpacked.db')).equals(large)).toBe(true);
    },
  );

  test.each<[string, Buffer, string]>([
    ['cut', large.subarray(0, 5e6), 'critical'],
    ['changed', Buffer.from(large).fill(0, 5e6, 5e6 + 9000), 'critical'],
    ['without a checksum', database, 'unknown'],
  ])('is not intact when it is %s', async (_, bytes, level) => {
    expect(await assessLarge(gzipSync(bytes))).toMatchObject({ level, inspection: { kind: 'outline' } });
  });

  test("is distinguished from another program's database", async () => {
    const other = encodeBolt({ v1: makeKeyBucket([...'abc'].map((key) => ({ key, value: 'v'.repeat(3e6) }))) });
    expect((await assessLarge(gzipSync(other))).headline).toContain('another program (buckets: v1)');
  });

  test('is included in the search for the newest data', async () => {
    const both = [await assessLarge(gzipSync(large)), await assessBytes(snapshot, join(folder, 'small'))];
    expect(compareFiles(both)).toMatchObject({ level: 'unknown', headline: expect.stringContaining('is unknown') });
  });

  test('stops being read when aborted', async () => {
    writeFileSync(path, gzipSync(large));
    const stop = new AbortController();
    const reading = readSnapshot(path, { signal: stop.signal, onProgress: () => stop.abort(new Error('stopped')) });
    await expect(reading).rejects.toThrow();
  });
});

describe('an archive', () => {
  test('with several snapshots reports which was inspected and lists no keys', async () => {
    const { said } = await assessBytes(createArchive('tar', { 'a.db': snapshot, 'b.db': snapshot }));
    expect(said).toContain('only b.db was verified, not a.db');
    await expect(find('/k/7')).rejects.toThrow('it contains several snapshots (b.db and a.db)');
  });

  test('ignores an empty file next to its snapshot', async () => {
    expect((await assessBytes(createArchive('tar', { 'a.db': snapshot, 'cache.db': '' }))).level).toBe('ok');
    expect((await assessBytes(createArchive('tar', { 'a.db': '' }))).level).toBe('critical');
  });

  test('of a data directory reports that the WAL was not inspected', async () => {
    const cwd = makeDataDirectory(join(folder, 'cp-1'), { applied: 20 });
    const { headline, said } = await assessBytes(execFileSync('tar', ['-cz', '.'], { cwd }));
    expect(headline).toBe('This database has intact pages: 20 keys at revision 20, no checksum.');
    expect(said).toContain('it is unknown whether a member can start from it');
  });
});

test.each<[string, Buffer | string]>([
  ['It is a text file, not', 'buy milk\n'],
  ['a YAML document', '# etcd\nname: cp-1\ndata-dir: /var/lib/etcd\n'],
  ['a log', readFileSync('test/fixtures/files/04-json-utf16.log')],
  ['a log', readFileSync('test/fixtures/files/04-json.log.gz').subarray(0, -20)],
  ['an etcdoc recording', readFileSync('test/fixtures/recordings/basics/slow-disk-and-power-off.ndjson.gz')],
  ['an HTML page', '<!DOCTYPE html>\n<title>403</title>'],
  ['a certificate', '-----BEGIN CERTIFICATE-----\nMIIB\n'],
  ['SQLite', 'SQLite format 3\0'],
  ['encrypted with age', 'age-encryption.org/v1\n'],
  ['nor a file type that etcdoc knows', Buffer.from([9, 0, 200, 31, 0, 0, 7, 99])],
  ['another program (buckets: v1)', encodeBolt({ v1: [] })],
  ['another program (buckets: v1)', gzipSync(encodeBolt({ v1: [] }))],
  ['an archive of a.txt', createArchive('zip', { 'a.txt': 'a' })],
  ['s.age in it cannot be opened', createArchive('tar', { 's.age': 'age-encryption.org/v1\n' })],
])('identifies a non-snapshot without calling it damaged: %s', async (words, bytes) => {
  expect(await assessBytes(bytes)).toMatchObject({ level: 'unknown', headline: expect.stringContaining(words) });
  await expect(find('/k/7')).rejects.toThrow(words.slice(1));
});

test.each<[string, Buffer]>([
  ['empty', Buffer.alloc(0)],
  ['only zeros', Buffer.alloc(9000)],
  ['corrupt or truncated header', Buffer.from(snapshot).fill('text', 0, 8192)],
  ['corrupt or truncated header', snapshot.subarray(0, 40)],
])('reports a failed snapshot as damaged: %s', async (words, bytes) => {
  for (const one of [bytes, gzipSync(bytes)])
    expect(await assessBytes(one)).toMatchObject({ level: 'critical', headline: expect.stringContaining(words) });
});
