import { closeSync } from 'node:fs';
import { getOrCreate } from '../../util/collections.ts';
import { HungError } from './call-queue.ts';
import { type FileCalls, threadCalls } from './file-calls.ts';
import { type FileSystem, findFileSystem, listFileSystems, splitProcessRoot } from './file-systems.ts';

/** Reads files off the main thread. A call fails with a HungError if its file system does not respond. */
export const guardedFs = {
  stat: (path: string) => guard(path, (calls) => calls.stat(path)),
  lstat: (path: string) => guard(path, (calls) => calls.lstat(path)),
  list: (path: string) => guard(path, (calls) => calls.list(path)),
  realpath: (path: string) => guard(path, (calls) => calls.realpath(path)),
  statfs: (path: string) => guard(path, (calls) => calls.statfs(path)),
  /** Undefined if the file system does not respond. */
  exists: (path: string): Promise<boolean | undefined> =>
    guardedFs.stat(path).then(
      () => true,
      (error) => (error instanceof HungError ? undefined : false),
    ),
  open: openFile,
};

/** Applies the queue and the deadline of a path to a read that the caller makes itself. */
export const guardRead = <T>(path: string, read: () => Promise<T>): Promise<T> =>
  findFileSystem(path).queue.run(path, read);

/** The file systems that are not responding now. One that has been unmounted since is left out. */
export function listHangs() {
  return listFileSystems().flatMap((fileSystem) => {
    const hang = fileSystem.queue.getHang();
    if (hang === undefined || findFileSystem(hang.path) !== fileSystem) return [];
    const { mountPoint, type } = fileSystem;
    const seconds = Math.round((performance.now() - hang.startedMono) / 1000);
    return { mountPoint, type, path: splitProcessRoot(hang.path).innerPath, seconds };
  });
}

async function guard<T>(path: string, call: (calls: FileCalls) => Promise<T>): Promise<T> {
  const fileSystem = findFileSystem(path);
  const calls = await getCalls(fileSystem);
  return fileSystem.queue.run(path, () => call(calls));
}

/** Opens a regular file for reading. */
async function openFile(path: string) {
  const fileSystem = findFileSystem(path);
  const { queue } = fileSystem;
  const calls = await getCalls(fileSystem);
  const closeFd = (fd: number) => {
    // Closing a local file that was only read never waits for the disk.
    if (!fileSystem.isRemote && !queue.isBusy()) closeSync(fd);
    else queue.cleanUp(path, () => calls.close(fd));
  };
  const fd = await queue.run(path, () => calls.open(path), closeFd);
  let isClosed = false;
  // A closed file descriptor can already belong to another file.
  const run = <T>(call: () => Promise<T>) =>
    isClosed ? Promise.reject(new Error(`${path} is closed`)) : queue.run(path, call);
  const stat = () => run(() => calls.fstat(fd));
  const close = () => {
    if (!isClosed) closeFd(fd);
    isClosed = true;
  };
  try {
    const { isFile, ino } = await stat();
    if (!isFile) throw new Error(`${path} is not a regular file`);
    const read = (buffer: Buffer, position: number) => run(() => calls.read(fd, buffer, position));
    return { inode: ino, stat, read, close };
  } catch (error) {
    close();
    throw error;
  }
}

const helpers = new Map<FileSystem, Promise<FileCalls>>();

function getCalls(fileSystem: FileSystem): FileCalls | Promise<FileCalls> {
  if (!fileSystem.isRemote) return threadCalls;
  return getOrCreate(helpers, fileSystem, () =>
    import('./helper-process.ts')
      .then(({ startHelper }) => startHelper(() => helpers.delete(fileSystem)))
      .catch(() => undefined)
      .then((started) => started ?? threadCalls),
  );
}

/** Node.js joins its thread pool on exit, which hangs if a thread is blocked. `execve` ends all threads. */
function exitWithoutJoin(code: number): void {
  if (!listFileSystems().some(({ queue }) => queue.isBusy())) return;
  const listeners = process.listeners('exit');
  for (const listener of listeners.slice(listeners.indexOf(exitWithoutJoin) + 1)) listener(code);
  const { execPath, env } = process;
  process.execve?.(execPath, [execPath, '-e', `process.exit(${code})`], { ...env, NODE_OPTIONS: '' });
}

if (process.versions.bun === undefined) process.on('exit', exitWithoutJoin);

// Discovery and option checks are synchronous and run rarely. They skip a hung file system, and read a remote one only
// right after it has responded to a guarded call.

type Attempt = { readonly probed: Set<FileSystem>; readonly requested: Map<FileSystem, string> };

let attempt: Attempt | undefined;

/** Whether a synchronous call can read this path. If not, the caller treats the path as unreadable. */
export function canBlockOn(path: string): boolean {
  if (attempt === undefined && !listFileSystems().some(({ queue }) => queue.getHang())) return true;
  const fileSystem = findFileSystem(path);
  if (fileSystem.queue.getHang() !== undefined) return false;
  if (attempt === undefined || !fileSystem.isRemote || attempt.probed.has(fileSystem)) return true;
  attempt.requested.set(fileSystem, path);
  return false;
}

/**
 * Runs synchronous code that calls `canBlockOn` before each read. If the code needs a remote file system, probes it and
 * runs the code again, so the code must be repeatable.
 */
export async function runBlockingReads<T>(read: () => T): Promise<T> {
  const probed = new Set<FileSystem>();
  for (;;) {
    const requested = new Map<FileSystem, string>();
    attempt = { probed, requested };
    try {
      const result = read();
      if (requested.size === 0) return result;
    } finally {
      attempt = undefined;
    }
    // Unlike `stat`, `statfs` is never answered from a cache.
    await Promise.allSettled([...requested.values()].map(guardedFs.statfs));
    for (const fileSystem of requested.keys()) probed.add(fileSystem);
  }
}
