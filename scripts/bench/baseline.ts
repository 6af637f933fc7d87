import { execFile } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { resolveCachePath } from '../../test/lab/cache.ts';
import { removeDirectory } from '../../test/lab/children.ts';
import { releaseCommits } from '../../test/released/commits.ts';
import { getHostArchitecture } from '../executable.ts';
import { step } from '../steps.ts';
import { createScratchDirectory } from './bench-lab.ts';
import { executable } from './program.ts';

/** The last release that test/released records. CPU time, memory and start-up time must not regress from it. */
export const baseline = findLastRelease();

export type Executables = { readonly current: string; readonly old: string };

const run = promisify(execFile);
let copies: Promise<Executables> | undefined;

/**
 * Returns copies of the current executable and of the baseline. The way a file was written decides how the kernel
 * caches and maps its pages, and those count as RSS. Both copies are therefore written in the same way.
 */
export function prepareExecutables(): Promise<Executables> {
  copies ??= ensureBaseline().then((old) => ({ current: copyExecutable(executable), old: copyExecutable(old) }));
  return copies;
}

function findLastRelease(): { readonly version: string; readonly commit: string } {
  const releases = releaseCommits.map((commit) => {
    const manifest = join(import.meta.dirname, '../../test/released', commit, 'manifests/base/daemonset.yaml');
    return { commit, version: /image: etcdoc:(\S+)/.exec(readFileSync(manifest, 'utf8'))?.[1] ?? '' };
  });
  return releases.reduce((a, b) => (a.version.localeCompare(b.version, 'en', { numeric: true }) > 0 ? a : b));
}

function copyExecutable(file: string): string {
  const copy = join(createScratchDirectory(), 'etcdoc');
  writeFileSync(copy, readFileSync(file), { mode: 0o755, flush: true });
  return copy;
}

async function ensureBaseline(): Promise<string> {
  const file = resolveCachePath(`etcdoc-${baseline.commit}-${getHostArchitecture()}`);
  if (!existsSync(file)) await step(`  building ${baseline.version} (${baseline.commit})`, () => buildBaseline(file));
  return file;
}

/** Builds the commit with its own dependencies, which include its version of Bun. */
async function buildBaseline(file: string): Promise<void> {
  const cwd = createScratchDirectory();
  const archive = join(cwd, 'sources.tar');
  const checkout = join(import.meta.dirname, '../..');
  await run('git', ['archive', '--output', archive, baseline.commit], { cwd: checkout }).catch((cause) => {
    throw new Error(`cannot read commit ${baseline.commit}: the benchmark needs a clone with full history`, { cause });
  });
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
