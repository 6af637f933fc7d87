import { constants } from 'node:fs';
import { deferredFs } from './guarded-fs/deferred-fs.ts';
import { tryOr } from './try-or.ts';

/**
 * Reads a key, certificate, token or config file. Throws EFTYPE for a pipe or device and EFBIG above 16 MiB, because
 * reading those could block the process forever.
 */
export const readRegularFile = (path: string): Buffer => deferredFs.readFile(path, 16);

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

export const pathExists = (path: string): boolean => tryOr(() => deferredFs.stat(path) !== undefined, false);

/** Returns false if the path does not exist. */
export const isWritable = (path: string): boolean => hasAccess(path, constants.W_OK);

export const isReadable = (path: string): boolean => hasAccess(path, constants.R_OK);

function hasAccess(path: string, mode: number): boolean {
  try {
    deferredFs.access(path, mode);
    return true;
  } catch {
    return false;
  }
}

/** Returns false for a pipe, which can be read only once, and for an inaccessible path. */
export function canReadTwice(path: string): boolean {
  return tryOr(() => deferredFs.stat(path)?.isFile === true, false);
}
