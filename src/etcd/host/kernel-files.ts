import { closeSync, constants, openSync, readlinkSync, readSync } from 'node:fs';
import { tryOr } from '../../system/try-or.ts';
import { memoizeRecent } from '../../util/collections.ts';
import { sum } from '../../util/math.ts';
import { type HostFiles, openHost } from '../discovery/host-files.ts';

/** Opens the host root, or `/` if the host root was mounted without `/proc`. */
export function openHostWithProc(root: string): HostFiles {
  const host = openHost(root);
  return host.list('/proc').includes('self') ? host : openHost();
}

/** Opens `/proc` and `/sys`. Use `polled` for files that every poll reads, because it keeps them open. */
export function openKernelFiles(root = '/'): HostFiles & { readonly polled: HostFiles } {
  const host = openHostWithProc(root);
  const prefix = host.root === '/' ? '' : host.root;
  const polled = { ...host, text: (path: string) => readPolledFile(prefix + path) };
  const readLink = (path: string) => tryOr(() => readlinkSync(prefix + path), undefined);
  return { ...host, text: (path) => readKernelFile(prefix + path), readLink, polled };
}

/** USER_HZ, the unit of times in `/proc`. It does not depend on the kernel's tick rate. */
export const ticksPerSecond = 100;

export function parseProcCount(field: string | undefined): number | undefined {
  return field !== undefined && /^\d{1,20}(\.\d{1,9})?$/.test(field) ? Number(field) : undefined;
}

/** Parses the value of a line such as `pswpin 12`. A value in `kB` is converted to bytes. */
export function findProcCount(text: string | undefined, name: string): number | undefined {
  const [, field, unit] = getLinePattern(name).exec(text ?? '') ?? [];
  const count = parseProcCount(field);
  return count !== undefined && unit !== undefined ? count * 1024 : count;
}

const getLinePattern = memoizeRecent((name: string) => new RegExp(`^${name}:?[ \\t]+(\\S+)( kB)?`, 'm'), 32);

/** Returns undefined if the list is empty or any count is unknown. */
export function sumProcCounts(counts: readonly (number | undefined)[]): number | undefined {
  const defined = counts.filter((count) => count !== undefined);
  return defined.length === 0 || defined.length < counts.length ? undefined : sum(defined);
}

export const ticksToSeconds = (ticks: number | undefined): number | undefined => ticks && ticks / ticksPerSecond;

type OpenFile = { readonly handle: number; isUsed: boolean };

const openFiles = new Map<string, OpenFile>();
const maxOpenFiles = 256;
const idleTimeoutMs = 60_000;
setInterval(closeUnused, idleTimeoutMs).unref();

/** Keeps the file open, so that the next read takes one system call instead of four. */
export function readPolledFile(path: string): string | undefined {
  const cached = openFiles.get(path);
  const text = cached && readText(cached.handle);
  if (cached !== undefined && text !== undefined) {
    cached.isUsed = true;
    return text;
  }
  // Reading fails once the process or control group is gone. The path can belong to a new one.
  if (cached !== undefined) close(path, cached);
  return readKernelFile(path, (handle) => {
    if (openFiles.size >= maxOpenFiles) return false;
    openFiles.set(path, { handle, isUsed: true });
    return true;
  });
}

/** Returns undefined if the file cannot be read. `keep` returns true to take ownership of the descriptor. */
function readKernelFile(path: string, keep?: (handle: number) => boolean): string | undefined {
  let handle: number;
  try {
    handle = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOCTTY);
  } catch {
    return undefined;
  }
  const text = readText(handle, keep !== undefined);
  if (text === undefined || !keep?.(handle)) closeSync(handle);
  return text;
}

const buffer = Buffer.allocUnsafe(16 * 1024);
const maxTextBytes = 4 << 20;
/** Each read returns up to a page of whole lines. With short lines, less than half a page means end of file. */
const halfPageBytes = 2048;

function readText(handle: number, hasShortLines = true): string | undefined {
  try {
    let text = '';
    for (let position = 0; position <= maxTextBytes;) {
      const count = readSync(handle, buffer, 0, buffer.length, position);
      text += buffer.toString('utf8', 0, count);
      if (count === 0 || (hasShortLines && count < halfPageBytes)) return text;
      position += count;
    }
  } catch {
    // The caller treats the file as unreadable.
  }
  return undefined;
}

function closeUnused(): void {
  for (const [path, file] of openFiles) {
    if (!file.isUsed) close(path, file);
    file.isUsed = false;
  }
}

function close(path: string, { handle }: OpenFile): void {
  openFiles.delete(path);
  closeSync(handle);
}
