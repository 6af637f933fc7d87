import { existsSync, realpathSync, statfsSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { neededByEtcd } from '../../collector/etcd-files/free-room.ts';
import { formatBytes } from '../../model/basics/format.ts';
import { isWritable } from '../../system/regular-file.ts';
import type { HostPlace } from '../diagnostic.ts';
import { noDataDirectory, whyNotSeen } from '../host/data-directory.ts';

/** A directory to write to, or why there is none. */
export type ProbePlace = { readonly directory: string } | { readonly why: string };

/**
 * A directory on the file system that holds etcd's log, which we may write to: the one that the data directory lies in, else the data directory
 * itself, else the one that a log of its own lies in. One that belongs to etcd alone only where the log has a disk for itself: etcd passes over
 * files that are none of its own there.
 */
export function findPlace({ dataDir, walDir, isUnchecked, why }: Omit<HostPlace, 'root' | 'clientPorts'>): ProbePlace {
  if (dataDir === undefined) return { why: why ?? noDataDirectory };
  if (isUnchecked)
    return {
      why: `cannot verify that ${dataDir} belongs to this etcd: run as root, or pass --data-dir`,
    };
  try {
    const real = realpathSync(dataDir);
    const log = walDir === undefined ? logIn(real) : realpathSync(walDir);
    const { dev } = statSync(log);
    // What holds the log is the directory `member`, which belongs to etcd alone.
    const around = [dirname(real), real, dirname(log)].filter((path) => !isMember(path));
    const isAlone = log !== real && statSync(dirname(log)).dev !== dev;
    // Who is to write into a directory must be able to enter it, too.
    const directory = [...around, ...(isAlone ? [log] : [])].find(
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

/** Where the log really is: `wal` may be a link to another disk. The data directory, while there is no log or we may not look. */
function logIn(dataDir: string): string {
  try {
    return realpathSync([join(dataDir, 'wal')].find(existsSync) ?? join(dataDir, 'member', 'wal'));
  } catch {
    return dataDir;
  }
}

const isMember = (path: string) => basename(path) === 'member' || existsSync(join(path, 'snap', 'db'));
