import { basename, dirname } from 'node:path';
import { findMountForPath, type MountInfo, parseMounts } from '../../system/mount-table.ts';
import type { HostFiles } from '../discovery/host-files.ts';

/** A block device and the devices under it, such as a partition's disk or a volume's partitions. */
export type BlockDevice = {
  /** As in /proc/diskstats: `sda2`, `nvme0n1p1`, `dm-0`. */
  readonly name: string;
  /** Display name, which includes the volume name if there is one. */
  readonly label: string;
  readonly lowerDevices: readonly BlockDevice[];
};

const maxDepth = 8;

/** Returns undefined for file systems without a device (tmpfs, NFS, ZFS). `mounts` are the host's mounts. */
export function findBlockDevice(
  host: HostFiles,
  mounts: readonly MountInfo[],
  mount: MountInfo,
  depth = 0,
): BlockDevice | undefined {
  if (depth > maxDepth) return undefined;
  if (mount.type === 'overlay') {
    const upperMount = mount.upperDir === undefined ? undefined : findMountForPath(mounts, mount.upperDir);
    return upperMount && findBlockDevice(host, mounts, upperMount, depth + 1);
  }
  const link = host.readLink(`/sys/dev/block/${mount.device}`);
  const name = link === undefined ? findSourceDevice(host, mount.source) : basename(link);
  return name === undefined ? undefined : readDevice(host, mounts, name, depth);
}

/** Btrfs has an anonymous device number, so its device is found through the mount source. */
function findSourceDevice(host: HostFiles, source: string): string | undefined {
  const name = /^\/dev\/(?:mapper\/)?([^/]+)$/.exec(source)?.[1];
  if (name === undefined) return undefined;
  const names = host.list('/sys/class/block');
  return names.includes(name) ? name : names.find((device) => readAttribute(host, `${device}/dm/name`) === name);
}

function readDevice(host: HostFiles, mounts: readonly MountInfo[], name: string, depth: number): BlockDevice {
  const volume = readAttribute(host, `${name}/dm/name`);
  const lowerDevices = depth > maxDepth ? [] : readLowerDevices(host, mounts, name, depth + 1);
  return { name, label: volume === undefined ? name : `${volume} (${name})`, lowerDevices };
}

function readLowerDevices(host: HostFiles, mounts: readonly MountInfo[], name: string, depth: number): BlockDevice[] {
  const readLower = (lowerName: string) => readDevice(host, mounts, lowerName, depth);
  if (readAttribute(host, `${name}/partition`) !== undefined)
    return [readLower(basename(dirname(host.readLink(`/sys/class/block/${name}`) ?? name)))];
  const file = readAttribute(host, `${name}/loop/backing_file`);
  const mount = file === undefined ? undefined : findMountForPath(mounts, file);
  const device = mount && findBlockDevice(host, mounts, mount, depth);
  return device ? [device] : host.list(`/sys/class/block/${name}/slaves`).map(readLower);
}

const readAttribute = (host: HostFiles, path: string) => host.text(`/sys/class/block/${path}`)?.trim();

/** Lists the device, then every device under it, without duplicates. */
export function listDeviceLayers(device: BlockDevice): readonly BlockDevice[] {
  const layers = [device, ...device.lowerDevices.flatMap(listDeviceLayers)];
  return layers.filter(({ name }, index) => layers.findIndex((layer) => layer.name === name) === index);
}

/** Names the disks at the bottom of the device stack. */
export const listPhysicalDisks = (device: BlockDevice): readonly string[] =>
  listDeviceLayers(device).flatMap(({ name, lowerDevices }) => (lowerDevices.length === 0 ? [name] : []));

const memoryTypes = ['tmpfs', 'ramfs', 'devtmpfs', 'rootfs'];

/** Whether a mount is a memory file system, or has only RAM disks and files in memory below it. */
export function isInMemory(host: HostFiles, mount: MountInfo): boolean {
  if (memoryTypes.includes(mount.type)) return true;
  // The path of a loop device's file is one of the host.
  const mounts = readProcessMounts(host, 1);
  const isRamDisk = (name: string): boolean => {
    const file = readAttribute(host, `${name}/loop/backing_file`);
    const backingType = file && findMountForPath(mounts, file)?.type;
    return /^z?ram\d/.test(name) || memoryTypes.includes(backingType ?? '');
  };
  const device = findBlockDevice(host, mounts, mount);
  return device ? listPhysicalDisks(device).every(isRamDisk) : /^\/dev\/z?ram\d/.test(mount.source);
}

/** Returns no mounts if permission is denied. */
export const readProcessMounts = (host: HostFiles, pid: number | 'self'): readonly MountInfo[] =>
  parseMounts(host.text(`/proc/${pid}/mountinfo`) ?? '');
