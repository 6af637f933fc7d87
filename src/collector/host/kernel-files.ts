import { rememberRecent } from '../../model/basics/get-or-create.ts';
import { type HostFiles, openHost } from '../discovery/host-files.ts';
import { readKernelFile, readPolledFile } from './polled-files.ts';

/** The files of the host whose `/proc` has its processes: a host root can be mounted without it. */
export function hostWithProcesses(root: string): HostFiles {
  const host = openHost(root);
  return host.list('/proc').includes('self') ? host : openHost();
}

/** The same for `/proc` and `/sys` alone. `polled` is for the files that every poll reads, and keeps them open. */
export function openKernelFiles(root = '/'): HostFiles & { readonly polled: HostFiles } {
  const host = hostWithProcesses(root);
  const below = host.root === '/' ? '' : host.root;
  const polled = { ...host, text: (path: string) => readPolledFile(below + path) };
  return { ...host, text: (path) => readKernelFile(below + path), polled };
}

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
