import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { resolveCachePath } from '../../../lab/servers/cache.ts';

const run = promisify(execFile);

/** A program from conda-forge that runs without the other files and the dependencies of its package. */
export type CondaProgram = {
  readonly name: string;
  /** A version prefix, such as 1.34. */
  readonly version: string;
  /** The package that contains the program, if it has another name. */
  readonly packageName?: string;
};

/** Whether the program is cached, or micromamba is installed to fetch it. */
export async function canFetchCondaProgram(program: CondaProgram): Promise<boolean> {
  if (existsSync(resolveProgramPath(program))) return true;
  return run('micromamba', ['--version']).then(
    () => true,
    () => false,
  );
}

/** Returns the program's path in the lab's cache. The first call downloads its package and keeps only the program. */
export async function fetchCondaProgram(program: CondaProgram): Promise<string> {
  const path = resolveProgramPath(program);
  if (existsSync(path)) return path;
  const { name, version, packageName = name } = program;
  mkdirSync(dirname(path), { recursive: true });
  const directory = mkdtempSync(`${path}.`);
  try {
    const prefixes = ['--root-prefix', join(directory, 'root'), '--prefix', join(directory, 'env')];
    const source = ['--channel', 'conda-forge', `${packageName}=${version}`];
    await run('micromamba', ['create', '--yes', '--no-deps', ...prefixes, ...source]);
    renameSync(join(directory, 'env/bin', name), path);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
  return path;
}

function resolveProgramPath({ name, version }: CondaProgram): string {
  return resolveCachePath(`${name}-${version}`);
}
