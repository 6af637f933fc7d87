import { existsSync, realpathSync, statfsSync, statSync } from 'node:fs';
import { type FileHandle, open, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { neededByEtcd } from '../../collector/etcd-files/log-file.ts';
import { formatBytes } from '../../model/basics/format.ts';
import { isWritable } from '../../system/regular-file.ts';
import type { HostPlace } from '../diagnostic.ts';
import { noDataDirectory, whyNotSeen } from '../host/data-directory.ts';

/** The size of a small WAL write. */
export const writeBytes = 2300;
/** The rate limit leaves disk time for etcd. */
export const mostPerSecond = 200;
export const probeSeconds = 10;
export const mostWrites = mostPerSecond * probeSeconds;

/** The name is fixed, so that the next run removes the file if etcdoc was killed. */
export const probeName = 'etcdoc-fsync-probe';

/** Imitates WAL writes and returns the sorted fdatasync durations in seconds. Always removes its file. */
export async function probeDisk(
  directory: string,
  signal: AbortSignal,
  onSync: (count: number) => void = () => {},
): Promise<Float64Array> {
  const path = join(directory, probeName);
  await rm(path, { force: true });
  // Exclusive creation refuses to follow a symlink that someone has planted.
  const file = await open(path, 'wx', 0o600);
  try {
    return await writeAndSync(file, signal, onSync);
  } finally {
    await file.close().catch(() => {});
    await rm(path, { force: true });
  }
}

async function writeAndSync(file: FileHandle, signal: AbortSignal, onSync: (count: number) => void) {
  const latencies = new Float64Array(mostWrites);
  const block = Buffer.alloc(writeBytes, 'etcdoc ');
  // etcd preallocates its WAL files, so that a sync does not have to update the file size.
  await file.truncate(mostWrites * writeBytes);
  const started = performance.now();
  let count = 0;
  while (count < mostWrites && !signal.aborted && performance.now() - started < probeSeconds * 1000) {
    await file.write(block, 0, writeBytes, count * writeBytes);
    const before = performance.now();
    await file.datasync();
    latencies[count] = (performance.now() - before) / 1000;
    count += 1;
    onSync(count);
    const aheadMs = (count / mostPerSecond) * 1000 - (performance.now() - started);
    if (aheadMs > 1) await pause(aheadMs);
  }
  return latencies.subarray(0, count).sort();
}

export type ProbePlace = { readonly directory: string } | { readonly why: string };

/**
 * Finds a writable directory on the WAL's file system. Tries the parent of the data directory, the data directory, and
 * the parent of a separate WAL directory. Uses the WAL directory itself only if it is a mount point; etcd ignores
 * unknown files there.
 */
export function findPlace({ dataDir, walDir, isUnchecked, why }: Omit<HostPlace, 'root' | 'clientPorts'>): ProbePlace {
  if (dataDir === undefined) return { why: why ?? noDataDirectory };
  if (isUnchecked)
    return {
      why: `cannot verify that ${dataDir} belongs to this etcd: run as root, or pass --data-dir`,
    };
  try {
    const real = realpathSync(dataDir);
    const wal = walDir === undefined ? resolveWalDir(real) : realpathSync(walDir);
    const { dev } = statSync(wal);
    // The WAL's parent is usually `member`, which is reserved for etcd.
    const candidates = [dirname(real), real, dirname(wal)].filter((path) => !isMemberDir(path));
    const isMountPoint = wal !== real && statSync(dirname(wal)).dev !== dev;
    // The `/.` also checks the search permission, which creating a file requires.
    const directory = [...candidates, ...(isMountPoint ? [wal] : [])].find(
      (path) => statSync(path).dev === dev && isWritable(`${path}/.`),
    );
    if (directory !== undefined) {
      const { bavail, bsize } = statfsSync(directory);
      if (bavail * bsize >= neededByEtcd) return { directory };
      return { why: `${directory} has only ${formatBytes(bavail * bsize)} free, which etcd needs` };
    }
    return {
      why: `cannot write next to ${walDir ?? dataDir}: run as root, or mount the directory read-write in the container`,
    };
  } catch (error) {
    return { why: whyNotSeen((error as NodeJS.ErrnoException).path ?? dataDir, error) };
  }
}

/** `wal` can be a symlink to another disk. Falls back to the data directory if the WAL is missing or unreadable. */
function resolveWalDir(dataDir: string): string {
  try {
    return realpathSync([join(dataDir, 'wal')].find(existsSync) ?? join(dataDir, 'member', 'wal'));
  } catch {
    return dataDir;
  }
}

const isMemberDir = (path: string) => basename(path) === 'member' || existsSync(join(path, 'snap', 'db'));
