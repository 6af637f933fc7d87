import { join } from 'node:path';
import { guardedFs } from '../../system/guarded-fs/guarded-fs.ts';
import { findMountForPath, type MountInfo } from '../../system/mount-table.ts';
import type { EtcdDirectories, EtcdLocation } from '../discovery/etcd-location.ts';
import { openHost } from '../discovery/host-files.ts';
import { canSeePath } from '../discovery/visibility.ts';
import { type BlockDevice, findBlockDevice, readProcessMounts } from './block-device.ts';
import { describeDataDirError, explainNoDataDir } from './data-directory.ts';
import { watchDiskWriters } from './disk-writers.ts';
import { openKernelFiles } from './kernel-files.ts';

type WalDevice = { readonly dataDir: string; readonly device: BlockDevice; readonly mounts: readonly MountInfo[] };

/** Finds the device of the WAL, because that is the one etcd waits for. */
export async function findWalDevice(location: EtcdDirectories): Promise<WalDevice | { readonly problem: string }> {
  const dataDir = location.walDir ?? findVisibleDirectory(location);
  if (dataDir === undefined) return { problem: explainNoDataDir(location) };
  const local = openHost();
  const mounts = readProcessMounts(local, 'self');
  let mount: MountInfo | undefined;
  try {
    mount = findMountForPath(mounts, await guardedFs.realpath(dataDir));
  } catch (error) {
    return { problem: describeDataDirError(dataDir, error) };
  }
  const device = mount && findBlockDevice(local, mounts, mount);
  if (device) return { dataDir, device, mounts };
  return { problem: `${dataDir} is not on a local disk, but on ${mount?.type ?? 'an unknown file system'}` };
}

export function watchWalDiskWriters({ root }: EtcdLocation, { device, mounts }: WalDevice, signal: AbortSignal) {
  const host = openKernelFiles(root);
  // Inside a container, the files of other processes must be resolved with the host's mounts.
  const hostMounts = readProcessMounts(host, 1);
  return watchDiskWriters(host, hostMounts.length > 0 ? hostMounts : mounts, device, signal);
}

/** A pod can have only the WAL mounted. */
const findVisibleDirectory = ({ dataDir, visibility }: EtcdDirectories): string | undefined =>
  dataDir === undefined || canSeePath(visibility, dataDir) ? dataDir : join(dataDir, 'member', 'wal');
