import { type FileHandle, open, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { EtcdDirectories } from '../../../etcd/discovery/etcd-location.ts';
import { etcdReserveBytes } from '../../../etcd/files/wal-file.ts';
import { describeDataDirError, explainNoDataDir } from '../../../etcd/host/data-directory.ts';
import { deferredFs, runUnlessHung } from '../../../system/guarded-fs/deferred-fs.ts';
import { guardedFs } from '../../../system/guarded-fs/guarded-fs.ts';
import { isWritable, pathExists } from '../../../system/regular-file.ts';
import { formatBytes } from '../../../util/format.ts';

/** The size of a small WAL write. */
export const probeWriteBytes = 2300;
/** The rate limit leaves disk time for etcd. */
export const maxProbeRate = 200;
export const probeSeconds = 10;
export const maxProbeWrites = maxProbeRate * probeSeconds;

/** The name is fixed, so that the next run removes the file if etcdoc was killed. */
export const probeFileName = 'etcdoc-fsync-probe';

/** Imitates WAL writes and returns the sorted fdatasync durations in seconds. Always removes its file. */
export async function probeDisk(
  directory: string,
  signal: AbortSignal,
  onSync: (count: number) => void = () => {},
): Promise<Float64Array> {
  const path = join(directory, probeFileName);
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
  const latencies = new Float64Array(maxProbeWrites);
  const block = Buffer.alloc(probeWriteBytes, 'etcdoc ');
  // etcd preallocates its WAL files, so that a sync does not have to update the file size.
  await file.truncate(maxProbeWrites * probeWriteBytes);
  const started = performance.now();
  let count = 0;
  while (count < maxProbeWrites && !signal.aborted && performance.now() - started < probeSeconds * 1000) {
    await file.write(block, 0, probeWriteBytes, count * probeWriteBytes);
    const before = performance.now();
    await file.datasync();
    latencies[count] = (performance.now() - before) / 1000;
    count += 1;
    onSync(count);
    const aheadMs = (count / maxProbeRate) * 1000 - (performance.now() - started);
    if (aheadMs > 1) await sleep(aheadMs);
  }
  return latencies.subarray(0, count).sort();
}

export type ProbeTarget = { readonly directory: string } | { readonly problem: string };

/**
 * Finds a writable directory on the WAL's file system. Tries the parent of the data directory, the data directory, and
 * the parent of a separate WAL directory. Uses the WAL directory itself only if it is a mount point; etcd ignores
 * unknown files there.
 */
export async function findProbeTarget(location: EtcdDirectories): Promise<ProbeTarget> {
  const { dataDir, walDir, isUnverified } = location;
  if (dataDir === undefined) return { problem: explainNoDataDir(location) };
  if (isUnverified)
    return { problem: `cannot verify that ${dataDir} belongs to this etcd: run as root, or pass --data-dir` };
  try {
    const directory = await runUnlessHung(() => pickDirectory(dataDir, walDir));
    if (directory !== undefined) {
      const { bavail, bsize } = await guardedFs.statfs(directory);
      if (bavail * bsize >= etcdReserveBytes) return { directory };
      return { problem: `${directory} has only ${formatBytes(bavail * bsize)} free, which etcd needs` };
    }
    return {
      problem: `cannot write next to ${walDir ?? dataDir}: run as root, or mount the directory read-write in the container`,
    };
  } catch (error) {
    return { problem: describeDataDirError((error as NodeJS.ErrnoException).path ?? dataDir, error) };
  }
}

function pickDirectory(dataDir: string, walDir: string | undefined): string | undefined {
  const real = deferredFs.realpath(dataDir);
  const wal = walDir === undefined ? resolveWalDir(real) : deferredFs.realpath(walDir);
  const dev = deferredFs.stat(wal)?.dev;
  // The WAL's parent is usually `member`, which is reserved for etcd.
  const candidates = [dirname(real), real, dirname(wal)].filter((path) => !isMemberDir(path));
  const isMountPoint = wal !== real && deferredFs.stat(dirname(wal))?.dev !== dev;
  // The `/.` also checks the search permission, which creating a file requires.
  return [...candidates, ...(isMountPoint ? [wal] : [])].find(
    (path) => deferredFs.stat(path)?.dev === dev && isWritable(`${path}/.`),
  );
}

/** `wal` can be a symlink to another disk. Falls back to the data directory if the WAL is missing or unreadable. */
function resolveWalDir(dataDir: string): string {
  try {
    return deferredFs.realpath([join(dataDir, 'wal')].find(pathExists) ?? join(dataDir, 'member', 'wal'));
  } catch {
    return dataDir;
  }
}

const isMemberDir = (path: string) => basename(path) === 'member' || pathExists(join(path, 'snap', 'db'));
