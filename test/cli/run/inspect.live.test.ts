import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, describe, expect, test } from 'vitest';
import { compressWith } from '../../../lab/files/file-formats.ts';
import { runProgram } from '../../../lab/program/program.ts';
import { measureWidth } from '../../../src/text/width.ts';
import { encodeBolt } from '../../etcd/files/write-bolt.ts';
import { defaultBuckets, makeKeyBucket } from '../../tools/inspect/buckets.ts';
import { makeDataDirectory, makePutEntries } from '../../tools/inspect/data-directory.ts';
import { runAsNobody } from '../as-nobody.ts';

const folder = mkdtempSync(join(tmpdir(), 'etcdoc-inspect-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Runs `inspect` in the directory of the files, to keep the paths short. */
const inspect = (...args: string[]) => runProgram(['inspect', ...args], { cwd: folder });
const writeFile = (name: string, content: string | Buffer) => writeFileSync(join(folder, name), content);

const writes = Array.from({ length: 60 }, (_, at) => ({
  key: `/registry/${['pods', 'events', 'leases'][at % 3]}/team-${at % 2}/${'long-name-'.repeat(at % 9)}${at % 20}`,
  value: 'v'.repeat(at * 10),
}));
const database = encodeBolt({ ...defaultBuckets, key: makeKeyBucket(writes) });
writeFile('backup.db', Buffer.concat([database, createHash('sha256').update(database).digest()]));
writeFile('copied.db', database);
writeFile('cut.db', database.subarray(0, 8192));
writeFile('backup.db.gz', gzipSync(database));
writeFile('state.db', `SQLite format 3\0${' '.repeat(9999)}`);
writeFile('empty.db', '');
writeFile('empty.txt', '');
writeFile('notes.txt', 'buy milk\n'.repeat(99));
mkdirSync(join(folder, 'nothing'));
makeDataDirectory(join(folder, 'cp-1'), { applied: 20 });
makeDataDirectory(join(folder, 'cp-2'), { applied: 12, files: [[...makePutEntries(1, 12), { committed: 12 }]] });

for (const path of ['all/a', 'all/b', 'k3s/etcd']) makeDataDirectory(join(folder, path), { applied: 20 });
mkdirSync(join(folder, 'k3s/snapshots'));
writeFile('k3s/snapshots/on-demand-1', gzipSync(database));

describe('the report', () => {
  test('on a snapshot begins with the verdict, and fits a terminal', async () => {
    const { code, stdout, stderr } = await inspect('backup.db');
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    expect(stdout).toMatchInlineSnapshot(`
      "OK  This snapshot is intact: 60 keys at revision 60, checksum verified.

      path      backup.db
      database  64K, 64K in use, 0B free, applied up to entry 90 of term 4
      revision  60, compacted up to 2, 60 revisions retained
      members   a, b, c, etcd 3.5
      alarms    none
      checksum  right
      hash      ddc34213, total keys 60 (etcdutl snapshot status),
                67 (before etcdutl 3.6)

      RESOURCE  KEYS  REVISIONS  SIZE  SHARE  LARGEST
      leases      20         20  7.8K    35%  team-1 (52%)
      events      20         20  7.4K    33%  team-0 (52%)
      pods        20         20  7.0K    31%  team-1 (52%)

      SIZE  LARGEST
      688B  /registry/leases/team-1/long-name-long-name-long-name-long-name-long-name~
      668B  /registry/events/team-0/long-name-long-name-long-name-long-name-18
      658B  /registry/leases/team-1/long-name-long-name-long-name-long-name-long-name~
      646B  /registry/pods/team-1/long-name-long-name-long-name-17
      638B  /registry/events/team-0/long-name-long-name-long-name-long-name-long-name~
      "
    `);
    expect(Math.max(...stdout.split('\n').map(measureWidth))).toBeLessThanOrEqual(80);
  });

  test('on a data directory says whether the member can start', async () => {
    const { code, stdout } = await inspect('cp-1');
    expect(code).toBe(0);
    expect(stdout).toMatchInlineSnapshot(`
      "OK  This member can start: its database has every committed WAL entry, up to
          revision 20.

      path      cp-1
      database  36K, 36K in use, 0B free, applied up to entry 20 of term 4
      revision  20, compacted up to 2, 20 revisions retained
      members   a, b, c, etcd 3.5
      alarms    none
      WAL       1.4K in 2 files, committed up to entry 20
      entries   1 to 20
      term      1, since entry 1
      kinds     put 20
      ids       member abc, cluster 7
      snapshots no raft snapshot

      RESOURCE  KEYS  REVISIONS  SIZE  SHARE  LARGEST
      pods        20         20  950B   100%  shop

      WRITTEN TO  BY  WRITES  SIZE  SHARE
      pods        -       20  600B    43%
      "
    `);
  });

  test('on several inputs identifies the newest', async () => {
    const { code, stdout } = await inspect('cp-2', 'cp-1', 'copied.db');
    expect(code).toBe(0);
    expect(stdout).toMatchInlineSnapshot(`
      "OK  copied.db has the newest data, up to entry 90 and revision 60: recover from
          it.

      STATE  COMMITTED  TERM  REVISION  PATH
      OK            90     4        60  copied.db
      OK            20     1        20  cp-1
      OK            12     1        12  cp-2
      "
    `);
  });

  test.each([
    ['all', ['all/a', 'all/b']],
    ['k3s', ['k3s/etcd', 'k3s/snapshots/on-demand-1']],
  ])('on the folder %s compares all data in it', async (path, found) => {
    const { code, stdout } = await inspect('-o', 'json', path);
    expect(JSON.parse(stdout).files.map((entry: { path: string }) => entry.path)).toEqual(found);
    expect(code).toBe(0);
  });

  test('on several inputs begins with the worst of them', async () => {
    const { code, stdout } = await inspect('copied.db', 'cut.db');
    expect(stdout.replace(/\s+/g, ' ')).toMatch(/^DAMAGED cut\.db: .* copied\.db has the newest data/);
    expect(code).toBe(1);
  });

  test('does not pass if any input is unreadable', async () => {
    expect((await inspect('copied.db', '/dev/zero')).code).toBe(3);
    expect((await inspect('copied.db', '/dev/zero', 'empty.db')).code).toBe(1);
  });

  test('reports a file as not inspected if the program it needs is not installed', async () => {
    writeFile('backup.xz', compressWith('xz', database));
    const { code, stdout } = await runProgram(['inspect', 'backup.xz'], { cwd: folder, env: { PATH: folder } });
    expect(code).toBe(3);
    expect(stdout).toMatch(
      /^UNKNOWN {2}Not verified: it is an xz file.\n\ndo +Unpack it first:\n +xz -dc backup.xz > PLAIN/,
    );
  });

  test('has the same content in JSON', async () => {
    const { stdout } = await inspect('-o', 'json', 'cp-1', 'cp-2');
    const report = JSON.parse(stdout);
    expect(report).toMatchObject({
      schema: 'etcdoc.inspect/v1',
      exitCode: 0,
      comparison: {
        positions: [
          { path: 'cp-1', committed: 20 },
          { path: 'cp-2', committed: 12 },
        ],
      },
      files: [{ path: 'cp-1', kind: 'member', judgement: { level: 'ok' } }, { path: 'cp-2' }],
    });
  });
});

describe('a bad file', () => {
  test('with unreadable database content is not reported with zeros', async () => {
    const { stdout } = await inspect('cut.db');
    expect(stdout).toContain('its content cannot be read');
    expect(stdout).not.toMatch(/^(?:revision|alarms|hash) /m);
  });

  test('that is truncated gets no advice to skip its checksum', async () => {
    const { stdout } = await inspect('cut.db');
    expect(stdout).toMatch(/^DAMAGED.*checksum +none\n/s);
  });

  test.each([
    ['empty.db', 1, 'DAMAGED  The file is empty.'],
    ['empty.txt', 3, 'UNKNOWN  The input is empty.'],
    ['nothing', 3, 'UNKNOWN  The input has no etcd log, saved output, recording or etcd data.'],
    ['notes.txt', 3, 'UNKNOWN  Nothing about etcd was found in it: it is a text file.'],
    ['backup.db.gz', 0, 'OK  This database has intact pages: 60 keys at revision 60, no checksum.'],
    ['state.db', 3, 'UNKNOWN  Nothing about etcd was found in it: it is an SQLite database, which K3s'],
    ['/dev/zero', 3, 'UNKNOWN  It cannot be read: it is not a regular file.'],
  ])('%s', async (path, code, first) => {
    const result = await inspect(path);
    expect({ code: result.code, first: result.stdout.split('\n')[0], stderr: result.stderr }).toEqual({
      code,
      first,
      stderr: '',
    });
  });

  test.each([
    [['cp-1/member/snap'], 'cp-1/member/snap: it is part of a data directory: etcdoc inspect cp-1'],
    [['nowhere.db'], 'nowhere.db: no such file or directory: check the path'],
    [['copied.db', '--wal-dir', 'cp-1'], '--wal-dir: it applies to a data directory: copied.db is not one'],
  ])('%j is a usage error', async (args, line) => {
    expect(await inspect(...args)).toEqual({ code: 2, stdout: '', stderr: `etcdoc: ${line}\n` });
  });

  test('without read permission is reported with its owner', async () => {
    chmodSync(join(folder, 'cp-1/member'), 0);
    const { code, stdout } = await runAsNobody(folder, ['inspect', 'cp-1']);
    chmodSync(join(folder, 'cp-1/member'), 0o700);
    expect(stdout.split('\n').slice(0, 2).join(' ')).toBe(
      'UNKNOWN  It cannot be read: permission denied. Run as a user with read access          (root on most hosts).',
    );
    expect(code).toBe(3);
  });
});

test('the slow requests in a bundle are judged against its own recording', async () => {
  const bundle = join(import.meta.dirname, '../../fixtures/bundles/healthy.tar.gz');
  writeFile('alone.log', execFileSync('tar', ['xzOf', bundle, '--wildcards', '*/etcd.log']));
  expect((await inspect(bundle)).stdout).toMatch(/^OK /);
  expect((await inspect('alone.log')).stdout).toMatch(/^WARN .*slow apply/);
});
