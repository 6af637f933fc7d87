import { randomBytes } from 'node:crypto';
import { constants } from 'node:fs';
import { access, type FileHandle, link, lstat, open, readdir, rename, rm, unlink } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { createErrnoError, getErrnoCode } from './errno.ts';
import { kernelFs } from './guarded-fs/deferred-fs.ts';

/** Small writes cost time, and on Bun also memory, because it collects their buffers late. */
const bufferBytes = 1024 * 1024;
/** Syncing only at the end would stall other writers on the disk for a long time. */
const syncIntervalBytes = 32 * 1024 * 1024;

/**
 * Writes to a hidden, owner-only temporary file in the same directory, which gets its final name on `commit`. Rejects
 * if the path exists, unless `replace` is set and it is a regular file.
 */
export async function createAtomicFile(path: string, { replace }: { readonly replace: boolean }) {
  await assertPathAvailable(path, replace);
  const target = resolve(path);
  const directory = dirname(target);
  const prefix = `.${basename(target)}.etcdoc-`;
  const leftovers = await removeLeftovers(directory, prefix);
  const tempPath = join(directory, `${prefix}${getProcessTag()}-${randomBytes(3).toString('hex')}`);
  const { O_RDWR, O_CREAT, O_EXCL, O_NOFOLLOW } = constants;
  const file = await open(tempPath, O_RDWR | O_CREAT | O_EXCL | O_NOFOLLOW, 0o600);
  const buffer = Buffer.alloc(bufferBytes);
  let buffered = 0;
  let unsynced = 0;
  const flush = async () => {
    for (let offset = 0; offset < buffered;)
      offset += (await file.write(buffer, offset, buffered - offset)).bytesWritten;
    unsynced += buffered;
    buffered = 0;
    if (unsynced < syncIntervalBytes) return;
    unsynced = 0;
    await file.datasync();
  };
  return {
    fd: file.fd,
    /** Temporary files of other runs that could still be writing. Those of dead processes have been removed. */
    leftovers,
    write: async (bytes: Uint8Array) => {
      for (let offset = 0; offset < bytes.length;) {
        const chunk = bytes.subarray(offset, offset + buffer.length - buffered);
        buffer.set(chunk, buffered);
        buffered += chunk.length;
        offset += chunk.length;
        if (buffered === buffer.length) await flush();
      }
    },
    sync: async () => {
      await flush();
      await file.sync();
    },
    /** Moves the file into place. Without `replace`, rejects with EEXIST if the path has been created meanwhile. */
    commit: async () => {
      if (replace) await rename(tempPath, target);
      else await linkExclusive(tempPath, target);
      await rm(tempPath, { force: true });
      await syncDirectory(directory);
    },
    /** Must always be called. Removes the file unless it was committed. */
    close: async () => {
      await rm(tempPath, { force: true });
      await file.close();
    },
  };
}

/** Checks up front for an existing file and a missing or unwritable directory, without creating anything. */
export async function assertCanCreateFile(path: string, { replace }: { readonly replace: boolean }): Promise<void> {
  await assertPathAvailable(path, replace);
  await access(dirname(resolve(path)), constants.W_OK | constants.X_OK);
}

async function assertPathAvailable(path: string, replace: boolean): Promise<void> {
  const existing = await lstat(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT') throw error;
  });
  if (existing?.isDirectory() || /(^|\/)$/.test(path)) throw createPathError('EISDIR', path);
  if (existing === undefined) return;
  if (!replace) throw createPathError('EEXIST', path);
  if (!existing.isFile()) throw createPathError('EFTYPE', path);
}

const createPathError = (code: string, path: string) => createErrnoError(code, `${code}: ${path}`);

/** Removes the temporary files of processes that have exited, and returns the remaining ones. */
async function removeLeftovers(directory: string, prefix: string): Promise<readonly string[]> {
  const remaining: string[] = [];
  // A directory can be writable but not readable.
  for (const name of await readdir(directory).catch(() => [])) {
    if (!name.startsWith(prefix)) continue;
    const path = join(directory, name);
    const tag = name.slice(prefix.length).replace(/-[0-9a-f]+$/, '');
    const isRemoved = hasProcessExited(tag) && (await tryUnlink(path));
    if (!isRemoved) remaining.push(path);
  }
  return remaining;
}

const tryUnlink = (path: string): Promise<boolean> =>
  unlink(path).then(
    () => true,
    () => false,
  );

/** Uses a hard link, which unlike a rename fails if the path exists. */
async function linkExclusive(tempPath: string, path: string): Promise<void> {
  try {
    await link(tempPath, path);
  } catch (error) {
    if (!noHardLinkCodes.has(getErrnoCode(error))) throw error;
    // Claim the name with an empty file, which is then safe to replace.
    await (await open(path, 'wx', 0o600)).close();
    await rename(tempPath, path).catch(async (failure) => {
      await rm(path, { force: true });
      throw failure;
    });
  }
}

/** Error codes of file systems without hard links, such as FAT. */
const noHardLinkCodes = new Set(['EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS', 'EMLINK']);

/** Makes the new name survive a power failure. */
async function syncDirectory(path: string): Promise<void> {
  let directory: FileHandle | undefined;
  try {
    directory = await open(path, 'r');
    await directory.sync();
  } catch {
    // Not every directory can be synced, and the file itself already has been.
  } finally {
    await directory?.close();
  }
}

/** Identifies this process across machines by boot ID, PID namespace and PID. Falls back to the PID alone. */
export const getProcessTag = (): string => `${readPidScope() ?? 'unknown'}-${process.pid}`;

/** Returns false for a process of another boot or container, whose state cannot be known. */
export function hasProcessExited(tag: string): boolean {
  const [, scope, pid] = /^(.+)-(\d+)$/.exec(tag) ?? [];
  if (scope === undefined || scope !== readPidScope()) return false;
  try {
    process.kill(Number(pid), 0);
    return false;
  } catch (error) {
    return getErrnoCode(error) === 'ESRCH';
  }
}

function readPidScope(): string | undefined {
  try {
    const boot = kernelFs.readFile('/proc/sys/kernel/random/boot_id', 1).toString().replaceAll('-', '').slice(0, 12);
    const [namespace] = /\d+/.exec(kernelFs.readLink('/proc/self/ns/pid') ?? '') ?? [];
    return namespace && `${boot}-${namespace}`;
  } catch {
    return undefined;
  }
}
