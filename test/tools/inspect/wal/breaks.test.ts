import { mkdtempSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { encodePut, type WalRecordSpec } from '../../../../lab/files/write-wal.ts';
import { createWalSearch } from '../../../../src/tools/inspect/entries/search-wal.ts';
import { assessWal } from '../../../../src/tools/inspect/model/assess-wal.ts';
import { readWalFiles } from '../../../../src/tools/inspect/wal/read-records.ts';
import { readWal } from '../../../../src/tools/inspect/wal/read-wal.ts';
import { findWalCluster } from '../../../../src/tools/inspect/wal/wal-cluster.ts';
import { makeDataDirectory } from '../data-directory.ts';
import { inspect } from '../inspect-paths.ts';

const folder = mkdtempSync(join(tmpdir(), 'etcdoc-breaks-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const makeEntry = (entry: number): WalRecordSpec => ({ entry, data: encodePut(`/key/${entry}`, 'x'.repeat(1100)) });
/** Ten writes, each with an entry and the hard state that commits the entry before it. */
const makeWrites = (from: number): WalRecordSpec[] =>
  Array.from({ length: 10 }, (_, at) => [makeEntry(from + at), { committed: from + at - 1 }]).flat();

/** The free space that `encodeWal` adds to each file. */
const freeBytes = 2048;

function makeWal(files: readonly (readonly WalRecordSpec[])[] = [1, 11, 21].map(makeWrites)) {
  const directory = join(makeDataDirectory(mkdtempSync(join(folder, 'etcd-')), { files }), 'member/wal');
  const paths = readdirSync(directory).map((name) => join(directory, name));
  const change = (file: number, edit: (bytes: Buffer, end: number) => Buffer): void => {
    const bytes = readFileSync(paths[file] ?? '');
    writeFileSync(paths[file] ?? '', edit(bytes, bytes.length - freeBytes));
  };
  return { directory, paths, change };
}

/** The level of `inspect`, and what `entries` finds. */
async function judge(directory: string) {
  const files = readdirSync(directory);
  const search = createWalSearch({ directory, files }, {}, await findWalCluster(directory, files), () => {});
  const last = (await Array.fromAsync(search.readPast())).flat().at(-1)?.index;
  const { level } = assessWal(await readWal(directory, files));
  const { broken, lacksStart } = search.getCoverage();
  return { level, isComplete: broken === 0 && !lacksStart, last };
}

const share = fc.nat(999).map((count) => count / 1000);
const damaged = { level: 'critical', isComplete: false };

test('zeros before the last writes are damage, in any file', async () => {
  const lastWritesBytes = 3600;
  await fc.assert(
    fc.property(
      fc.nat(2),
      share,
      fc.constantFrom(8, 16, 512, 4096),
      fc.boolean(),
      async (file, place, length, isAligned) => {
        const { directory, change } = makeWal();
        change(file, (bytes, end) => {
          let at = Math.floor((place * (end - length - (file === 2 ? lastWritesBytes : 0))) / 8) * 8;
          if (isAligned) at = findRecordStart(bytes, at);
          fc.pre(bytes.subarray(at, at + length).some(Boolean));
          return bytes.fill(0, at, at + length);
        });
        expect(await judge(directory)).toMatchObject(damaged);
      },
    ),
    { numRuns: 60 },
  );
});

function findRecordStart(bytes: Buffer, at: number): number {
  for (let start = 0; ;) {
    const end = start + 8 + Math.ceil(bytes.readUInt32LE(start) / 8) * 8;
    if (end > at) return start;
    start = end;
  }
}

test('the entries behind a hole are found, also if etcd is running', async () => {
  const { directory, change } = makeWal();
  change(2, (bytes) => bytes.fill(0, findRecordStart(bytes, 2000), 6000));
  expect(await judge(directory)).toEqual({ ...damaged, last: 30 });
  const kinds: string[] = [];
  const onCorrupt = (_file: string, _at: number, kind: string) => kinds.push(kind);
  Array.from(readWalFiles(directory, readdirSync(directory), { add: () => true, onCorrupt }, { isLive: true }));
  expect(kinds).toEqual(['hole']);
});

test('an earlier file that lost its end is damage, even if a later snapshot covers it', async () => {
  await fc.assert(
    fc.property(fc.nat(1), share, fc.boolean(), async (file, place, isZeroed) => {
      const { directory, change } = makeWal([makeWrites(1), makeWrites(11), [...makeWrites(21), { snapshot: 25 }]]);
      change(file, (bytes, end) => {
        const at = findRecordStart(bytes, place * end);
        return isZeroed ? bytes.fill(0, at) : bytes.subarray(0, at);
      });
      expect(await judge(directory)).toMatchObject(damaged);
    }),
    { numRuns: 20 },
  );
});

test('a missing file, an empty file and a gap in the indexes are damage', async () => {
  const [missing, empty] = [makeWal(), makeWal()];
  rmSync(missing.paths[1] ?? '');
  empty.change(2, (bytes) => bytes.fill(0));
  for (const { directory } of [missing, empty, makeWal([1, 21].map(makeWrites))])
    expect(await judge(directory)).toMatchObject(damaged);
});

test('a WAL that lacks its first file needs a snapshot', async () => {
  const assessStart = async (records: readonly WalRecordSpec[]) => {
    const { directory, paths } = makeWal([makeWrites(1), records]);
    rmSync(paths[0] ?? '');
    const { isComplete } = await judge(directory);
    return [(await inspect(directory)).level, (await inspect(paths[1] ?? '')).level, isComplete];
  };
  expect(await assessStart(makeWrites(11))).toEqual(['critical', 'ok', false]);
  expect(await assessStart([...makeWrites(11), { snapshot: 15 }])).toEqual(['ok', 'ok', true]);
});

test("free space, a torn last write and a leader's snapshot are not damage", async () => {
  const torn = makeWal();
  torn.change(2, (bytes, end) => bytes.fill(0, Math.floor((end - 200) / 512) * 512));
  for (const { directory } of [makeWal(), torn, makeWal([makeWrites(1), [{ snapshot: 20 }, ...makeWrites(21)]])])
    expect(await judge(directory)).toMatchObject({ level: 'ok', isComplete: true });
});

test('what a crash and lost data can both leave is unknown', async () => {
  const [cut, batch] = [makeWal(), makeWal([[...makeWrites(1), ...[11, 12, 13].map(makeEntry), { committed: 10 }]])];
  truncateSync(cut.paths[2] ?? '', 5001);
  batch.change(0, (bytes, end) => {
    const sector = Math.floor((end - 2500) / 512) * 512;
    return bytes.fill(0, sector, sector + 512);
  });
  for (const { directory } of [cut, batch])
    expect(await judge(directory)).toMatchObject({ level: 'unknown', isComplete: false });
});

test('a last file that is cut anywhere is not intact, unless etcd has repaired it', async () => {
  await fc.assert(
    fc.property(share, fc.boolean(), async (place, isAligned) => {
      const { directory, change } = makeWal();
      change(2, (bytes, end) => bytes.subarray(0, isAligned ? findRecordStart(bytes, place * end) : place * end));
      expect(await judge(directory)).toMatchObject({ level: expect.not.stringMatching('ok'), isComplete: false });
    }),
    { numRuns: 20 },
  );
  const { directory, paths, change } = makeWal();
  change(2, (bytes, end) => bytes.subarray(0, end));
  writeFileSync(`${paths[2]}.broken`, '');
  expect((await inspect(directory)).exitCode).toBe(0);
});

test('records that etcd appends during the read are not a hole', () => {
  const { directory, paths } = makeWal([makeWrites(1)]);
  const [path = ''] = paths;
  const whole = readFileSync(path);
  writeFileSync(path, Buffer.from(whole).fill(0, 4096));
  const onCorrupt = () => expect.fail('a break was reported');
  const read = readWalFiles(directory, readdirSync(directory), { add: () => true, onCorrupt }, { isLive: true });
  read.next();
  writeFileSync(path, whole);
  expect([...read].at(-1)).toBe(whole.length - freeBytes);
});
