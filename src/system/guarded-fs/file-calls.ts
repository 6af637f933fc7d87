import fs from 'node:fs';
import { devNull } from 'node:os';
import { promisify } from 'node:util';
import { createErrnoError } from '../errno.ts';

/** The fields of `fs.Stats` that callers use, as plain data. */
export type FileStat = ReturnType<typeof toFileStat>;

export type FileCalls = typeof threadCalls;

/** Without O_NONBLOCK, opening a pipe would wait for its writer. */
export const readOnlyFlags = fs.constants.O_RDONLY | fs.constants.O_NONBLOCK | fs.constants.O_NOCTTY;

const [stat, lstat, fstat] = [promisify(fs.stat), promisify(fs.lstat), promisify(fs.fstat)];
const open = promisify(fs.open);
const close: (fd: number) => Promise<void> = promisify(fs.close);

/** Runs on the thread pool. Arguments and results are JSON or buffers, so a helper process can relay them. */
export const threadCalls = {
  stat: async (path: string) => toFileStat(await stat(path)),
  lstat: async (path: string) => toFileStat(await lstat(path)),
  fstat: async (fd: number) => toFileStat(await fstat(fd)),
  access: (path: string, mode: number): Promise<void> => fs.promises.access(path, mode),
  list: (path: string): Promise<string[]> => fs.promises.readdir(path),
  readLink: (path: string): Promise<string> => fs.promises.readlink(path),
  realpath: (path: string): Promise<string> => fs.promises.realpath(path),
  statfs: async (path: string) => {
    const { bsize, blocks, bfree, bavail } = await fs.promises.statfs(path);
    return { bsize, blocks, bfree, bavail };
  },
  open: (path: string) => open(path, readOnlyFlags),
  close,
  read,
  readFile,
  /** Only the owner can read the file. Fails if the name exists, even as a symlink. */
  create: (path: string) => open(path, 'wx', 0o600),
  /** Returns how many bytes were written. */
  write: (fd: number, bytes: Buffer) =>
    new Promise<number>((resolve, reject) => {
      fs.write(fd, bytes, (error, count) => (error ? reject(error) : resolve(count)));
    }),
  fsync: (fd: number): Promise<void> => promisify(fs.fsync)(fd),
  rename: (path: string, newPath: string): Promise<void> => fs.promises.rename(path, newPath),
  remove: (path: string): Promise<void> => fs.promises.rm(path, { force: true }),
  mkdir: (path: string): Promise<unknown> => fs.promises.mkdir(path, { recursive: true, mode: 0o700 }),
};

export function toFileStat(stats: fs.Stats) {
  const { dev, ino, uid, gid, mode, size, blocks, mtimeMs, ctimeMs, birthtimeMs } = stats;
  const kind = { isFile: stats.isFile(), isDirectory: stats.isDirectory(), isPipe: stats.isFIFO() };
  return { dev, ino, uid, gid, mode, size, blocks, mtimeMs, ctimeMs, birthtimeMs, ...kind };
}

/** Throws EISDIR for a directory, and EFTYPE for a pipe or device, whose read could block forever. */
export function assertRegularFile(path: string, stats: fs.Stats): void {
  if (stats.isDirectory()) throw createErrnoError('EISDIR', `${path} is a directory`);
  if (!stats.isFile() && path !== devNull) throw createErrnoError('EFTYPE', `${path} is not a regular file`);
}

export function assertMaxSize(path: string, bytes: number, maxMiB: number): void {
  if (bytes > maxMiB * 2 ** 20) throw createErrnoError('EFBIG', `${path} is larger than ${maxMiB} MiB`);
}

function read(fd: number, buffer: Buffer, position: number): Promise<number> {
  return new Promise((resolve, reject) => {
    fs.read(fd, buffer, 0, buffer.length, position, (error, count) => (error ? reject(error) : resolve(count)));
  });
}

async function readFile(path: string, maxMiB: number): Promise<Buffer> {
  const fd = await open(path, readOnlyFlags);
  try {
    const stats = await fstat(fd);
    assertRegularFile(path, stats);
    assertMaxSize(path, stats.size, maxMiB);
    const buffer = Buffer.alloc(stats.size);
    return buffer.subarray(0, await read(fd, buffer, 0));
  } finally {
    await close(fd);
  }
}
