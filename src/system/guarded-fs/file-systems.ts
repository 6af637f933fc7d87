import { lstatSync, readFileSync, readlinkSync } from 'node:fs';
import { resolve } from 'node:path';
import { findMountForPath, type MountInfo, parseMounts } from '../mount-table.ts';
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
  const found = cache.paths.get(path) ?? lookUp(resolve(path), maxLinks);
  cache.paths.set(path, found);
  return found;
}

/** The file systems that have been looked up. */
export const listFileSystems = (): readonly FileSystem[] => [...fileSystems.values()];

/** Splits off a leading `/proc/PID/root`, which leads into the mount namespace of that process. */
export function splitProcessRoot(path: string): { readonly process: string | undefined; readonly inside: string } {
  const [, process, inside = path] = /^(.*\/proc\/\d+)\/root(\/.*)$/s.exec(path) ?? [];
  return { process, inside };
}

function lookUp(path: string, linksLeft: number): FileSystem {
  const { process, inside } = splitProcessRoot(path);
  const mounts = readMounts(process ?? '/proc/self');
  const hasRemote = mounts.some(isRemote);
  const parts = inside.split('/');
  for (let count = 2; count <= parts.length && linksLeft > 0; count += 1) {
    const prefix = parts.slice(0, count).join('/');
    const current = toFileSystem(findMountForPath(mounts, prefix));
    if (current.isRemote) return current;
    // Reading a link blocks too. On a data disk that risk is taken only if the link can lead to a remote file system.
    if (current.queue.hang() !== undefined || (current.mountPoint !== '/' && !hasRemote)) break;
    const link = process === undefined ? prefix : `${process}/root${prefix}`;
    const target = readLink(link);
    if (target !== undefined) return lookUp(resolve(link, '..', target, ...parts.slice(count)), linksLeft - 1);
  }
  return toFileSystem(findMountForPath(mounts, inside));
}

function toFileSystem(mount: MountInfo | undefined): FileSystem {
  const { device = '', point = '/', type = 'unknown' } = mount ?? {};
  // The kernel reuses the device number of an unmounted file system.
  const key = `${device} ${type}`;
  const fileSystem = fileSystems.get(key) ?? {
    mountPoint: point,
    type,
    isRemote: mount !== undefined && isRemote(mount),
    queue: createCallQueue(),
  };
  fileSystems.set(key, fileSystem);
  return fileSystem;
}

const remoteTypes = /^(fuse(blk|\..*)?|virtiofs|nfs4?|ceph|cifs|smb3|9p|afs|lustre|gpfs|beegfs|gfs2|ocfs2|autofs)$/;

/** A root file system does not count, because the helper process would start from it. */
const isRemote = ({ type, point }: MountInfo): boolean => remoteTypes.test(type) && !/^\/($|proc\/|sys\/)/.test(point);

function readMounts(process: string): readonly MountInfo[] {
  let mounts = cache.tables.get(process);
  try {
    mounts ??= parseMounts(readFileSync(`${process}/mountinfo`, 'utf8'));
  } catch {
    mounts = [];
  }
  cache.tables.set(process, mounts);
  return mounts;
}

function readLink(path: string): string | undefined {
  try {
    return lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() ? readlinkSync(path) : undefined;
  } catch {
    return undefined;
  }
}
