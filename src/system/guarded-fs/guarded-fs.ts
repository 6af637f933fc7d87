import { HungError } from './call-queue.ts';
import { type FileCalls, threadCalls } from './file-calls.ts';
import { type FileSystem, findFileSystem, listFileSystems, splitProcessRoot } from './file-systems.ts';

/** Reads a member's files off the main thread. A call fails with a HungError if its file system does not respond. */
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
export const guardRead = async <T>(path: string, read: () => Promise<T>): Promise<T> =>
  (await findMemberFileSystem(path)).queue.run(path, read);

/** Like `guardedFs`, for any path. A hang is reported only if a member's files are on the same file system. */
export async function callWithDeadline<T>(path: string, call: FileCall<T>): Promise<T> {
  const fileSystem = await findFileSystem(path);
  const calls = await getCalls(fileSystem);
  return fileSystem.queue.run(path, () => call(calls));
}

/** Returns a function that makes calls to the file system of `path`. They wait for as long as it hangs. */
export async function openWithoutDeadline(path: string) {
  const fileSystem = await findFileSystem(path);
  const calls = await getCalls(fileSystem);
  return <T>(call: FileCall<T>): Promise<T> => fileSystem.queue.runEventually(path, () => call(calls));
}

/** Returns the first path whose file system does not respond. Unlike `stat`, `statfs` always asks a remote server. */
export async function findHungPath(paths: readonly (string | undefined)[]): Promise<string | undefined> {
  for (const path of paths) {
    const result = path && (await callWithDeadline(path, (calls) => calls.statfs(path)).catch((error) => error));
    if (result instanceof HungError) return path;
  }
  return undefined;
}

/** The members' file systems that are not responding now. One that has been unmounted since is left out. */
export async function listHangs() {
  const hangs = [];
  for (const fileSystem of listFileSystems()) {
    const { mountPoint, type, hasMemberFiles, queue } = fileSystem;
    const hang = queue.getHang();
    if (hang === undefined || !hasMemberFiles || (await findFileSystem(hang.path)) !== fileSystem) continue;
    const seconds = Math.round((performance.now() - hang.startedMono) / 1000);
    hangs.push({ mountPoint, type, path: splitProcessRoot(hang.path).innerPath, seconds });
  }
  return hangs;
}

type FileCall<T> = (calls: FileCalls) => Promise<T>;

async function findMemberFileSystem(path: string): Promise<FileSystem> {
  const fileSystem = await findFileSystem(path);
  fileSystem.hasMemberFiles = true;
  return fileSystem;
}

async function guard<T>(path: string, call: FileCall<T>): Promise<T> {
  await findMemberFileSystem(path);
  return callWithDeadline(path, call);
}

/** Opens a regular file for reading. */
async function openFile(path: string) {
  const fileSystem = await findMemberFileSystem(path);
  const { queue } = fileSystem;
  const calls = await getCalls(fileSystem);
  const closeFd = (fd: number) => void queue.runEventually(path, () => calls.close(fd)).catch(() => {});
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
  return helpers.getOrInsertComputed(fileSystem, () =>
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
