import { dirname, join } from 'node:path';
import type { StartFiles, VolatileData } from '../../model/sample/host-sample.ts';
import { guardedFs } from '../../system/guarded-fs/guarded-fs.ts';
import { findMountForPath, type MountInfo } from '../../system/mount-table.ts';
import { shorten } from '../../util/shorten.ts';
import type { HostFiles } from '../discovery/host-files.ts';
import { isInMemory, readProcessMounts } from './block-device.ts';
import type { MemberDisk } from './member-disk.ts';
import { listDescriptors } from './member-process.ts';

/** `path` is the one that the process sees, with all symlinks resolved. */
type OpenFile = { readonly fd: string; readonly path: string; readonly isUnlinked: boolean };

/** The WAL files are sorted, oldest first. */
export type OpenDataFiles = { readonly databases: readonly OpenFile[]; readonly walFiles: readonly OpenFile[] };

/** Returns undefined if the process has no open WAL, or if permission is denied. */
export function findOpenDataFiles(host: HostFiles, pid: number): OpenDataFiles | undefined {
  // The links of a process in a chroot start with the path of that root.
  const root = host.readLink(`/proc/${pid}/root`);
  const files = listDescriptors(host, pid).map(({ fd, path: link }): OpenFile => {
    const path = link.replace(/ \(deleted\)$/, '');
    return {
      fd,
      path: root && path.startsWith(`${root}/`) ? path.slice(root.length) : path,
      isUnlinked: path !== link,
    };
  });
  const walFiles = files
    .filter(({ path }) => /\/[0-9a-f]{16}-[0-9a-f]{16}\.wal$/.test(path))
    .toSorted((a, b) => (a.path < b.path ? -1 : 1));
  // `member` and `snap` can be symlinks, so the names of the directories prove nothing.
  return walFiles.length === 0 ? undefined : { databases: files.filter(({ path }) => path.endsWith('/db')), walFiles };
}

/** Finds the storage of the database and the WAL that does not survive every restart. */
export async function findVolatileFiles(
  host: HostFiles,
  pid: number,
  { databases, walFiles }: OpenDataFiles,
): Promise<readonly VolatileData[]> {
  const mounts = readProcessMounts(host, pid);
  const found = new Map<VolatileData['storage'], VolatileData>();
  // Older WAL files are purged in normal operation.
  for (const file of [...databases, ...walFiles.slice(-1)]) {
    const mount = findMountOfFile(host, pid, mounts, file);
    // A snapshot from the leader replaces the open database, so an unlinked file alone is no proof.
    const isDeleted =
      file.isUnlinked && (await guardedFs.exists(join(host.root, `proc/${pid}/root`, file.path))) === false;
    const isWal = databases.length > 0 && !databases.includes(file);
    for (const storage of [isDeleted ? 'deleted' : undefined, mount && classifyMount(host, mount, file.path)] as const)
      if (storage && !found.has(storage)) found.set(storage, toVolatileData(storage, dirname(file.path), isWal));
  }
  return [...found.values()];
}

/**
 * Without access to the process, etcdoc's own mount of the data still shows whether it is in memory. It says nothing
 * about etcd's container, so any other mount gives no result.
 */
export async function findFilesInMemory(own: HostFiles, disk: MemberDisk): Promise<StartFiles | undefined> {
  const { databaseDirectory, walDirectory } = disk;
  // etcdoc's mounts do not apply to a path that leads through a process.
  if (databaseDirectory === undefined || /\/proc\/\d+\/root\//.test(walDirectory)) return undefined;
  const mounts = readProcessMounts(own, 'self');
  for (const directory of [databaseDirectory, walDirectory]) {
    const path = await guardedFs.realpath(directory);
    const mount = findMountForPath(mounts, path);
    if (mount && isInMemory(own, mount))
      return { volatileFiles: [toVolatileData('memory', path, directory === walDirectory)] };
  }
  return undefined;
}

const toVolatileData = (storage: VolatileData['storage'], directory: string, isWal: boolean): VolatileData =>
  isWal
    ? { storage, path: shorten(directory), isWal }
    : { storage, path: shorten(directory.replace(/\/member\/(snap|wal)$/, '')) };

/** The mount ID is exact even if a later mount hides the file, or its mount. */
function findMountOfFile(host: HostFiles, pid: number, mounts: readonly MountInfo[], { fd, path }: OpenFile) {
  const mountId = /^mnt_id:\s*(\d+)/m.exec(host.text(`/proc/${pid}/fdinfo/${fd}`) ?? '')?.[1];
  const findById = (table: readonly MountInfo[]) => table.find(({ id }) => id === mountId);
  // The table of a process in a chroot lacks the mount that contains its root.
  return findById(mounts) ?? findById(readProcessMounts(host, 1)) ?? findMountForPath(mounts, path);
}

function classifyMount(host: HostFiles, mount: MountInfo, path: string): VolatileData['storage'] | undefined {
  // A mount shared with etcdoc or init is one of the host, and not of etcd's container.
  const isShared = (point: string) =>
    [readProcessMounts(host, 'self'), readProcessMounts(host, 1)].some((table) => {
      const other = findMountForPath(table, point);
      return other?.device === mount.device && other.root === mount.root;
    });
  if (mount.root.includes('/kubernetes.io~empty-dir/') && !isShared(path)) return 'empty-dir';
  if (mount.type !== 'overlay' && mount.type !== 'fuse.fuse-overlayfs')
    return isInMemory(host, mount) ? 'memory' : undefined;
  // A bind mount from an overlay is a volume of a nested container, and outlives that container.
  return mount.root !== '/' || isShared('/') ? 'root-overlay' : 'overlay';
}
