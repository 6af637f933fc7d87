import fs from 'node:fs';
import { promisify } from 'node:util';

/** The fields of `fs.Stats` that callers use, as plain data. */
export type FileStat = Pick<fs.Stats, 'dev' | 'ino' | 'size' | 'blocks' | 'mtimeMs'> & { readonly isFile: boolean };

export type FileCalls = typeof threadCalls;

const [stat, lstat, fstat] = [promisify(fs.stat), promisify(fs.lstat), promisify(fs.fstat)];
const open = promisify(fs.open);

/** Runs on the thread pool. Except for `read`, arguments and results are JSON, so a helper process can relay them. */
export const threadCalls = {
  stat: async (path: string) => toFileStat(await stat(path)),
  lstat: async (path: string) => toFileStat(await lstat(path)),
  fstat: async (fd: number) => toFileStat(await fstat(fd)),
  list: (path: string): Promise<string[]> => fs.promises.readdir(path),
  realpath: (path: string): Promise<string> => fs.promises.realpath(path),
  statfs: async (path: string) => {
    const { bsize, blocks, bfree, bavail } = await fs.promises.statfs(path);
    return { bsize, blocks, bfree, bavail };
  },
  // Without O_NONBLOCK, opening a pipe would wait for its writer.
  open: (path: string) => open(path, fs.constants.O_RDONLY | (fs.constants.O_NONBLOCK ?? 0)),
  close: promisify(fs.close) as (fd: number) => Promise<void>,
  read: (fd: number, buffer: Buffer, position: number) =>
    new Promise<number>((resolve, reject) => {
      fs.read(fd, buffer, 0, buffer.length, position, (error, count) => (error ? reject(error) : resolve(count)));
    }),
};

function toFileStat(stats: fs.Stats): FileStat {
  const { dev, ino, size, blocks, mtimeMs } = stats;
  return { dev, ino, size, blocks, mtimeMs, isFile: stats.isFile() };
}
