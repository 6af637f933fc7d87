import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openHost } from '../../../src/etcd/discovery/host-files.ts';
import {
  findBlockDevice,
  listDeviceLayers,
  listPhysicalDisks,
  readProcessMounts,
} from '../../../src/etcd/host/block-device.ts';
import { findMountForPath, type MountInfo } from '../../../src/system/mount-table.ts';

const root = mkdtempSync(join(tmpdir(), 'etcdoc-block-'));
const host = openHost(root);
afterAll(() => rmSync(root, { recursive: true, force: true }));

function write(path: string, text: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
}

/** A device as sysfs has it: its directory, and links by number and by name. */
function writeDevice(number: string, path: string, files: Readonly<Record<string, string>> = {}): void {
  const name = path.split('/').at(-1);
  mkdirSync(join(root, '/sys/devices', path), { recursive: true });
  for (const folder of ['/sys/dev/block', '/sys/class/block']) mkdirSync(join(root, folder), { recursive: true });
  symlinkSync(`../../devices/${path}`, join(root, `/sys/dev/block/${number}`));
  symlinkSync(`../../devices/${path}`, join(root, `/sys/class/block/${name}`));
  for (const [file, text] of Object.entries(files)) write(`/sys/devices/${path}/${file}`, `${text}\n`);
}

const mountinfo = `21 1 252:0 / / rw,relatime shared:1 - ext4 /dev/mapper/vg-root rw
22 21 259:2 / /var/lib/etcd rw,relatime shared:2 master:3 - xfs /dev/nvme0n1p2 rw
23 21 0:40 /sub /data rw - btrfs /dev/sda3 rw,subvolid=256
24 21 0:50 / /run rw - tmpfs tmpfs rw
25 21 0:60 / /merged rw - overlay overlay rw,lowerdir=/l,upperdir=/var/lib/etcd/upper,workdir=/w
26 21 7:1 / /with\\040space rw - ext4 /dev/loop1 rw
`;

let mounts: readonly MountInfo[] = [];
beforeAll(() => {
  writeDevice('8:0', 'pci0/ata1/block/sda');
  writeDevice('8:3', 'pci0/ata1/block/sda/sda3', { partition: '3' });
  writeDevice('259:0', 'pci0/nvme/nvme0/nvme0n1');
  writeDevice('259:2', 'pci0/nvme/nvme0/nvme0n1/nvme0n1p2', { partition: '2' });
  writeDevice('252:0', 'virtual/block/dm-0', { 'dm/name': 'vg-root' });
  mkdirSync(join(root, '/sys/devices/virtual/block/dm-0/slaves/sda3'), { recursive: true });
  writeDevice('7:1', 'virtual/block/loop1', { 'loop/backing_file': '/images/disk.img' });
  write('/proc/self/mountinfo', mountinfo);
  mounts = readProcessMounts(host, 'self');
});

test.each([
  ['a partition of NVMe', '/var/lib/etcd/member', ['nvme0n1p2', 'nvme0n1'], 'nvme0n1'],
  ['a volume', '/var/lib/etcdata', ['vg-root (dm-0)', 'sda3', 'sda'], 'sda'],
  ['Btrfs', '/data/etcd', ['sda3', 'sda'], 'sda'],
  ['the file of a loop device', '/with space/etcd', ['loop1', 'vg-root (dm-0)', 'sda3', 'sda'], 'sda'],
  ['the upper directory of a container', '/merged/var', ['nvme0n1p2', 'nvme0n1'], 'nvme0n1'],
])('resolves %s to its disk', (_, path, layers, disk) => {
  const mount = findMountForPath(mounts, path);
  const found = mount && findBlockDevice(host, mounts, mount);
  expect(found && listDeviceLayers(found).map(({ label }) => label)).toEqual(layers);
  expect(found && listPhysicalDisks(found)).toEqual([disk]);
});

test('memory-backed storage has no disk', () => {
  const mount = findMountForPath(mounts, '/run/etcd');
  expect(mount?.type).toBe('tmpfs');
  expect(mount && findBlockDevice(host, mounts, mount)).toBeUndefined();
});
