import { readFileSync, statfsSync, statSync } from 'node:fs';
import type { FileLock } from '../../model/stored/database.ts';

/** Each tmpfs numbers its inodes from 1, so an inode alone does not identify a file there. */
const tmpfsMagic = 0x01021994;

/**
 * Finds the lock that a running etcd holds on a database or WAL file. Returns undefined if none is visible. A container
 * does not see the locks of outside processes.
 */
export function findFileLock(path: string, locks = '/proc/locks'): FileLock | undefined {
  try {
    const { dev, ino } = statSync(path);
    return parseLocks(readFileSync(locks, 'utf8'), dev, ino, statfsSync(path).type === tmpfsMagic);
  } catch {
    return undefined;
  }
}

/** Parses lines such as `1: FLOCK  ADVISORY  WRITE 412 08:01:131090 0 EOF`. An OFDLCK lock has the PID -1. */
function parseLocks(locks: string, device: number, inode: number, isTmpfs: boolean): FileLock | undefined {
  const major = (device >>> 8) & 0xfff;
  const minor = (device & 0xff) | ((device >>> 12) & 0xfff00);
  for (const line of locks.split('\n')) {
    const [, pid, lockMajor = '', lockMinor = '', lockInode] =
      /(?:FLOCK|OFDLCK)\s+ADVISORY\s+WRITE\s+(-?\d+)\s+([0-9a-f]+):([0-9a-f]+):(\d+)\s/.exec(line) ?? [];
    if (Number(lockInode) !== inode) continue;
    // On overlayfs and btrfs (major number 0), a file's device differs from that of its locks.
    const isSameDevice = Number.parseInt(lockMajor, 16) === major && Number.parseInt(lockMinor, 16) === minor;
    if (isSameDevice || (major === 0 && !isTmpfs)) return Number(pid) > 0 ? { process: Number(pid) } : {};
  }
  return undefined;
}
