import { resolve } from 'node:path';
import { findMountForPath, type MountInfo, parseMounts } from '../mount-table.ts';
import { tryOr } from '../try-or.ts';
import { type CallQueue, createCallQueue } from './call-queue.ts';
import { directCalls } from './direct-calls.ts';
import { threadCalls } from './file-calls.ts';

export type FileSystem = {
  readonly mountPoint: string;
  readonly type: string;
  /** Whether a server or a FUSE daemon answers its calls. Even a `stat` can block there. */
  readonly isRemote: boolean;
  readonly queue: CallQueue;
  /** Whether it holds a member's data or log. Otherwise its hang says nothing about etcd. */
  hasMemberFiles: boolean;
};

/** By device number, so that bind mounts and containers share a queue. */
const fileSystems = new Map<string, FileSystem>();
const paths = new Map<string, FileSystem>();
const tables = new Map<string, { readonly text: string; readonly mounts: readonly MountInfo[] }>();
/** The target of each part of a path, or undefined if it is not a link. */
const links = new Map<string, string | undefined>();
const expiresMono = { mounts: 0, links: 0 };
/** Discovery asks for hundreds of links, which change less often than mounts. */
const cacheMs = { mounts: 60_000, links: 900_000 };
const maxLinks = 40;

/** Yields each link that it needs and has not cached. */
type Lookup = Generator<{ readonly link: string; readonly queue: CallQueue }, FileSystem>;

/** The file system that holds a path. The lookup reads the mount table and never touches a remote file system. */
export async function findFileSystem(path: string): Promise<FileSystem> {
  const lookup = lookUp(path);
  for (let step = lookup.next(); ; step = lookup.next()) {
    if (step.done) return step.value;
    const { link, queue } = step.value;
    const read = async () => {
      if (!links.has(link)) links.set(link, await threadCalls.readLink(link).catch(() => undefined));
    };
    // A part that cannot be read because of a hang is taken for a directory.
    await queue.run(link, read).catch(() => {});
  }
}

const isHung = ({ queue }: FileSystem): boolean => queue.getHang() !== undefined;

export const isHungPath = (path: string): boolean => listFileSystems().some(isHung) && isHung(lookUpDirectly(path));

/** Whether a path is on a hung or remote file system. */
export const isRiskyPath = (path: string): boolean =>
  isHungPath(path) || (readMounts(splitProcessRoot(path).procDir).some(isRemote) && lookUpDirectly(path).isRemote);

/** Reads links with blocking calls, but not on a hung or remote file system. */
function lookUpDirectly(path: string): FileSystem {
  const lookup = lookUp(path);
  for (let step = lookup.next(); ; step = lookup.next()) {
    if (step.done) return step.value;
    const { link } = step.value;
    const target = tryOr(() => directCalls.readLink(link), undefined);
    links.set(link, target);
  }
}

/** The file systems that have been looked up. */
export const listFileSystems = (): readonly FileSystem[] => [...fileSystems.values()];

/** Splits off a leading `/proc/PID/root`, which leads into the mount namespace of that process. */
export function splitProcessRoot(path: string): { readonly procDir: string | undefined; readonly innerPath: string } {
  const [, procDir, innerPath = path] = /^(.*\/proc\/\d+)\/root(\/.*)$/s.exec(path) ?? [];
  return { procDir, innerPath };
}

function* lookUp(path: string): Lookup {
  expireCaches();
  const fileSystem = paths.get(path) ?? (yield* resolveFileSystem(resolve(path), maxLinks));
  paths.set(path, fileSystem);
  return fileSystem;
}

function expireCaches(): void {
  const now = performance.now();
  if (now < expiresMono.mounts) return;
  // The paths stay valid for as long as the mounts are the same.
  for (const [procDir, { text }] of tables) {
    if (readMountInfo(procDir) === text) continue;
    tables.delete(procDir);
    paths.clear();
  }
  expiresMono.mounts = now + cacheMs.mounts;
  if (now < expiresMono.links) return;
  links.clear();
  paths.clear();
  tables.clear();
  expiresMono.links = now + cacheMs.links;
}

function* resolveFileSystem(path: string, linksLeft: number): Lookup {
  const { procDir, innerPath } = splitProcessRoot(path);
  const mounts = readMounts(procDir);
  const hasRemote = mounts.some(isRemote);
  const parts = innerPath.split('/');
  for (let count = 2; count <= parts.length && linksLeft > 0; count += 1) {
    const prefix = parts.slice(0, count).join('/');
    const current = toFileSystem(findMountForPath(mounts, prefix));
    if (current.isRemote) return current;
    // Reading a link blocks too. On a data disk that risk is taken only if the link can lead to a remote file system.
    if (current.mountPoint !== '/' && !hasRemote) break;
    const link = procDir === undefined ? prefix : `${procDir}/root${prefix}`;
    if (!links.has(link) && current.queue.getHang() === undefined) yield { link, queue: current.queue };
    const target = links.get(link);
    if (target !== undefined)
      return yield* resolveFileSystem(resolve(link, '..', target, ...parts.slice(count)), linksLeft - 1);
  }
  return toFileSystem(findMountForPath(mounts, innerPath));
}

function toFileSystem(mount: MountInfo | undefined): FileSystem {
  const { device = '', mountPoint = '/', type = 'unknown' } = mount ?? {};
  // The kernel reuses the device number of an unmounted file system.
  return fileSystems.getOrInsertComputed(`${device} ${type}`, () => ({
    mountPoint,
    type,
    isRemote: mount !== undefined && isRemote(mount),
    queue: createCallQueue(),
    hasMemberFiles: false,
  }));
}

const remoteTypes = /^(fuse(blk|\..*)?|virtiofs|nfs4?|ceph|cifs|smb3|9p|afs|lustre|gpfs|beegfs|gfs2|ocfs2|autofs)$/;

/** A root file system does not count, because the helper process would start from it. */
const isRemote = ({ type, mountPoint }: MountInfo): boolean =>
  remoteTypes.test(type) && !/^\/($|proc\/|sys\/)/.test(mountPoint);

function readMounts(procDir = '/proc/self'): readonly MountInfo[] {
  expireCaches();
  const read = () => {
    const text = readMountInfo(procDir);
    return { text, mounts: parseMounts(text) };
  };
  return tables.getOrInsertComputed(procDir, read).mounts;
}

const readMountInfo = (procDir: string): string =>
  tryOr(() => directCalls.readFile(`${procDir}/mountinfo`, 64).toString(), '');
