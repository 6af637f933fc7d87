import { etcdReserveBytes } from '../../etcd/files/wal-file.ts';
import { type LocalConnection, toDataLocation } from '../../etcd/wal/local-connection.ts';
import { type DataLocation, findWalOwner, resolveWalDirectory } from '../../etcd/wal/wal-files.ts';
import type { LocalDiskSpace } from '../../model/actions/space.ts';
import { guardedFs } from '../../system/guarded-fs/guarded-fs.ts';
import { formatBytes } from '../../util/format.ts';

/**
 * Returns an error message if the bytes do not fit, or undefined if they fit or the free space is unknown. Keeps a
 * reserve if the directory shares a disk with the local `etcd`.
 */
export async function checkFreeSpace(
  directory: string,
  bytes: number,
  etcd: DataLocation | undefined,
): Promise<string | undefined> {
  const { bavail, bsize, blocks } = await guardedFs.statfs(directory);
  if (blocks === 0) return undefined;
  const isShared = etcd !== undefined && (await isOnEtcdDisk(directory, etcd));
  const free = bavail * bsize;
  const missing = bytes + (isShared ? etcdReserveBytes : 0) - free;
  if (missing <= 0) return undefined;
  const reserveNote = isShared ? `, of which etcd needs ${formatBytes(etcdReserveBytes)}` : '';
  return `the snapshot needs ${formatBytes(bytes)}, but ${directory} has ${formatBytes(free)} free${reserveNote}: ${formatBytes(missing)} short`;
}

/** Returns undefined if no etcd on this host is known, or its disk cannot be measured. */
export async function readLocalDisk(connection: LocalConnection): Promise<LocalDiskSpace | undefined> {
  const etcd = toDataLocation(connection);
  const disk = etcd && (await guardedFs.statfs(etcd.dataDir).catch(() => undefined));
  if (disk === undefined || disk.blocks === 0) return undefined;
  return { freeBytes: disk.bavail * disk.bsize, reserveBytes: etcdReserveBytes, owner: await findWalOwner(etcd) };
}

async function isOnEtcdDisk(directory: string, etcd: DataLocation): Promise<boolean> {
  const readDevice = async (path: string) => (await guardedFs.stat(path).catch(() => undefined))?.dev;
  const targetDevice = await readDevice(directory);
  return (await Promise.all([etcd.dataDir, await resolveWalDirectory(etcd)].map(readDevice))).includes(targetDevice);
}
