import {
  accessSync,
  closeSync,
  constants,
  fstatSync,
  lstatSync,
  openSync,
  readdirSync,
  readlinkSync,
  readSync,
  type Stats,
  statSync,
} from 'node:fs';
import { join } from 'node:path';
import { HungError } from '../../system/guarded-fs/call-queue.ts';
import { canBlockOn } from '../../system/guarded-fs/guarded-fs.ts';
import { decodeText } from '../../system/input/text.ts';
import { tryOr } from '../../system/try-or.ts';
import { clamp } from '../../util/math.ts';

export type HostReadFailure =
  | { readonly state: 'absent' }
  | { readonly state: 'denied' }
  | { readonly state: 'unusable'; readonly reason: string };
export type FileRead = { readonly state: 'text'; readonly text: string } | HostReadFailure;

/** Reads the host's file system. Takes paths as the host sees them, wherever its root is mounted. */
export type HostFiles = ReturnType<typeof openHost>;

const maxFileBytes = 1 << 20;
const pageBytes = 4096;

/** `root` is where the host's `/` is mounted. */
export function openHost(root = '/') {
  const path = (hostPath: string) => (root === '/' ? hostPath : resolveInRoot(root, hostPath));
  // Skip encoding detection for kernel files: a command line of short arguments would look like UTF-16.
  const readText = (hostPath: string): FileRead => {
    if (isKernelFile(hostPath)) return readBounded(path(hostPath), String);
    const file = path(hostPath);
    if (!canBlockOn(file)) return hungFailure;
    return isAbsent(file) ? { state: 'absent' } : readBounded(file, decodeText);
  };
  /** Throws for a file on a hung file system, which then counts as absent. */
  const toGuardedPath = (hostPath: string, file = path(hostPath)) =>
    isKernelFile(hostPath) ? file : throwIfHung(file);
  return {
    root,
    /** Maps a host path to one that this process can open. Symlinks are resolved within the host. */
    path,
    /** Reads a regular file of at most 1 MiB, in any encoding and with any line endings. */
    read: readText,
    /** Like `read`, but returns undefined on failure. */
    text: (hostPath: string): string | undefined => {
      const read = readText(hostPath);
      return read.state === 'text' ? read.text : undefined;
    },
    /** Checks read permission without opening the file, as private keys require. */
    checkAccess: (hostPath: string) => {
      try {
        const file = toGuardedPath(hostPath);
        if (isAbsent(file)) return 'absent';
        accessSync(file, constants.R_OK);
        return 'readable';
      } catch (error) {
        return toReadFailure(error).state === 'denied' ? 'denied' : 'absent';
      }
    },
    /** Returns an empty list if the directory is absent or unreadable. */
    list: (hostPath: string) => orUndefined(() => readdirSync(toGuardedPath(hostPath))) ?? [],
    stat: (hostPath: string): (Pick<Stats, 'uid' | 'mode'> & Partial<Pick<Stats, 'size' | 'ctimeMs'>>) | undefined =>
      orUndefined(() => statSync(toGuardedPath(hostPath), ignoreAbsent)),
    /** Returns the target of a symlink, or undefined if the path is not a readable symlink. */
    readLink: (hostPath: string) => orUndefined(() => readSymlink(toGuardedPath(hostPath, join(root, hostPath)))),
  };
}

/** Whether a file or directory exists, readable or not. */
export function existsOnHost(host: HostFiles, path: string): boolean {
  return host.checkAccess(path) !== 'absent';
}

/** Expands `*`, `?` and `[...]` to sorted paths. A path without wildcards is returned even if it does not exist. */
export function globHostFiles(host: HostFiles, pattern: string): string[] {
  let paths = [''];
  for (const part of pattern.split('/').slice(1)) {
    const matcher = /[*?[]/.test(part) ? globToRegExp(part) : undefined;
    paths = paths.flatMap((path) => {
      const names = matcher ? host.list(path || '/').filter((name) => matcher.test(name)) : [part];
      return names.toSorted().map((name) => `${path}/${name}`);
    });
  }
  return paths;
}

const isKernelFile = (path: string): boolean => /^\/(?:proc|sys)\/(?!\d+\/root\/)/.test(path);

const hungFailure: HostReadFailure = { state: 'unusable', reason: 'is on a file system that is not responding' };

function throwIfHung(file: string): string {
  if (!canBlockOn(file)) throw new HungError(file);
  return file;
}

/** Most paths that discovery tries are absent, and an exception costs much more than the system call. */
const ignoreAbsent = { throwIfNoEntry: false } as const;

/** False after any other error, which the caller's own system call then reports. */
const isAbsent = (file: string): boolean => tryOr(() => statSync(file, ignoreAbsent) === undefined, false);

const readSymlink = (file: string): string | undefined =>
  lstatSync(file, ignoreAbsent)?.isSymbolicLink() ? readlinkSync(file) : undefined;

function readBounded(file: string, decode: (bytes: Buffer) => string): FileRead {
  let handle: number | undefined;
  try {
    // Without O_NONBLOCK, opening a pipe would wait for its writer.
    handle = openSync(file, constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOCTTY);
    const stat = fstatSync(handle);
    if (!stat.isFile()) return { state: 'unusable', reason: 'is not a regular file' };
    const buffer = Buffer.allocUnsafe(clamp(stat.size, pageBytes, 16 * pageBytes));
    const chunks: Buffer[] = [];
    // Files in /proc report a size of 0, so read until EOF.
    for (let total = 0; ; ) {
      const count = readSync(handle, buffer);
      if (count === 0) return { state: 'text', text: decode(Buffer.concat(chunks)) };
      total += count;
      if (total > maxFileBytes) return { state: 'unusable', reason: 'is larger than 1 MiB' };
      chunks.push(Buffer.from(buffer.subarray(0, count)));
    }
  } catch (error) {
    return toReadFailure(error);
  } finally {
    if (handle !== undefined) closeSync(handle);
  }
}

function toReadFailure(error: unknown): HostReadFailure {
  const { code = 'unknown error' } = error as NodeJS.ErrnoException;
  if (code === 'EACCES' || code === 'EPERM') return { state: 'denied' };
  // ESRCH means that the process exited during the read.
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

const maxSymlinks = 40;

/** Resolves `path` as if chrooted to `root`. Symlinks, including absolute ones, never lead outside `root`. */
function resolveInRoot(root: string, path: string): string {
  const resolved: string[] = [];
  const pending = splitPath(path).reverse();
  for (let links = 0; ; ) {
    const part = pending.pop();
    if (part === undefined) return join(root, ...resolved);
    if (part === '..') {
      resolved.pop();
      continue;
    }
    const file = join(root, ...resolved, part);
    const target = isKernelFile(path) || canBlockOn(file) ? orUndefined(() => readSymlink(file)) : undefined;
    if (target === undefined) {
      resolved.push(part);
      continue;
    }
    links += 1;
    if (links > maxSymlinks) return file;
    if (target.startsWith('/')) resolved.length = 0;
    pending.push(...splitPath(target).reverse());
  }
}

const splitPath = (path: string): string[] => path.split('/').filter((part) => part !== '' && part !== '.');

/** As in a shell, dotfiles match only a pattern that starts with a dot. */
function globToRegExp(part: string): RegExp {
  const pieces = part.match(/\[!?\]?[^\]]*\]|[\s\S]/g) ?? [];
  const source = pieces.map((piece) => {
    if (piece === '*') return '.*';
    if (piece === '?') return '.';
    if (piece.length > 1) return toCharacterClass(piece);
    return piece.replace(/[\\^$.|+()[\]{}]/, '\\$&');
  });
  return new RegExp(`^${part.startsWith('.') ? '' : '(?!\\.)'}${source.join('')}$`, 's');
}

/** As in a shell, a reversed range such as `z-a` matches nothing. */
function toCharacterClass(brackets: string): string {
  const [, negation, members = ''] = /^\[([!^]?)(.*)\]$/s.exec(brackets) ?? [];
  const quote = (character: string) => character.replace(/[\\\]^-]/, '\\$&');
  const ranges = members.replace(/(.)(?:-(.))?/gs, (_, from: string, to: string = from) =>
    from <= to ? `${quote(from)}-${quote(to)}` : '',
  );
  return `[${negation ? '^' : ''}${ranges}]`;
}
