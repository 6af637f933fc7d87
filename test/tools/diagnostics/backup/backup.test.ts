import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { createArchive } from '../../../../lab/files/file-formats.ts';
import type { EtcdLocation } from '../../../../src/etcd/discovery/etcd-location.ts';
import { findFileSystem } from '../../../../src/system/guarded-fs/file-systems.ts';
import { encodeBolt } from '../../../etcd/files/write-bolt.ts';
import { createSnapshotHost, flipBit, intact, makeSnapshot } from './snapshot-host.ts';
import { makeStoredRecord } from './stored-records.ts';

const { directory, root, write, run } = createSnapshotHost();
const makeTar = (files: Readonly<Record<string, Buffer | string>>) => createArchive('tar', files);

describe('on an RKE2 host', () => {
  const snapshots = 'var/lib/rancher/rke2/server/db/snapshots';
  const config = (text: string) => write('etc/rancher/rke2/config.yaml', text);
  const rke2 = { distribution: 'rke2' } as const;

  test('reads the newest snapshot and derives its maximum age from the schedule', async () => {
    config(
      'etcd-snapshot-schedule-cron: "0 */6 * * *"\netcd-s3: true\netcd-s3-bucket: safe\netcd-s3-secret-key: hidden\n',
    );
    write(`${snapshots}/etcd-snapshot-cp-1-1766390400`, intact, 3);
    const fresh = await run(rke2);
    expect(fresh).toMatchObject({ verdict: 'unknown', summary: expect.stringMatching(/^S3 uploads are not verified/) });
    expect(fresh.table?.rows[0]?.slice(2, 6)).toEqual(['intact', 'right', '40', '40']);
    expect(fresh.notes).toContain(
      'Snapshots are scheduled at 0 */6 * * * (cron), and 5 are retained. S3 is configured, bucket safe.',
    );
    expect(fresh.notes).toContainEqual(
      expect.stringMatching(/^Take one now, and move it to \S+snapshots .*: etcdoc snapshot backup.db$/),
    );
    expect(fresh.notes).toContain('by hand: rke2 etcd-snapshot save');
    expect(JSON.stringify(fresh)).not.toContain('hidden');

    write(`${snapshots}/etcd-snapshot-cp-1-1766390400`, intact, 8);
    expect(await run(rke2)).toMatchObject({
      verdict: 'warning',
      summary: 'the newest intact snapshot is 8h00m old, and one is due every 6h00m',
    });
  });

  test('only a recorded copy silences the same-disk warning', async () => {
    config('etcd-s3: true\n');
    write(`${snapshots}/etcd-snapshot-cp-1-1766390400`, intact);
    const place = { ...rke2, dataDir: join(root, snapshots, '../etcd') };
    mkdirSync(place.dataDir);
    expect((await run(place)).summary).toMatch(/same disk .* copies elsewhere are not verified$/);
    const none = await run(place, undefined, [makeStoredRecord('a', 1)]);
    expect(none.summary).toMatch(/same disk .* keep a copy elsewhere$/);
    expect(none.notes).toContain('S3 is configured, but no upload is recorded.');
    expect(await run(place, undefined, [makeStoredRecord('b', 1, { s3: true })])).toMatchObject({
      verdict: 'ok',
      summary: 'the newest snapshot is intact and 1h00m old: 40 keys',
    });
  });

  test('a recorded copy lowers the verdict, but is never the newest file', async () => {
    const uploaded = [makeStoredRecord('b', 1, { s3: true })];
    config('{}');
    expect(await run(rke2, undefined, uploaded)).toMatchObject({
      verdict: 'warning',
      // The age counts from when this worker loaded stored-records.ts, possibly for an earlier file.
      summary: expect.stringMatching(
        /^no snapshot was found on this host; b recorded an S3 upload 1h\d\dm ago \(file not verified\)$/,
      ),
      data: { newest: null, snapshots: [] },
    });
    expect((await run(rke2, root, uploaded)).verdict).toBe('critical');
    expect((await run(rke2, undefined, [makeStoredRecord('b', 14, { s3: true })])).verdict).toBe('critical');
    config('etcd-disable-snapshots: true\n');
    expect((await run(rke2, undefined, uploaded)).summary).toMatch(/^scheduled snapshots are disabled on this server/);
    expect((await run({ distribution: 'kubeadm' }, undefined, uploaded)).data).toMatchObject({ records: null });
  });

  test('the configuration can name another directory', async () => {
    config('etcd-snapshot-dir: /srv/safe\n');
    write('srv/safe/monthly-cp-1-1766390400', intact);
    expect((await run(rke2)).states).toEqual(['intact']);
  });

  test('having no snapshot is critical', async () => {
    config('{}');
    const { verdict, summary, notes } = await run(rke2);
    expect({ verdict, summary }).toEqual({ verdict: 'critical', summary: 'no snapshot was found on this host' });
    expect(notes).toContain(`Searched: ${join(root, snapshots)}.`);
  });
});

describe('on other hosts', () => {
  test('searches common directories and ignores unrelated files', async () => {
    write('var/backups/dpkg.status.1.gz', gzipSync('packages'));
    write('var/backups/notes.txt', 'buy milk');
    write('var/backups/etcd-2026-12-21/snapshot.db', intact);
    write('backup/copied', intact.subarray(0, -32), 2);
    const { states, verdict } = await run({ distribution: 'kubeadm' });
    expect({ states, verdict }).toEqual({ states: ['intact', 'intact'], verdict: 'ok' });
  });

  test('searches dated and etcd directories, but not full host backups', async () => {
    write('backup/2026/12/22/snapshot.db', intact);
    write('backup/etcd/daily/monday.gz', gzipSync(intact), 2);
    write('backup/web-1/var/lib/copied', intact, 3);
    expect((await run({ distribution: 'kubeadm' })).states).toEqual(['intact', 'intact']);
  });

  test('does not report a script or executable as a damaged snapshot', async () => {
    write('opt/backup/etcd-backup', '#!/bin/sh\netcdctl snapshot save x\n');
    write('opt/backup/etcdctl', Buffer.alloc(9000, 0x7f));
    write('opt/backup/etcd.db', intact, 2);
    expect((await run({ distribution: 'kubeadm' })).states).toEqual(['intact']);
  });

  test('finds the snapshot in a k0s archive', async () => {
    write(
      'root/k0s_backup_2026-12-21T10_00_00_000Z.tar.gz',
      gzipSync(makeTar({ 'k0s.yaml': Buffer.from('a: 1'), 'etcd-snapshot.db': intact })),
    );
    write(
      'root/k0s_backup_2026-12-20T10_00_00_000Z.tar.gz',
      gzipSync(makeTar({ 'etcd-snapshot.db': flipBit(intact) })),
      30,
    );
    expect((await run({ distribution: 'k0s' })).states).toEqual(['intact', 'damaged']);
  });

  test.each(['talos', 'kops', 'openshift'] as const)(
    '%s stores snapshots on another host, so having none locally is inconclusive',
    async (distribution) => {
      expect(await run({ distribution })).toMatchObject({
        verdict: 'unknown',
        summary: expect.stringContaining('no snapshot was found on this host: '),
      });
    },
  );
});

describe('the newest intact snapshot is flagged', () => {
  const runWithBackupPath = () => run({}, join(root, 'mine'));

  test.each<[string, Buffer]>([
    ['cut', intact.subarray(0, 9000)],
    ['changed', flipBit(intact)],
    ['empty', Buffer.alloc(0)],
  ])('when it is %s', async (_, bytes) => {
    write('mine/snapshot.db', bytes);
    expect(await runWithBackupPath()).toMatchObject({
      verdict: 'critical',
      summary: 'no snapshot is intact',
      states: ['damaged'],
    });
    write('mine/older.db', intact, 5);
    expect(await runWithBackupPath()).toMatchObject({
      verdict: 'warning',
      summary: 'the newest snapshot is damaged; only an older one is intact',
      states: ['damaged', 'intact'],
    });
  });

  test('when it is older than a day', async () => {
    write('mine/snapshot.db', intact, 25);
    expect(await runWithBackupPath()).toMatchObject({
      verdict: 'warning',
      summary: 'the newest intact snapshot is 1d01h old',
    });
  });

  test.each([
    ['from another cluster', makeSnapshot(['abc', 'def']), 1],
    ['dated in the future', intact, -48],
  ])('when it is %s', async (reason, bytes, ageHours) => {
    write('mine/snapshot.db', bytes, ageHours);
    const summary = `${root}/mine/snapshot.db is ${reason}`;
    expect(await runWithBackupPath()).toMatchObject({ verdict: 'warning', summary, data: { newest: null } });
    write('mine/older.db', intact, 30);
    const result = await runWithBackupPath();
    expect(result).toMatchObject({ summary, data: { newest: `${root}/mine/older.db` } });
    expect(result.notes).toContain('The newest intact snapshot is 1d06h old.');
  });

  test("when it is on etcd's disk", async () => {
    write('mine/snapshot.db', intact);
    const { verdict, summary } = await run({ dataDir: directory }, join(root, 'mine'));
    expect({ verdict, summary }).toEqual({
      verdict: 'warning',
      summary: "the snapshots are on the same disk as etcd's data: keep a copy elsewhere",
    });
    // The other servers of RKE2 have copies only if they recorded them.
    expect((await run({ dataDir: directory, distribution: 'rke2' }, join(root, 'mine'))).verdict).toBe('warning');
  });
});

test('does not read a file system that is not responding', async () => {
  write('snapshot.db', intact);
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const blocked = Promise.withResolvers<void>();
  onTestFinished(() => blocked.resolve());
  (await findFileSystem(root)).queue.run(root, () => blocked.promise).catch(() => {});
  vi.advanceTimersByTime(2000);
  vi.useRealTimers();
  expect(await run({}, root)).toMatchObject({
    verdict: 'unknown',
    summary: `the file system of ${root} is not responding`,
  });
});

describe('in an explicit directory', () => {
  const mine = join(root, 'mine');
  const runWithBackupPath = (place: Partial<EtcdLocation> = {}) => run(place, mine);
  const encrypted = Buffer.from('age-encryption.org/v1\n-> X25519 abc\n');

  test.each<[string, () => Buffer]>([
    ['gzip.db', () => gzipSync(intact)],
    ['2026/12/22/03/snap', () => intact],
    ['cluster/daily/monday.tar', () => makeTar({ 'notes.txt': 'a', 'backup/monday': intact })],
  ])('%s is detected by content', async (name, bytes) => {
    write(`mine/${name}`, bytes());
    expect(await runWithBackupPath()).toMatchObject({
      verdict: 'ok',
      summary: 'the newest snapshot is intact and 1h00m old: 40 keys',
    });
  });

  test.each<[string, Buffer]>([
    ['snapshot.db.age', encrypted],
    ['monday', Buffer.from('7z\xbc\xaf\x27\x1c\0\x04', 'latin1')],
    ['monday.bin', Buffer.from([9, 0, 200, 31, 0, 0, 7, 99])],
    ['two.tar', makeTar({ 'a.db': intact, 'b.db': flipBit(intact) })],
  ])('%s is reported as not inspected rather than missing', async (name, bytes) => {
    write(`mine/${name}`, bytes);
    expect(await runWithBackupPath()).toMatchObject({
      verdict: 'unknown',
      summary: `it is unknown whether an intact snapshot exists: ${mine}/${name} was not verified`,
      states: ['not verified'],
    });
  });

  test('an encrypted snapshot has the kind "encrypted" in JSON', async () => {
    write('mine/new.age', encrypted);
    expect((await runWithBackupPath()).data).toMatchObject({ snapshots: [{ kind: 'encrypted' }] });
  });

  test('a recent uninspected snapshot is reported as neither intact nor missing', async () => {
    write('mine/new.age', encrypted);
    write('mine/old.db', intact, 5);
    expect(await runWithBackupPath()).toMatchObject({
      verdict: 'unknown',
      summary: 'the newest snapshot that was verified is intact and 5h00m old: 40 keys; a newer file was not verified',
    });
    write('mine/old.db', intact, 50);
    expect((await runWithBackupPath()).verdict).toBe('unknown');
  });

  test('other files are listed if there is no snapshot, and never mask one', async () => {
    write('mine/notes.txt', 'buy milk');
    write('mine/meta.db', encodeBolt({ v1: [] }));
    const { verdict, summary, notes } = await runWithBackupPath();
    expect({ verdict, summary }).toEqual({ verdict: 'critical', summary: `no snapshot was found in ${mine}` });
    expect(notes.slice(0, 2)).toEqual([
      `${mine}/meta.db: it is a bolt database of another program (buckets: v1), not an etcd snapshot`,
      `Ignored, because they are not snapshots: ${mine}/notes.txt.`,
    ]);
    for (let at = 0; at < 7; at += 1) write(`mine/${at}.log.gz`, gzipSync('saved'));
    write('mine/snapshot.db', intact, 2);
    expect(await runWithBackupPath()).toMatchObject({ verdict: 'ok', states: ['intact'] });
  });

  test('an error page in place of the newest snapshot is a warning', async () => {
    write('mine/etcd-2.db', '<html>403</html>');
    write('mine/etcd-1.db', intact, 2);
    expect(await runWithBackupPath()).toMatchObject({
      verdict: 'warning',
      summary: expect.stringContaining('etcd-2.db is not a snapshot'),
    });
  });

  test('the live database is not a backup, but a copy of it is', async () => {
    write('mine/etcd/member/snap/db', intact.subarray(0, -32));
    expect((await runWithBackupPath({ dataDir: join(mine, 'etcd') })).states).toEqual([]);
    expect((await run({}, join(mine, 'etcd'))).states).toEqual([]);
    expect((await runWithBackupPath({ dataDir: directory })).states).toEqual(['intact']);
  });

  test('does not loop on symlink cycles', async () => {
    write('mine/a/snapshot.db', intact);
    symlinkSync('..', join(mine, 'a/up'));
    symlinkSync('a', join(mine, 'latest'));
    expect(await runWithBackupPath()).toMatchObject({ states: ['intact'], data: { notSearched: [] } });
  });

  test('reports when the search hits its limit', async () => {
    write(`mine/${'a/'.repeat(15)}snapshot.db`, intact);
    expect(await runWithBackupPath()).toMatchObject({
      verdict: 'unknown',
      summary: `no intact snapshot was found, but ${mine} was only partly searched`,
    });
    write('mine/old.db', intact, 50);
    expect(await runWithBackupPath()).toMatchObject({ verdict: 'warning', isIncomplete: true });
  });
});
