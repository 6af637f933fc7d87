import {
  accessSync,
  closeSync,
  constants,
  fstatSync,
  openSync,
  readdirSync,
  readlinkSync,
  readSync,
  type Stats,
  statSync,
} from 'node:fs';
import { join } from 'node:path';
import { canBlockOn } from '../../system/guarded-fs/blocking-reads.ts';
import { HungError } from '../../system/guarded-fs/call-queue.ts';
import { decodeText } from '../../system/input/text.ts';

export type Unread =
  | { readonly state: 'absent' }
  | { readonly state: 'denied' }
  | { readonly state: 'unusable'; readonly reason: string };
export type FileRead = { readonly state: 'text'; readonly text: string } | Unread;

/** Reads the file system of the host. Paths are those on the host, wherever it is mounted. */
export type HostFiles = ReturnType<typeof openHost>;

const mostBytes = 1 << 20;

/** The host whose `/` is mounted at `root`. */
export function openHost(root = '/') {
  const path = (wanted: string) => (root === '/' ? wanted : pathUnder(root, wanted));
  // What the kernel writes is taken as it is: a command line of short words would look like UTF-16.
  const readText = (wanted: string): FileRead => {
    if (isKernelFile(wanted)) return readBounded(path(wanted), String);
    const file = path(wanted);
    return canBlockOn(file) ? readBounded(file, decodeText) : hung;
  };
  /** Throws for a file on a hung file system, which then counts as absent. */
  const guardedPath = (wanted: string, file = path(wanted)) => (isKernelFile(wanted) ? file : refuseHung(file));
  return {
    /** Where the `/` of the host is mounted. */
    root,
    /** The path by which a file of the host can be opened from here. Links are followed within the host. */
    path,
    /** Reads a regular file of at most 1 MiB, whatever its encoding and its line ends are. */
    read: readText,
    /** The text of such a file; undefined when it cannot be read. */
    text: (wanted: string): string | undefined => {
      const read = readText(wanted);
      return read.state === 'text' ? read.text : undefined;
    },
    /** Whether we may read a file. It is not read: this is for keys. */
    check: (wanted: string) => {
      try {
        accessSync(guardedPath(wanted), constants.R_OK);
        return 'readable';
      } catch (error) {
        return refusal(error).state === 'denied' ? 'denied' : 'absent';
      }
    },
    /** The names in a directory; none when it is absent or we may not read it. */
    list: (wanted: string) => orUndefined(() => readdirSync(guardedPath(wanted))) ?? [],
    /** Owner and mode of a file or directory; undefined when it is absent or we may not look. */
    stat: (wanted: string): Pick<Stats, 'uid' | 'mode'> | undefined => orUndefined(() => statSync(guardedPath(wanted))),
    /** The target of a link; undefined when it is no link or we may not read it. */
    link: (wanted: string) => orUndefined(() => readlinkSync(guardedPath(wanted, join(root, wanted)))),
  };
}

/** Whether a file or directory exists, readable or not. */
export function isThere(host: HostFiles, path: string): boolean {
  return host.check(path) !== 'absent';
}

const isKernelFile = (path: string): boolean => /^\/(?:proc|sys)\/(?!\d+\/root\/)/.test(path);

const hung: Unread = { state: 'unusable', reason: 'is on a file system that is not responding' };

function refuseHung(file: string): string {
  if (!canBlockOn(file)) throw new HungError(file);
  return file;
}

function readBounded(file: string, decode: (bytes: Buffer) => string): FileRead {
  let handle: number | undefined;
  try {
    // Without O_NONBLOCK, opening a pipe would wait for its writer.
    handle = openSync(file, constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOCTTY);
    if (!fstatSync(handle).isFile()) return { state: 'unusable', reason: 'is not a regular file' };
    const buffer = Buffer.alloc(64 * 1024);
    const chunks: Buffer[] = [];
    // Files in /proc have the size 0, so only reading shows how long they are.
    for (let total = 0; ; ) {
      const count = readSync(handle, buffer);
      if (count === 0) return { state: 'text', text: decode(Buffer.concat(chunks)) };
      total += count;
      if (total > mostBytes) return { state: 'unusable', reason: 'is larger than 1 MiB' };
      chunks.push(Buffer.from(buffer.subarray(0, count)));
    }
  } catch (error) {
    return refusal(error);
  } finally {
    if (handle !== undefined) closeSync(handle);
  }
}

function refusal(error: unknown): Unread {
  const { code = 'unknown error' } = error as NodeJS.ErrnoException;
  if (code === 'EACCES' || code === 'EPERM') return { state: 'denied' };
  // ESRCH: the process ended while we looked at it.
  if (['ENOENT', 'ENOTDIR', 'ESRCH', 'ENODEV'].includes(code)) return { state: 'absent' };
  return { state: 'unusable', reason: `cannot be read: ${code}` };
}

function orUndefined<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

const mostLinks = 40;

/** The place of a host's `path` when the `/` of the host is mounted at `root`. Links, absolute ones too, are followed within `root` and never leave it. */
function pathUnder(root: string, path: string): string {
  const done: string[] = [];
  const todo = partsOf(path).reverse();
  for (let links = 0; ; ) {
    const part = todo.pop();
    if (part === undefined) return join(root, ...done);
    if (part === '..') {
      done.pop();
      continue;
    }
    const file = join(root, ...done, part);
    const target = isKernelFile(path) || canBlockOn(file) ? orUndefined(() => readlinkSync(file)) : undefined;
    if (target === undefined) {
      done.push(part);
      continue;
    }
    links += 1;
    if (links > mostLinks) return file;
    if (target.startsWith('/')) done.length = 0;
    todo.push(...partsOf(target).reverse());
  }
}

function partsOf(path: string): string[] {
  return path.split('/').filter((part) => part !== '' && part !== '.');
}
