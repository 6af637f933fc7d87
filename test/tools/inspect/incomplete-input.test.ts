import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gunzipSync, gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { pack } from 'tar-stream';
import { describe, expect, test } from 'vitest';
import { createArchive } from '../../../lab/files/file-formats.ts';
import { makeHealthyView } from '../../../lab/samples/views.ts';
import { verifyBackup } from '../../../src/tools/diagnostics/backup/verify-backup.ts';
import { diagnoseOfflineObject } from '../../../src/tools/diagnostics/object/object.ts';
import { createDatabaseSource } from '../../../src/tools/diagnostics/object/source.ts';
import { listKeysInFile } from '../../../src/tools/inspect/keys/list-keys.ts';
import { encodeBolt } from '../../etcd/files/write-bolt.ts';
import { makeFakeContext, runToCompletion } from '../diagnostics/fake-context.ts';
import { makeRoutineLine, makeTempDirectory } from '../diagnostics/log-files.ts';
import { defaultBuckets, makeKeyBucket } from './buckets.ts';
import { inspect } from './inspect-paths.ts';

const save = (name: string, content: string | Buffer): string => join(makeTempDirectory({ [name]: content }), name);

describe('a snapshot or database', () => {
  const key = '/registry/configmaps/shop/web';
  const value = '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"web"}}';
  const database = encodeBolt({ ...defaultBuckets, key: makeKeyBucket([{ key, value }]) }, { isSnapshot: true });
  const snapshot = Buffer.concat([database, createHash('sha256').update(database).digest()]);
  /** bbolt grows its file ahead of its pages. */
  const memberFile = Buffer.concat([database, Buffer.alloc(8192)]);

  async function readEverywhere(bytes: Buffer) {
    const path = save('backup.db', bytes);
    const { exitCode, source } = await inspect(path);
    const keys = await listKeysInFile(path, { prefixes: [Buffer.alloc(0)], order: 'key', withDeleted: false });
    const backup = await verifyBackup(
      { path, bytes: bytes.length, changedAt: 0, kind: 'database', device: 0 },
      60_000,
      new AbortController().signal,
    );
    const object = diagnoseOfflineObject(createDatabaseSource(path, key), key, false);
    const { result } = await runToCompletion(object, makeFakeContext(makeHealthyView()));
    const skipsHash = source?.details.includes('skip-hash-check');
    return {
      exitCode,
      hasAllKeys: keys.problem === undefined,
      backup: backup.state,
      object: result?.verdict,
      skipsHash,
    };
  }

  const damaged = { exitCode: 1, hasAllKeys: false, backup: 'damaged', object: 'unknown', skipsHash: false };

  test('is intact in its original size', async () => {
    for (const bytes of [snapshot, memberFile, gzipSync(snapshot)])
      expect(await readEverywhere(bytes)).toMatchObject({
        exitCode: 0,
        hasAllKeys: true,
        backup: 'whole',
        object: 'ok',
      });
  });

  test('is damaged in any size that is not whole pages', async () => {
    const change = fc.integer({ min: -31, max: 4000 }).filter(Boolean);
    await fc.assert(
      fc.property(fc.constantFrom(snapshot, memberFile), change, fc.boolean(), async (whole, bytes, isCompressed) => {
        const changed = Buffer.concat([whole, Buffer.alloc(4000, '\n')], whole.length + bytes);
        expect(await readEverywhere(isCompressed ? gzipSync(changed) : changed)).toEqual(damaged);
      }),
      { numRuns: 15, examples: [[snapshot, 1, false]] },
    );
  });

  test('is unverified if it is a snapshot that was cut or padded to whole pages', async () => {
    const padded = Buffer.concat([snapshot], database.length + 4096);
    for (const bytes of [database, padded, gzipSync(database), gzipSync(padded)])
      expect(await readEverywhere(bytes)).toMatchObject({
        exitCode: 3,
        hasAllKeys: false,
        backup: 'unread',
        object: 'unknown',
      });
  });

  test('is a usable backup, but not OK, if its file has unread bytes', async () => {
    const tar = createArchive('tar', { 'backup.db': snapshot });
    const withHole = Buffer.concat([tar, createArchive('tar', { notes: 'x' })]);
    for (const bytes of [Buffer.concat([gzipSync(snapshot), Buffer.alloc(512), gzipSync('x')]), withHole])
      expect(await readEverywhere(bytes)).toMatchObject({ exitCode: 3, hasAllKeys: false, backup: 'whole' });
  });

  test('is damaged with a wrong checksum', async () => {
    const changed = Buffer.from(snapshot);
    changed.write('"wet"', changed.indexOf('"web"'));
    expect(await readEverywhere(changed)).toEqual(damaged);
  });
});

describe('other input', async () => {
  const log = [0, 1, 2].map(makeRoutineLine).join('');
  const health = [1, 2, 3]
    .map((host) => `http://10.0.0.${host}:2379 is healthy: successfully committed proposal: took = 2ms\n`)
    .join('');
  const zeroSecondLine = (text: string) => text.replace(/(?<=\n).*\n/, (line) => '\0'.repeat(line.length));
  const lines = gunzipSync(
    readFileSync(new URL('../../fixtures/recordings/basics/healthy-3.ndjson.gz', import.meta.url)),
  )
    .toString()
    .split(/(?<=\n)/);
  const recording = lines.slice(0, 16).join('');
  const shapes = lines.filter((line) => line.startsWith('{"shape"'));
  const samples = lines.filter((line) => line.startsWith('{"sample"'));
  const makePart = (part: number) =>
    [
      `${JSON.stringify({ ...JSON.parse(lines[0] ?? ''), run: 1, part })}\n`,
      ...shapes,
      ...samples.slice(4 * part - 4, 4 * part),
    ].join('');
  const zeros = Buffer.alloc(4096);
  const archive = pack();
  archive.entry({ name: 'etcd.log' }, log);
  archive.finalize();
  const tar = await buffer(archive);

  test.each<[string, string | Buffer, string | Buffer]>([
    ['a log with a hole', `${'\0'.repeat(100)}${log}`, zeroSecondLine(log)],
    ['a log that ends inside a line', gzipSync(log.slice(0, -1)), gzipSync(log.slice(0, -2))],
    ['saved output with a hole', health, zeroSecondLine(health)],
    ['saved output that ends inside a line', health.trim(), health.slice(0, health.lastIndexOf('healthy'))],
    ['a tar archive that ends after a file', tar, tar.subarray(0, -1024)],
    ['a recording that ends inside a line', recording.trim(), recording.slice(0, -50)],
    [
      'a compressed log with a hole',
      Buffer.concat([gzipSync(log), zeros]),
      Buffer.concat([gzipSync(log), zeros, gzipSync(log)]),
    ],
    ['a recording that lacks a part', makePart(1) + makePart(2), makePart(1) + makePart(3)],
    ['a recording that is joined to itself', recording, recording + recording],
    ['a truncated compressed recording', gzipSync(recording), gzipSync(recording).subarray(0, -50)],
  ])('is unknown if it is %s', async (_, whole, incomplete) => {
    expect((await inspect(save('input', whole))).exitCode).toBe(0);
    const { exitCode, parts } = await inspect(save('input', incomplete));
    expect([exitCode, parts.length]).toEqual([3, 1]);
  });

  test('is unknown if it is a table that was cut between lines', async () => {
    const border = '+----------------------+--------+------+-------+\n';
    const rows = [1, 2, 3].map((host) => `| http://10.0.0.${host}:2379 |   true |  2ms |       |\n`);
    const table = [border, '|       ENDPOINT       | HEALTH | TOOK | ERROR |\n', border, ...rows, border];
    const inspectText = async (text: string) => (await inspect(save('input', text))).exitCode;
    expect(await inspectText(table.join('').repeat(2))).toBe(0);
    for (let count = 3; count < table.length; count += 1)
      for (const rest of ['', table.join('')]) expect(await inspectText(table.slice(0, count).join('') + rest)).toBe(3);
  });

  test('is unknown if an earlier file of a recording is damaged', async () => {
    const inspectParts = (first: string) =>
      inspect(makeTempDirectory({ 'night.ndjson.1': first, 'night.ndjson.2': makePart(2) }));
    expect((await inspectParts(makePart(1))).exitCode).toBe(0);
    expect((await inspectParts(zeroSecondLine(makePart(1)))).exitCode).toBe(3);
  });

  test('is unknown if a file of a recording is missing', async () => {
    const directory = makeTempDirectory({ 'night.ndjson.1': makePart(1), 'night.ndjson': makePart(3) });
    for (const path of [directory, join(directory, 'night.ndjson')])
      expect(await inspect(path)).toMatchObject({
        exitCode: 3,
        unread: [expect.stringContaining('1 file of the recording is missing')],
      });
  });
});
