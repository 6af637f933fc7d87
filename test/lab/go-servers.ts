import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { mkdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

const run = promisify(execFile);

/** The releases of etcd that are built from its Go modules: no distribution has them yet. Each has a folder in `servers`. */
export const goReleases = ['3.6', '3.6.11', '3.7'] as const;

export type GoRelease = (typeof goReleases)[number];

const folderOf = (release: GoRelease): string => join(import.meta.dirname, 'servers', release);

/** The whole version of that release, such as 3.7.4, as its go.mod has it. */
export function pinnedVersion(release: GoRelease): string {
  const pinned = /etcd\/server\/v3 v(\S+)/.exec(readFileSync(join(folderOf(release), 'go.mod'), 'utf8'))?.[1];
  if (pinned === undefined) throw new Error(`lab: the go.mod of etcd ${release} names no server`);
  return pinned;
}

/** Builds etcd, and what else its go.mod names, into `target`/usr/bin, where Debian's package has them. */
export async function buildServers(release: GoRelease, target: string): Promise<void> {
  const work = `${target}.${process.pid}`;
  const programs = join(work, 'usr/bin');
  await rm(work, { recursive: true, force: true });
  try {
    await mkdir(programs, { recursive: true });
    // Debug information and the compiler's garbage collection are a large part of the build time.
    const flags = ['-gcflags=all=-dwarf=false', '-ldflags=-s -w'];
    const options = { cwd: folderOf(release), env: { ...process.env, GOGC: '800' }, maxBuffer: 2 ** 24 };
    await run('go', ['build', ...flags, '-o', `${programs}/`, 'tool'], options);
    await rename(join(programs, 'server'), join(programs, 'etcd'));
    await rm(target, { recursive: true, force: true });
    await rename(work, target);
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}
