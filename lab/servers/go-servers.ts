import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { mkdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

const run = promisify(execFile);

/** The etcd releases that are built from Go modules, because no distribution ships them yet. Each has a folder here. */
export const goReleases = ['3.6', '3.6.11', '3.7'] as const;

export type GoRelease = (typeof goReleases)[number];

const resolveModuleDir = (release: GoRelease): string => join(import.meta.dirname, release);

/** Returns the full version from the release's go.mod, such as 3.7.5. */
export function readPinnedVersion(release: GoRelease): string {
  const pinned = /etcd\/server\/v3 v(\S+)/.exec(readFileSync(join(resolveModuleDir(release), 'go.mod'), 'utf8'))?.[1];
  if (pinned === undefined) throw new Error(`lab: the go.mod of etcd ${release} names no server`);
  return pinned;
}

/** Builds etcd and the other tools in go.mod into `target`/usr/bin, the same layout as Debian's package. */
export async function buildServers(release: GoRelease, target: string): Promise<void> {
  const workDir = `${target}.${process.pid}`;
  const binDir = join(workDir, 'usr/bin');
  await rm(workDir, { recursive: true, force: true });
  try {
    await mkdir(binDir, { recursive: true });
    const script = join(import.meta.dirname, 'go.sh');
    await run('sh', [script, release, 'build', '-o', `${binDir}/`, 'tool'], { maxBuffer: 2 ** 24 });
    await rename(join(binDir, 'server'), join(binDir, 'etcd'));
    await rm(target, { recursive: true, force: true });
    await rename(workDir, target);
  } finally {
    await rm(workDir, { recursive: true, force: true });
  }
}
