import { neededByEtcd } from '../../collector/etcd-files/free-room.ts';
import type { ConnectionHere } from '../../collector/write-log/connection-here.ts';
import { type DataPlace, logDirectoryOf } from '../../collector/write-log/log-owner.ts';
import type { DiskHere } from '../../model/actions/room.ts';
import { formatBytes } from '../../model/basics/format.ts';
import { guardedFs } from '../../system/guarded-fs/guarded-fs.ts';

/**
 * Returns an error message if the bytes do not fit, or undefined if they fit or the free space is unknown. Keeps a
 * reserve if the directory shares a disk with the local `etcd`.
 */
export async function whyNoRoom(
  directory: string,
  bytes: number,
  etcd: DataPlace | undefined,
  subject = 'the snapshot',
): Promise<string | undefined> {
  const { bavail, bsize, blocks } = await guardedFs.statfs(directory);
  if (blocks === 0) return undefined;
  const isShared = etcd !== undefined && (await isOnEtcdDisk(directory, etcd));
  const free = bavail * bsize;
  const missing = bytes + (isShared ? neededByEtcd : 0) - free;
  if (missing <= 0) return undefined;
  const reserveNote = isShared ? `, of which etcd needs ${formatBytes(neededByEtcd)}` : '';
  return `${subject} needs ${formatBytes(bytes)}, but ${directory} has ${formatBytes(free)} free${reserveNote}: ${formatBytes(missing)} short`;
}

/** Returns the space available for a copy on the local etcd's disk, or undefined if that is unknown. */
export async function diskHere({ dataDir }: ConnectionHere): Promise<DiskHere | undefined> {
  const disk = dataDir === undefined ? undefined : await guardedFs.statfs(dataDir).catch(() => undefined);
  if (disk === undefined || disk.blocks === 0) return undefined;
  return { freeBytes: disk.bavail * disk.bsize - neededByEtcd };
}

async function isOnEtcdDisk(directory: string, etcd: DataPlace): Promise<boolean> {
  const readDevice = (path: string) =>
    guardedFs.stat(path).then(
      ({ dev }) => dev,
      () => undefined,
    );
  const targetDevice = await readDevice(directory);
  return (await Promise.all([etcd.dataDir, await logDirectoryOf(etcd)].map(readDevice))).includes(targetDevice);
}
