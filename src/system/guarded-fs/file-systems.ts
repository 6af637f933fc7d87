import { lstatSync, readFileSync, readlinkSync } from 'node:fs';
import { resolve } from 'node:path';
import { getOrCreate } from '../../util/collections.ts';
import { findMountForPath, type MountInfo, parseMounts } from '../mount-table.ts';
import { tryOr } from '../try-or.ts';
import { type CallQueue, createCallQueue } from './call-queue.ts';

export type FileSystem = {
  readonly mountPoint: string;
  readonly type: string;
  /** Whether a server or a FUSE daemon answers its calls. Even a `stat` can block there. */
  readonly isRemote: boolean;
  readonly queue: CallQueue;
};

/** By device number, so that bind mounts and containers share a queue. */
const fileSystems = new Map<string, FileSystem>();
const cache = { paths: new Map<string, FileSystem>(), tables: new Map<string, readonly MountInfo[]>(), expiresMono: 0 };
const cacheMs = 60_000;
const maxLinks = 40;

/** The file system that holds a path. The lookup reads the mount table and never touches a remote file system. */
export function findFileSystem(path: string): FileSystem {
  if (performance.now() >= cache.expiresMono) {
    cache.paths.clear();
    cache.tables.clear();
    cache.expiresMono = performance.now() + cacheMs;
  }
  return getOrCreate(cache.paths, path, () => resolveFileSystem(resolve(path), maxLinks));
}

/** The file systems that have been looked up. */
export const listFileSystems = (): readonly FileSystem[] => [...fileSystems.values()];

/** Splits off a leading `/proc/PID/root`, which leads into the mount namespace of that process. */
export function splitProcessRoot(path: string): { readonly procDir: string | undefined; readonly innerPath: string } {
  const [, procDir, innerPath = path] = /^(.*\/proc\/\d+)\/root(\/.*)$/s.exec(path) ?? [];
  return { procDir, innerPath };
}

function resolveFileSystem(path: string, linksLeft: number): FileSystem {
  const { procDir, innerPath } = splitProcessRoot(path);
  const mounts = readMounts(procDir ?? '/proc/self');
  const hasRemote = mounts.some(isRemote);
  const parts = innerPath.split('/');
  for (let count = 2; count <= parts.length && linksLeft > 0; count += 1) {
    const prefix = parts.slice(0, count).join('/');
    const current = toFileSystem(findMountForPath(mounts, prefix));
    if (current.isRemote) return current;
    // Reading a link blocks too. On a data disk that risk is taken only if the link can lead to a remote file system.
    if (current.queue.getHang() !== undefined || (current.mountPoint !== '/' && !hasRemote)) break;
    const link = procDir === undefined ? prefix : `${procDir}/root${prefix}`;
    const target = readLink(link);
    if (target !== undefined)
      return resolveFileSystem(resolve(link, '..', target, ...parts.slice(count)), linksLeft - 1);
  }
  return toFileSystem(findMountForPath(mounts, innerPath));
}

function toFileSystem(mount: MountInfo | undefined): FileSystem {
  const { device = '', mountPoint = '/', type = 'unknown' } = mount ?? {};
  // The kernel reuses the device number of an unmounted file system.
  return getOrCreate(fileSystems, `${device} ${type}`, () => ({
    mountPoint,
    type,
    isRemote: mount !== undefined && isRemote(mount),
    queue: createCallQueue(),
  }));
}

const remoteTypes = /^(fuse(blk|\..*)?|virtiofs|nfs4?|ceph|cifs|smb3|9p|afs|lustre|gpfs|beegfs|gfs2|ocfs2|autofs)$/;

/** A root file system does not count, because the helper process would start from it. */
const isRemote = ({ type, mountPoint }: MountInfo): boolean =>
  remoteTypes.test(type) && !/^\/($|proc\/|sys\/)/.test(mountPoint);

function readMounts(procDir: string): readonly MountInfo[] {
  const read = () => parseMounts(readFileSync(`${procDir}/mountinfo`, 'utf8'));
  return getOrCreate(cache.tables, procDir, () => tryOr(read, []));
}

function readLink(path: string): string | undefined {
  const read = () => (lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() ? readlinkSync(path) : undefined);
  return tryOr(read, undefined);
}
