import { neededByEtcd } from '../../collector/etcd-files/free-room.ts';
import type { ConnectionHere } from '../../collector/write-log/connection-here.ts';
import { type DataPlace, logDirectoryOf } from '../../collector/write-log/log-owner.ts';
import type { DiskHere } from '../../model/actions/room.ts';
import { formatBytes } from '../../model/basics/format.ts';
import { guardedFs } from '../../system/guarded-fs/guarded-fs.ts';

/** Why so many bytes do not fit into a directory; undefined when they do, and when the file system does not tell. `etcd`: one that keeps its data here. */
export async function whyNoRoom(
  directory: string,
  bytes: number,
  etcd: DataPlace | undefined,
  what = 'the snapshot',
): Promise<string | undefined> {
  const { bavail, bsize, blocks } = await guardedFs.statfs(directory);
  if (blocks === 0) return undefined;
  const isShared = etcd !== undefined && (await isOnDiskOfEtcd(directory, etcd));
  const free = bavail * bsize;
  const missing = bytes + (isShared ? neededByEtcd : 0) - free;
  if (missing <= 0) return undefined;
  const forEtcd = isShared ? `, of which etcd needs ${formatBytes(neededByEtcd)}` : '';
  return `${what} needs ${formatBytes(bytes)}, but ${directory} has ${formatBytes(free)} free${forEtcd}: ${formatBytes(missing)} short`;
}

/** What a copy may take of the disk of the etcd on this host; undefined without one, and when its disk does not tell. */
export async function diskHere({ dataDir }: ConnectionHere): Promise<DiskHere | undefined> {
  const disk = dataDir === undefined ? undefined : await guardedFs.statfs(dataDir).catch(() => undefined);
  if (disk === undefined || disk.blocks === 0) return undefined;
  return { freeBytes: disk.bavail * disk.bsize - neededByEtcd };
}

async function isOnDiskOfEtcd(directory: string, etcd: DataPlace): Promise<boolean> {
  const device = (path: string) =>
    guardedFs.stat(path).then(
      ({ dev }) => dev,
      () => undefined,
    );
  const own = await device(directory);
  return (await Promise.all([etcd.dataDir, await logDirectoryOf(etcd)].map(device))).includes(own);
}
