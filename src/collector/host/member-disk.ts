import { existsSync, lstatSync, readdirSync, realpathSync, statfsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { HostNumbers } from '../../model/sample/host-sample.ts';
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
export function diskOfPlace(place: DataPlace | undefined, memberId: string): MemberDisk | undefined {
  if (place === undefined || logOwnerIn(place)?.memberId !== memberId) return undefined;
  const logDirectory = logDirectoryOf(place);
  const databaseDirectory = [join(place.dataDir, 'member', 'snap'), join(place.dataDir, 'snap')].find(existsSync);
  const real = ifReadable(() => realpathSync(logDirectory));
  return { logDirectory, databaseDirectory, device: real && deviceAt(openHost(), 'self', real) };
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

/** What the files of the member take, and how full their file systems are. */
export function spaceNumbers({ logDirectory, databaseDirectory }: MemberDisk): HostNumbers {
  if (databaseDirectory === undefined) return {};
  const space = ifReadable(() => statfsSync(databaseDirectory));
  const ofLog = ifReadable(() => statfsSync(logDirectory));
  const isLogApart = space && ofLog && ofLog.blocks > 0 && ofLog.blocks !== space.blocks;
  const isLogFuller = isLogApart && ofLog.bavail * ofLog.bsize < space.bavail * space.bsize;
  return {
    ...(isLogFuller && { logDiskFreeBytes: ofLog.bavail * ofLog.bsize }),
    diskUsedBytes: space && (space.blocks - space.bfree) * space.bsize,
    diskBytes: space && (space.blocks - space.bfree + space.bavail) * space.bsize,
    etcdDataBytes: ifReadable(() => bytesIn(databaseDirectory) + bytesIn(logDirectory)),
  };
}

const blockBytes = 512;

/** As `du` counts. */
const bytesIn = (directory: string): number =>
  readdirSync(directory).reduce(
    (sum, name) => sum + (lstatSync(join(directory, name), { throwIfNoEntry: false })?.blocks ?? 0) * blockBytes,
    0,
  );

/** Its files may be those of another user, or gone with the process. */
function ifReadable<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
