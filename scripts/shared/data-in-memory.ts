import { accessSync, constants, statfsSync } from 'node:fs';

const tmpfs = '/dev/shm';
/** etcd preallocates 128 MB of WAL per member, which is more than the 64 MB that a container gets by default. */
const minFreeBytes = 2 ** 30;

/** Puts lab clusters on tmpfs if it has enough free space, so that only a deliberately slowed disk is slow. */
export function keepDataInMemory(): void {
  if (canKeepDataInMemory()) process.env.TMPDIR ??= tmpfs;
}

export function canKeepDataInMemory(): boolean {
  try {
    accessSync(tmpfs, constants.W_OK);
    const { bavail, bsize } = statfsSync(tmpfs);
    return bavail * bsize >= minFreeBytes;
  } catch {
    return false;
  }
}
