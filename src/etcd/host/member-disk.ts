import { dirname, join } from 'node:path';
import type { HostStats } from '../../model/sample/host-sample.ts';
import { guardedFs } from '../../system/guarded-fs/guarded-fs.ts';
import { findMountForPath } from '../../system/mount-table.ts';
import { type HostFiles, openHost } from '../discovery/host-files.ts';
import { type DataLocation, findWalOwner, resolveWalDirectory } from '../wal/wal-files.ts';
import { findBlockDevice, readProcessMounts } from './block-device.ts';
import { readDiskCounters } from './disk-stats.ts';
import { listOpenFiles } from './member-process.ts';

/** The location of a member's files, as paths that etcdoc can open. */
export type MemberDisk = {
  readonly walDirectory: string;
  /** Holds the database and the snapshots. Undefined if only the WAL is available. */
  readonly databaseDirectory: string | undefined;
  /** The WAL's block device, as named in `/proc/diskstats`. */
  readonly device: string | undefined;
  /** Where to look after the process exits. This is a guess, because a container's paths can differ from the host's. */
  readonly location?: DataLocation | undefined;
};

/** Locates a member's data through the open files of its process. */
export function findDiskByProcess(host: HostFiles, pid: number): MemberDisk | undefined {
  const files = listOpenFiles(host, pid);
  const walFile = files.find((path) => /\/[0-9a-f]{16}-[0-9a-f]{16}\.wal$/.test(path));
  if (walFile === undefined) return undefined;
  const database = files.find((path) => path.endsWith('/member/snap/db'));
  const walDir = join(host.root, dirname(walFile));
  const toLocalDirectory = (file: string) => join(host.root, 'proc', String(pid), 'root', dirname(file));
  return {
    walDirectory: toLocalDirectory(walFile),
    databaseDirectory: database && toLocalDirectory(database),
    device: findDeviceName(host, pid, walFile),
    location: database === undefined ? undefined : { dataDir: join(host.root, database, '../../..'), walDir },
  };
}

/** Returns undefined unless the WAL at `location` belongs to this member. */
export async function findDiskByPath(
  location: DataLocation | undefined,
  memberId: string,
): Promise<MemberDisk | undefined> {
  if (location === undefined || (await findWalOwner(location))?.memberId !== memberId) return undefined;
  const walDirectory = await resolveWalDirectory(location);
  let databaseDirectory: string | undefined;
  for (const path of [join(location.dataDir, 'member', 'snap'), join(location.dataDir, 'snap')])
    databaseDirectory ??= (await guardedFs.exists(path)) ? path : undefined;
  const realPath = await guardedFs.realpath(walDirectory).catch(() => undefined);
  if (realPath === undefined) return undefined;
  return { walDirectory, databaseDirectory, device: findDeviceName(openHost(), 'self', realPath) };
}

function findDeviceName(host: HostFiles, pid: number | 'self', path: string): string | undefined {
  const mounts = readProcessMounts(host, pid);
  const mount = findMountForPath(mounts, path);
  return mount && findBlockDevice(host, mounts, mount)?.name;
}

export function readDeviceStats(host: HostFiles, { device }: MemberDisk): HostStats {
  const disk = device === undefined ? undefined : readDiskCounters(host, device).get(device);
  if (disk === undefined) return {};
  return {
    diskRequests: disk.reads + disk.writes,
    diskRequestSeconds: disk.readSeconds + disk.writeSeconds,
    diskBusySeconds: disk.busySeconds,
  };
}

/** Summing file sizes takes a call per file, so it is repeated only after this time or change in disk usage. */
const recount = { ms: 60_000, bytes: 16 * 1024 * 1024 };

/** Returns a function that measures a member's files and their file systems. Unreadable values are omitted. */
export function createSpaceReader() {
  let cached: { readonly mono: number; readonly usedBytes: number; readonly bytes: number } | undefined;

  const countBytes = async (directories: readonly string[], usedBytes: number) => {
    const mono = performance.now();
    if (cached && mono - cached.mono < recount.ms && Math.abs(usedBytes - cached.usedBytes) < recount.bytes)
      return cached.bytes;
    const bytes = await sumFileSizes(directories).catch(() => undefined);
    cached = bytes === undefined ? undefined : { mono, usedBytes, bytes };
    return bytes;
  };

  return async ({ walDirectory, databaseDirectory }: MemberDisk): Promise<HostStats> => {
    if (databaseDirectory === undefined) return {};
    const directories = [databaseDirectory, walDirectory];
    // The files can belong to another user, or be gone with the process.
    const [dbFs, walFs] = await Promise.all(directories.map((path) => guardedFs.statfs(path).catch(() => undefined)));
    if (dbFs === undefined) return {};
    const isWalSeparate = walFs && walFs.blocks > 0 && walFs.blocks !== dbFs.blocks;
    const isWalFuller = isWalSeparate && walFs.bavail * walFs.bsize < dbFs.bavail * dbFs.bsize;
    const diskUsedBytes = (dbFs.blocks - dbFs.bfree) * dbFs.bsize;
    const walUsedBytes = isWalSeparate ? (walFs.blocks - walFs.bfree) * walFs.bsize : 0;
    return {
      ...(isWalFuller && { logDiskFreeBytes: walFs.bavail * walFs.bsize }),
      diskUsedBytes,
      diskBytes: diskUsedBytes + dbFs.bavail * dbFs.bsize,
      etcdDataBytes: walFs && (await countBytes(directories, diskUsedBytes + walUsedBytes)),
    };
  };
}

const blockBytes = 512;

/** Counts allocated blocks, like `du`. */
async function sumFileSizes(directories: readonly string[]): Promise<number> {
  let blocks = 0;
  for (const directory of directories)
    for (const name of await guardedFs.list(directory))
      blocks += (await guardedFs.lstat(join(directory, name)).catch(ignoreRemoved))?.blocks ?? 0;
  return blocks * blockBytes;
}

function ignoreRemoved(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error;
}
