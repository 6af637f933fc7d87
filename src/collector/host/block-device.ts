import { basename, dirname } from 'node:path';
import { type Mount, mountAt, parseMounts } from '../../system/mount-table.ts';
import type { HostFiles } from '../discovery/host-files.ts';

/** A block device, and those that it lies on: a partition on its disk, a volume on its partitions, a loop device on that of its file. */
export type BlockDevice = {
  /** As in /proc/diskstats: `sda2`, `nvme0n1p1`, `dm-0`. */
  readonly name: string;
  /** For people: with the name of the volume where it has one. */
  readonly label: string;
  readonly on: readonly BlockDevice[];
};

const deepest = 8;

/** The block device behind a mount; undefined for file systems without one: in memory, of the network, ZFS. `mounts` are those of the host. */
export function deviceOf(host: HostFiles, mounts: readonly Mount[], mount: Mount, depth = 0): BlockDevice | undefined {
  if (depth > deepest) return undefined;
  if (mount.type === 'overlay') {
    const below = mount.upper === undefined ? undefined : mountAt(mounts, mount.upper);
    return below && deviceOf(host, mounts, below, depth + 1);
  }
  const link = host.link(`/sys/dev/block/${mount.device}`);
  const name = link === undefined ? nameOfSource(host, mount.source) : basename(link);
  return name === undefined ? undefined : deviceByName(host, mounts, name, depth);
}

/** Btrfs has a number of its own, and names a device as what is mounted. */
function nameOfSource(host: HostFiles, source: string): string | undefined {
  const name = /^\/dev\/(?:mapper\/)?([^/]+)$/.exec(source)?.[1];
  if (name === undefined) return undefined;
  const names = host.list('/sys/class/block');
  return names.includes(name) ? name : names.find((one) => textOf(host, `${one}/dm/name`) === name);
}

function deviceByName(host: HostFiles, mounts: readonly Mount[], name: string, depth: number): BlockDevice {
  const volume = textOf(host, `${name}/dm/name`);
  const on = depth > deepest ? [] : devicesUnder(host, mounts, name, depth + 1);
  return { name, label: volume === undefined ? name : `${volume} (${name})`, on };
}

function devicesUnder(host: HostFiles, mounts: readonly Mount[], name: string, depth: number): BlockDevice[] {
  const named = (one: string) => deviceByName(host, mounts, one, depth);
  if (textOf(host, `${name}/partition`) !== undefined)
    return [named(basename(dirname(host.link(`/sys/class/block/${name}`) ?? name)))];
  const file = textOf(host, `${name}/loop/backing_file`);
  const mount = file === undefined ? undefined : mountAt(mounts, file);
  const device = mount && deviceOf(host, mounts, mount, depth);
  return device ? [device] : host.list(`/sys/class/block/${name}/slaves`).map(named);
}

const textOf = (host: HostFiles, path: string) => host.text(`/sys/class/block/${path}`)?.trim();

/** The device and all that it lies on, each once, itself first. */
export function layersOf(device: BlockDevice): readonly BlockDevice[] {
  const all = [device, ...device.on.flatMap(layersOf)];
  return all.filter(({ name }, index) => all.findIndex((one) => one.name === name) === index);
}

/** The disks at the bottom, by name. */
export const disksOf = (device: BlockDevice): readonly string[] =>
  layersOf(device).flatMap(({ name, on }) => (on.length === 0 ? [name] : []));

/** The file systems that a process sees; none when we may not look. */
export const mountsOf = (host: HostFiles, pid: number | 'self'): readonly Mount[] =>
  parseMounts(host.text(`/proc/${pid}/mountinfo`) ?? '');
