import { basename, dirname } from 'node:path';
import { expect, test } from 'vitest';
import { type HostFiles, openHost } from '../../../src/etcd/discovery/host-files.ts';
import { findClosedData, readRestrictedCredentials } from '../../../src/etcd/host/data-access.ts';

type Entry = { uid: number; gid: number; mode: number };

const nameWal = (number: number) => `${String(number).padStart(16, '0')}-${'0'.repeat(16)}.wal`;
const [data, db, snap] = ['/var/lib/etcd', '/var/lib/etcd/member/snap/db', '/var/lib/etcd/member/snap/2-5.snap'];
const [oldWal, newWal] = [`/wal/${nameWal(0)}`, `/wal/${nameWal(1)}`];
const directories = [data, `${data}/member`, `${data}/member/snap`, '/wal'];
const own = (mode: number): Entry => ({ uid: 998, gid: 998, mode });
const root = (mode: number, gid = 0): Entry => ({ uid: 0, gid, mode });

function findClosed(changes: Record<string, Entry>, { uid = 998, capabilities = '0' } = {}) {
  const entries: Record<string, Entry> = {
    '/var/lib': root(0o755),
    ...Object.fromEntries(directories.map((path) => [path, own(0o700)])),
    ...Object.fromEntries([db, snap, oldWal, newWal].map((path) => [path, own(0o600)])),
    ...changes,
  };
  const ids = `\t${uid}`.repeat(4);
  const status = `Uid:${ids}\nGid:${ids}\nGroups:\t50 60 \nCapEff:\t${capabilities.padStart(16, '0')}\n`;
  const host: HostFiles = {
    ...openHost('/nonexistent'),
    stat: (path) => entries[path],
    list: (directory) => Object.keys(entries).flatMap((path) => (dirname(path) === directory ? basename(path) : [])),
    text: (path) => (path === '/etc/passwd' ? 'etcd:x:998:998::/:' : status),
  };
  const credentials = readRestrictedCredentials(host, 7);
  return (
    credentials && findClosedData(host, { dataDir: data, walDir: '/wal', firstLockedWal: nameWal(1) }, credentials)
  );
}

test.each<[string, Entry]>([
  ['/var/lib', root(0o700)],
  ...directories.map((path): [string, Entry] => [path, root(0o755)]),
  [db, root(0o644)],
  [db, own(0o400)],
  [db, root(0o640, 60)],
  [snap, root(0o600)],
  [oldWal, root(0o600)],
  [newWal, root(0o644)],
  ['/wal/0.tmp', root(0o600)],
])('etcd cannot use %s with %j', (file, entry) => {
  expect(findClosed({ [file]: entry })).toEqual({
    file,
    user: 'etcd',
    dataDir: file.startsWith('/wal') ? '/wal' : data,
  });
});

test.each<[string, Record<string, Entry>]>([
  ['its own files', {}],
  ['files of its primary group', { [data]: root(0o770, 998), [db]: root(0o660, 998) }],
  ['files of a supplementary group', { [db]: root(0o660, 60) }],
  ['files that everyone can write', { [db]: root(0o666) }],
  ['files that it only reads', { [snap]: root(0o644), [oldWal]: root(0o644), '/var/lib': root(0o711) }],
  ['a directory with a backup of root', { [`${db}.bak`]: root(0o600), '/wal/lost+found': root(0o700) }],
])('etcd can use %s', (_, changes) => {
  expect(findClosed(changes)).toBeUndefined();
});

test('root can use all files, unless it has dropped its capabilities', () => {
  expect(findClosed({}, { uid: 0, capabilities: '1ffffffffff' })).toBeUndefined();
  expect(findClosed({}, { uid: 0 })).toMatchObject({ file: data, user: '0' });
});

test('the bits of another group can be an ACL, but do not hide a certain fault', () => {
  expect(findClosed({ [data]: root(0o770) })).toMatchObject({ file: data, needsAcl: true });
  expect(findClosed({ [data]: root(0o770), [db]: root(0o600) })).toEqual({ file: db, user: 'etcd', dataDir: data });
});
