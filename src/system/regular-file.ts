import { accessSync, closeSync, constants, fstatSync, openSync, readFileSync, statSync } from 'node:fs';
import { devNull } from 'node:os';

const mostBytes = 16 << 20;

/**
 * The content of a key, certificate, token or config file. A pipe or a device is refused with the code EFTYPE, and a file above 16 MiB with
 * EFBIG: reading them could block the process for ever.
 */
export function readRegular(path: string): Buffer {
  using file = openRegular(path);
  if (file.bytes > mostBytes) throw refusal('EFBIG', `${path} is larger than 16 MiB`);
  return readFileSync(file.handle);
}

/** Opens a file to read parts of it, for as long as the block that uses it. A directory, a pipe and a device are refused as above. */
export function openRegular(path: string): Disposable & { readonly handle: number; readonly bytes: number } {
  // Without O_NONBLOCK, opening a pipe would wait for its writer.
  const handle = openSync(path, constants.O_RDONLY | (constants.O_NONBLOCK ?? 0));
  const stat = fstatSync(handle);
  if (stat.isFile() || path === devNull) return { handle, bytes: stat.size, [Symbol.dispose]: () => closeSync(handle) };
  closeSync(handle);
  throw stat.isDirectory()
    ? refusal('EISDIR', `${path} is a directory`)
    : refusal('EFTYPE', `${path} is not a regular file`);
}

function refusal(code: string, message: string): NodeJS.ErrnoException {
  return Object.assign(new Error(message), { code });
}

/** The error codes of `readRegular` in words. */
export const fileWords: Readonly<Record<string, string>> = {
  ENOENT: 'no such file',
  EACCES: 'permission denied',
  EFTYPE: 'it is not a regular file',
  EFBIG: 'it is larger than 16 MiB',
  ENXIO: 'it is not a regular file',
  EISDIR: 'it is a directory',
};

/** Whether this user may write to a file or folder that is there. */
export function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/** A pipe can be read only once. This is also false for a path with an error, which its reader reports. */
export function canReadTwice(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
