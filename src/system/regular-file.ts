import { accessSync, closeSync, constants, fstatSync, openSync, readFileSync, statSync } from 'node:fs';
import { devNull } from 'node:os';
import { createErrnoError } from './errno.ts';
import { tryOr } from './try-or.ts';

const maxFileBytes = 16 << 20;

/**
 * Reads a key, certificate, token or config file. Throws EFTYPE for a pipe or device and EFBIG above 16 MiB, because
 * reading those could block the process forever.
 */
export function readRegularFile(path: string): Buffer {
  using file = openRegularFile(path);
  if (file.bytes > maxFileBytes) throw createErrnoError('EFBIG', `${path} is larger than 16 MiB`);
  return readFileSync(file.fd);
}

/** Throws EISDIR for a directory, and EFTYPE for a pipe or device. */
export function openRegularFile(path: string): Disposable & { readonly fd: number; readonly bytes: number } {
  // Without O_NONBLOCK, opening a pipe would wait for its writer.
  const fd = openSync(path, constants.O_RDONLY | (constants.O_NONBLOCK ?? 0));
  const stat = fstatSync(fd);
  if (stat.isFile() || path === devNull) return { fd, bytes: stat.size, [Symbol.dispose]: () => closeSync(fd) };
  closeSync(fd);
  throw stat.isDirectory()
    ? createErrnoError('EISDIR', `${path} is a directory`)
    : createErrnoError('EFTYPE', `${path} is not a regular file`);
}

/** Messages for the error codes of `readRegularFile`. */
export const fileErrorMessages: Readonly<Record<string, string>> = {
  ENOENT: 'no such file',
  EACCES: 'permission denied',
  EFTYPE: 'it is not a regular file',
  EFBIG: 'it is larger than 16 MiB',
  ENXIO: 'it is not a regular file',
  EISDIR: 'it is a directory',
  ENAMETOOLONG: 'the name is too long',
};

/** Returns false if the path does not exist. */
export const isWritable = (path: string): boolean => hasAccess(path, constants.W_OK);

export const isReadable = (path: string): boolean => hasAccess(path, constants.R_OK);

function hasAccess(path: string, mode: number): boolean {
  try {
    accessSync(path, mode);
    return true;
  } catch {
    return false;
  }
}

/** Returns false for a pipe, which can be read only once, and for an inaccessible path. */
export function canReadTwice(path: string): boolean {
  return tryOr(() => statSync(path).isFile(), false);
}
