import { constants, type Stats } from 'node:fs';
import { join } from 'node:path';
import { HungError } from '../../system/guarded-fs/call-queue.ts';
import { deferredFs, kernelFs } from '../../system/guarded-fs/deferred-fs.ts';
import { decodeText } from '../../system/input/text.ts';
import { tryOr } from '../../system/try-or.ts';

export type HostReadFailure =
  { readonly state: 'absent' } | { readonly state: 'denied' } | { readonly state: 'unusable'; readonly reason: string };
export type FileRead = { readonly state: 'text'; readonly text: string } | HostReadFailure;

/** Reads the host's file system. Takes paths as the host sees them, wherever its root is mounted. */
export type HostFiles = {
  readonly root: string;
  /** Maps a host path to one that this process can open. Symlinks are resolved within the host. */
  readonly path: (hostPath: string) => string;
  /** Reads a regular file of at most 1 MiB, in any encoding and with any line endings. */
  readonly read: (hostPath: string) => FileRead;
  /** Like `read`, but returns undefined on failure. */
  readonly text: (hostPath: string) => string | undefined;
  /** Checks read permission without opening the file, as private keys require. */
  readonly checkAccess: (hostPath: string) => 'absent' | 'denied' | 'readable';
  /** Returns an empty list if the directory is absent or unreadable. */
  readonly list: (hostPath: string) => readonly string[];
  readonly stat: (hostPath: string) => HostFileStat | undefined;
  /** Whether a directory has an entry of this name, which can be a dangling symlink. */
  readonly hasEntry: (directory: string, name: string) => boolean;
  /** Returns the target of a symlink, or undefined if the path is not a readable symlink. */
  readonly readLink: (hostPath: string) => string | undefined;
};

type HostFileStat = Pick<Stats, 'uid' | 'mode'> & Partial<Pick<Stats, 'gid' | 'size' | 'mtimeMs' | 'ctimeMs'>>;

/** `root` is where the host's `/` is mounted. Outside `/proc` and `/sys`, use it inside `runDeferredReads`. */
export function openHost(root = '/'): HostFiles {
  const path = (hostPath: string) => (root === '/' ? hostPath : resolveInRoot(root, hostPath));
  const readText = (hostPath: string): FileRead => {
    const file = path(hostPath);
    try {
      // Skip encoding detection for kernel files: a command line of short arguments would look like UTF-16.
      if (isKernelFile(hostPath)) return { state: 'text', text: kernelFs.readFile(file, 1).toString() };
      if (deferredFs.stat(file) === undefined) return { state: 'absent' };
      return { state: 'text', text: decodeText(deferredFs.readFile(file, 1)) };
    } catch (error) {
      return toReadFailure(error);
    }
  };
  return {
    root,
    path,
    read: readText,
    text: (hostPath: string): string | undefined => {
      const read = readText(hostPath);
      return read.state === 'text' ? read.text : undefined;
    },
    checkAccess: (hostPath: string) => {
      try {
        const file = path(hostPath);
        if (pickReads(hostPath).stat(file) === undefined) return 'absent';
        pickReads(hostPath).access(file, constants.R_OK);
        return 'readable';
      } catch (error) {
        return toReadFailure(error).state === 'denied' ? 'denied' : 'absent';
      }
    },
    list: (hostPath: string) => {
      const [reads, directory] = [pickReads(hostPath), path(hostPath)];
      return orUndefined(() => reads.stat(directory) && reads.list(directory)) ?? [];
    },
    stat: (hostPath: string) => orUndefined(() => pickReads(hostPath).stat(path(hostPath))),
    hasEntry: (directory: string, name: string): boolean =>
      orUndefined(() => pickReads(directory).lstat(`${path(directory)}/${name}`)) !== undefined,
    readLink: (hostPath: string) => orUndefined(() => pickReads(hostPath).readLink(join(root, hostPath))),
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

const isKernelFile = (path: string): boolean => /^\/(?:proc|sys)(?:$|\/(?!\d+\/root\/))/.test(path);
const pickReads = (path: string) => (isKernelFile(path) ? kernelFs : deferredFs);

function toReadFailure(error: unknown): HostReadFailure {
  if (error instanceof HungError) return { state: 'unusable', reason: 'is on a file system that is not responding' };
  const { code = 'unknown error' } = error as NodeJS.ErrnoException;
  if (code === 'EACCES' || code === 'EPERM') return { state: 'denied' };
  // ESRCH means that the process exited during the read.
  if (['ENOENT', 'ENOTDIR', 'ESRCH', 'ENODEV'].includes(code)) return { state: 'absent' };
  if (code === 'EISDIR' || code === 'EFTYPE') return { state: 'unusable', reason: 'is not a regular file' };
  if (code === 'EFBIG') return { state: 'unusable', reason: 'is larger than 1 MiB' };
  return { state: 'unusable', reason: `cannot be read: ${code}` };
}

const orUndefined = <T>(read: () => T): T | undefined => tryOr(read, undefined);

const maxSymlinks = 40;

/** Resolves `path` as if chrooted to `root`. Symlinks, including absolute ones, never lead outside `root`. */
function resolveInRoot(root: string, path: string): string {
  const resolved: string[] = [];
  const pending = splitPath(path).reverse();
  for (let links = 0; ;) {
    const part = pending.pop();
    if (part === undefined) return join(root, ...resolved);
    if (part === '..') {
      resolved.pop();
      continue;
    }
    const file = join(root, ...resolved, part);
    const target = orUndefined(() => pickReads(path).readLink(file));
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
