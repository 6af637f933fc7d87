/** A directory or file of the host, and where a container has it. */
export type Mount = readonly [inside: string, outside: string];

/** The path on the host for a path in a container; undefined when nothing is mounted there. */
export function pathOnHost(mounts: readonly Mount[], path: string): string | undefined {
  // Where mounts are nested, the container sees the innermost one.
  const innermost = mounts.map((mount) => mount.map(trimmed)).toSorted(([a = ''], [b = '']) => b.length - a.length);
  const [inside, outside] = innermost.find(([one]) => path === one || path.startsWith(`${one}/`)) ?? [];
  return inside === undefined ? undefined : `${outside}${path.slice(inside.length)}`;
}

const trimmed = (path: string): string => path.replace(/(?<!\/)\/+$/, '');
