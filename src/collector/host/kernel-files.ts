import { closeSync, constants, openSync, readSync } from 'node:fs';
import { rememberRecent } from '../../model/basics/get-or-create.ts';
import { type HostFiles, openHost } from '../discovery/host-files.ts';

/** The files of the host whose `/proc` has its processes: a host root can be mounted without it. */
export function hostWithProcesses(root: string): HostFiles {
  const host = openHost(root);
  return host.list('/proc').includes('self') ? host : openHost();
}

/** The same for `/proc` and `/sys` alone, of which each poll reads dozens of small files: all through one buffer. */
export function openKernelFiles(root = '/'): HostFiles {
  const host = hostWithProcesses(root);
  const below = host.root === '/' ? '' : host.root;
  const buffer = Buffer.allocUnsafe(16 * 1024);
  const text = (path: string): string | undefined => {
    let file: number | undefined;
    try {
      file = openSync(below + path, constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOCTTY);
      let read = '';
      for (let count = readSync(file, buffer); count > 0; count = readSync(file, buffer)) {
        read += buffer.toString('utf8', 0, count);
        if (read.length > longestText) return undefined;
      }
      return read;
    } catch {
      return undefined;
    } finally {
      if (file !== undefined) closeSync(file);
    }
  };
  return { ...host, text };
}

const longestText = 4 << 20;

/** The kernel gives times in hundredths of a second, whatever its own tick is. */
export const ticksPerSecond = 100;

/** A count as the kernel writes it; undefined for anything else. */
export function countOf(word: string | undefined): number | undefined {
  return word !== undefined && /^\d{1,20}(\.\d{1,9})?$/.test(word) ? Number(word) : undefined;
}

/** The number behind a name at the start of a line: `pswpin 12`. One with `kB` behind it is given in bytes. */
export function namedCount(text: string | undefined, name: string): number | undefined {
  const [, word, unit] = lineOf(name).exec(text ?? '') ?? [];
  const count = countOf(word);
  return count !== undefined && unit !== undefined ? count * 1024 : count;
}

const lineOf = rememberRecent((name: string) => new RegExp(`^${name}:?[ \\t]+(\\S+)( kB)?`, 'm'), 32);

/** Undefined when one of them is, or there is none. */
export function sumOf(counts: readonly (number | undefined)[]): number | undefined {
  const known = counts.filter((count) => count !== undefined);
  return known.length === 0 || known.length < counts.length ? undefined : known.reduce((sum, count) => sum + count);
}

export const divided = (count: number | undefined, by: number): number | undefined => count && count / by;
