import { execFile } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { removeDirectory } from '../../lab/children.ts';
import { resolveCachePath } from '../../lab/servers/cache.ts';
import { getHostArchitecture } from '../build/executable.ts';
import { readReleasedVersions, version } from '../build/released-versions.ts';
import { step } from '../shared/steps.ts';
import { createScratchDirectory } from './bench-lab.ts';
import { executable } from './program.ts';

/** The last release. CPU time, memory and start-up time must not regress from it. */
export const baseline = { version };

export type Executables = { readonly current: string; readonly old: string };

const checkout = join(import.meta.dirname, '../..');
const run = promisify(execFile);
let copies: Promise<Executables> | undefined;

/**
 * Returns copies of the current executable and of the baseline. The way a file was written decides how the kernel
 * caches and maps its pages, and those count as RSS. Both copies are therefore written in the same way.
 */
export function prepareExecutables(): Promise<Executables> {
  copies ??= ensureRelease(version).then((old) => ({ current: copyExecutable(executable), old: copyExecutable(old) }));
  return copies;
}

/** Returns a copy of the executable of an earlier release. */
export const prepareRelease = async (release: string): Promise<string> => copyExecutable(await ensureRelease(release));

function copyExecutable(file: string): string {
  const copy = join(createScratchDirectory(), 'etcdoc');
  writeFileSync(copy, readFileSync(file), { mode: 0o755, flush: true });
  return copy;
}

const getProgramHash = (release: string): string => readReleasedVersions()[release]?.program ?? '';

async function ensureRelease(release: string): Promise<string> {
  const file = resolveCachePath(`etcdoc-${release}-${getProgramHash(release).slice(0, 7)}-${getHostArchitecture()}`);
  if (!existsSync(file)) await step(`  building ${release}`, () => buildRelease(release, file));
  return file;
}

/** Builds the release with its own dependencies, which include its version of Bun. */
async function buildRelease(release: string, file: string): Promise<void> {
  const cwd = createScratchDirectory();
  const archive = join(cwd, 'sources.tar');
  await run('git', ['archive', '--output', archive, await findReleaseCommit(release)], { cwd: checkout });
  // The variables of the calling npm would point the build at this checkout.
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^npm_(?!config_)/.test(name)));
  await run('tar', ['xf', archive], { cwd });
  await run('npm', ['ci', '--prefer-offline'], { cwd, env });
  await run('npm', ['run', 'build:binary', '--', 'host'], { cwd, env });
  mkdirSync(dirname(file), { recursive: true });
  copyFileSync(join(cwd, `dist/etcdoc-linux-${getHostArchitecture()}`), `${file}.partial`);
  renameSync(`${file}.partial`, file);
  removeDirectory(cwd);
}

/** Finds the commit that recorded the hash of the release's program. */
async function findReleaseCommit(release: string): Promise<string> {
  const readGit = async (...args: string[]) => (await run('git', args, { cwd: checkout })).stdout.trim();
  // In a shallow clone, the oldest commit seems to add every line.
  if ((await readGit('rev-parse', '--is-shallow-repository')) === 'true')
    throw new Error('the benchmark needs a clone with full history: run git fetch --unshallow');
  const hashes = 'scripts/release/released-versions.json';
  const commit = await readGit('log', '-1', '--format=%H', `-S${getProgramHash(release)}`, '--', hashes);
  if (commit === '') throw new Error(`release ${release} is not committed`);
  return commit;
}
