import { dirname, join } from 'node:path';
import type { HostNumbers } from '../../model/sample/host-sample.ts';
import { guardedFs } from '../../system/guarded-fs/guarded-fs.ts';
import { mountAt } from '../../system/mount-table.ts';
import { type HostFiles, openHost } from '../discovery/host-files.ts';
import { type DataPlace, logDirectoryOf, logOwnerIn } from '../write-log/log-owner.ts';
import { deviceOf, mountsOf } from './block-device.ts';
import { readDisks } from './disk-statistics.ts';
import { openFilesOf } from './member-process.ts';

/** Where a member keeps its files; the paths can be opened from here. */
export type MemberDisk = {
  readonly logDirectory: string;
  /** That of the database and the snapshots; undefined where only the log is at hand. */
  readonly databaseDirectory: string | undefined;
  /** The block device of the log, as `/proc/diskstats` names it. */
  readonly device: string | undefined;
  /** Where they may be found when its process is gone: in a container the same paths may be others. */
  readonly place?: DataPlace | undefined;
};

/** By the files that its process has open. */
export function diskOfProcess(host: HostFiles, pid: number): MemberDisk | undefined {
  const files = openFilesOf(host, pid);
  const log = files.find((path) => /\/[0-9a-f]{16}-[0-9a-f]{16}\.wal$/.test(path));
  if (log === undefined) return undefined;
  const database = files.find((path) => path.endsWith('/member/snap/db'));
  const fromHere = (file: string) => join(host.root, 'proc', String(pid), 'root', dirname(file));
  return {
    logDirectory: fromHere(log),
    databaseDirectory: database && fromHere(database),
    device: deviceAt(host, pid, log),
    place:
      database === undefined
        ? undefined
        : { dataDir: join(host.root, database, '../../..'), walDir: join(host.root, dirname(log)) },
  };
}

/** By a directory that is known, if its log is that of this member. */
export async function diskOfPlace(place: DataPlace | undefined, memberId: string): Promise<MemberDisk | undefined> {
  if (place === undefined || (await logOwnerIn(place))?.memberId !== memberId) return undefined;
  const logDirectory = await logDirectoryOf(place);
  let databaseDirectory: string | undefined;
  for (const path of [join(place.dataDir, 'member', 'snap'), join(place.dataDir, 'snap')])
    databaseDirectory ??= (await guardedFs.exists(path)) ? path : undefined;
  const real = await guardedFs.realpath(logDirectory).catch(() => undefined);
  return real === undefined
    ? undefined
    : { logDirectory, databaseDirectory, device: deviceAt(openHost(), 'self', real) };
}

function deviceAt(host: HostFiles, pid: number | 'self', path: string): string | undefined {
  const mounts = mountsOf(host, pid);
  const mount = mountAt(mounts, path);
  return mount && deviceOf(host, mounts, mount)?.name;
}

/** What the device of the log has done. */
export function deviceNumbers(host: HostFiles, { device }: MemberDisk): HostNumbers {
  const disk = device === undefined ? undefined : readDisks(host, device).get(device);
  if (disk === undefined) return {};
  return {
    diskRequests: disk.reads + disk.writes,
    diskRequestSeconds: disk.readSeconds + disk.writeSeconds,
    diskBusySeconds: disk.busySeconds,
  };
}

/** Adding up the files takes a call for each one, so it is repeated only after this time, or when the disk usage has changed by this much. */
const recount = { ms: 60_000, bytes: 16 * 1024 * 1024 };

/** Returns a function that measures the size of a member's files and the usage of their file systems. What cannot be read is left out. */
export function createSpaceReader() {
  let counted: { readonly mono: number; readonly usedBytes: number; readonly bytes: number } | undefined;

  const countBytes = async (directories: readonly string[], usedBytes: number) => {
    const mono = performance.now();
    if (counted && mono - counted.mono < recount.ms && Math.abs(usedBytes - counted.usedBytes) < recount.bytes)
      return counted.bytes;
    const bytes = await bytesIn(directories).catch(() => undefined);
    counted = bytes === undefined ? undefined : { mono, usedBytes, bytes };
    return bytes;
  };

  return async ({ logDirectory, databaseDirectory }: MemberDisk): Promise<HostNumbers> => {
    if (databaseDirectory === undefined) return {};
    const directories = [databaseDirectory, logDirectory];
    // The files can belong to another user, or be gone with the process.
    const [space, ofLog] = await Promise.all(directories.map((path) => guardedFs.statfs(path).catch(() => undefined)));
    if (space === undefined) return {};
    const isLogApart = ofLog && ofLog.blocks > 0 && ofLog.blocks !== space.blocks;
    const isLogFuller = isLogApart && ofLog.bavail * ofLog.bsize < space.bavail * space.bsize;
    const diskUsedBytes = (space.blocks - space.bfree) * space.bsize;
    const logUsedBytes = isLogApart ? (ofLog.blocks - ofLog.bfree) * ofLog.bsize : 0;
    return {
      ...(isLogFuller && { logDiskFreeBytes: ofLog.bavail * ofLog.bsize }),
      diskUsedBytes,
      diskBytes: diskUsedBytes + space.bavail * space.bsize,
      etcdDataBytes: ofLog && (await countBytes(directories, diskUsedBytes + logUsedBytes)),
    };
  };
}

const blockBytes = 512;

/** As `du` counts. */
async function bytesIn(directories: readonly string[]): Promise<number> {
  let blocks = 0;
  for (const directory of directories)
    for (const name of await guardedFs.list(directory))
      blocks += (await guardedFs.lstat(join(directory, name)).catch(ignoreRemoved))?.blocks ?? 0;
  return blocks * blockBytes;
}

function ignoreRemoved(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error;
}
