import { expect, test } from 'vitest';
import { type HostFiles, openHost } from '../../../src/etcd/discovery/host-files.ts';
import { findFilesInMemory, findOpenDataFiles, findVolatileFiles } from '../../../src/etcd/host/volatile-files.ts';
import { makeTempDirectory } from '../../tools/diagnostics/log-files.ts';

const disk = '1 0 8:1 / / rw - ext4 /dev/sda1 rw';
const overlay = '2 0 0:50 / / rw - overlay overlay rw';
const wal = `${'0'.repeat(16)}-${'0'.repeat(16)}.wal`;
const mount = (point: string, type: string, root = '/') => `\n3 1 0:9 ${root} ${point} rw - ${type} rw`;
const [tmpfs, ext4] = ['tmpfs tmpfs', 'ext4 /dev/sda1'];

/** `texts` and `links` have the kernel's files. The descriptors 3 and 4 are the database and the WAL. */
type Layout = { mounts: string; texts?: Record<string, string>; links?: Record<string, string> };

function makeHost({ mounts, texts, links }: Layout): HostFiles {
  const allTexts: Record<string, string> = { '/proc/7/mountinfo': mounts, '/proc/self/mountinfo': disk, ...texts };
  const allLinks: Record<string, string> = {
    '/proc/7/fd/3': '/data/member/snap/db',
    '/proc/7/fd/4': `/data/member/wal/${wal}`,
    ...links,
  };
  return {
    ...openHost('/nonexistent'),
    list: (path) => (path === '/proc/7/fd' ? ['3', '4'] : []),
    readLink: (path) => allLinks[path],
    text: (path) => allTexts[path],
  };
}

const onLoopDevice = (file: string): Layout => ({
  mounts: disk + mount('/data', 'ext4 /dev/loop0'),
  links: { '/sys/dev/block/0:9': '../loop0' },
  texts: { '/sys/class/block/loop0/loop/backing_file': file, '/proc/1/mountinfo': disk + mount('/run', tmpfs) },
});

test.each<[string, string[], Layout]>([
  ['a disk', [], { mounts: disk + mount('/data2', tmpfs) }],
  ['a pod with a hostPath', [], { mounts: overlay + mount('/data', ext4, '/var/lib/etcd') }],
  ['a disk below a root in memory', [], { mounts: `1 0 0:2 / / rw - tmpfs tmpfs rw${mount('/data', ext4)}` }],
  ['a loop device on a disk', [], onLoopDevice('/var/etcd.img')],
  [
    'a disk in a chroot on tmpfs',
    [],
    {
      mounts: `1 0 0:2 /pod / rw - tmpfs tmpfs rw${mount('/data', ext4)}`,
      links: {
        '/proc/7/root': '/run/pod',
        '/proc/7/fd/3': '/run/pod/data/member/snap/db',
        '/proc/7/fd/4': `/run/pod/data/member/wal/${wal}`,
      },
    },
  ],
  ['a container without a volume', ['overlay /data'], { mounts: overlay }],
  ['the root overlay', ['root-overlay /data'], { mounts: overlay, texts: { '/proc/self/mountinfo': overlay } }],
  ['an emptyDir', ['empty-dir /data'], { mounts: overlay + mount('/data', ext4, '/pods/1/kubernetes.io~empty-dir/d') }],
  ['tmpfs', ['memory /data'], { mounts: disk + mount('/data', tmpfs) }],
  ['a bind mount from ramfs', ['memory /data'], { mounts: disk + mount('/data', 'ramfs none', '/etcd') }],
  ['zram', ['memory /data'], { mounts: disk + mount('/data', 'ext4 /dev/zram0') }],
  ['a loop device on tmpfs', ['memory /data'], onLoopDevice('/run/etcd.img')],
  [
    'a separate WAL',
    ['memory /wal WAL'],
    { mounts: disk + mount('/wal', tmpfs), links: { '/proc/7/fd/4': `/wal/${wal}` } },
  ],
  [
    'a symlink for snap',
    ['memory /run/s'],
    { mounts: disk + mount('/run', tmpfs), links: { '/proc/7/fd/3': '/run/s/db' } },
  ],
  [
    'tmpfs below a later mount',
    ['memory /data'],
    {
      mounts: `${disk + mount('/data', tmpfs)}\n4 3 8:2 / /data rw - ${ext4} rw`,
      texts: { '/proc/7/fdinfo/3': 'mnt_id:\t3\n' },
    },
  ],
  [
    'a deleted database on tmpfs',
    ['deleted /data', 'memory /data'],
    { mounts: disk + mount('/data', tmpfs), links: { '/proc/7/fd/3': '/data/member/snap/db (deleted)' } },
  ],
])('%s has the volatile storage %j', async (_, expected, layout) => {
  const host = makeHost(layout);
  const found = await findVolatileFiles(host, 7, findOpenDataFiles(host, 7) ?? expect.fail());
  expect(found.map(({ storage, path, isWal }) => `${storage} ${path}${isWal ? ' WAL' : ''}`)).toEqual(expected);
});

test.each([
  [tmpfs, 'memory'],
  [ext4, undefined],
  ['overlay overlay', undefined],
])('a pod that sees only its own mount of type %s finds %s', async (type, storage) => {
  const data = makeTempDirectory({ 'member/snap/db': '', [`member/wal/${wal}`]: '' });
  const host = makeHost({ mounts: '', texts: { '/proc/self/mountinfo': overlay + mount(data, type) } });
  const directories = { databaseDirectory: `${data}/member/snap`, walDirectory: `${data}/member/wal` };
  const files = await findFilesInMemory(host, { ...directories, device: undefined });
  expect(files).toEqual(storage && { volatileFiles: [{ storage, path: data }] });
});
