import { execFile } from 'node:child_process';
import { readdirSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { promisify } from 'node:util';
import { step } from '../shared/steps.ts';
import { getHostArchitecture } from './executable.ts';

const root = join(import.meta.dirname, '../..');

/** Scripts use the Node.js bundle, because it runs on every machine that can run them. */
export const programFile = join(root, 'dist/etcdoc.js');

/** Builds the bundle if it is missing or older than any of its sources. */
export const buildIfStale = (): Promise<void> => rebuild(programFile, ['main.ts']);

/** Builds the host's executable if it is missing or stale, and returns its path. */
export async function buildExecutableIfStale(): Promise<string> {
  const file = join(root, `dist/etcdoc-linux-${getHostArchitecture()}`);
  await rebuild(file, ['binary.ts', 'host']);
  return file;
}

async function rebuild(file: string, [script = '', ...args]: readonly string[]): Promise<void> {
  const builtAt = statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  if (findNewestMtime(['src', 'scripts/build', 'patches', 'package.json']) < builtAt) return;
  const build = promisify(execFile);
  const nodeArgs = [join(import.meta.dirname, script), ...args];
  await step(`Building ${relative(root, file)}`, () => build(process.execPath, nodeArgs, { cwd: root }));
}

function findNewestMtime(paths: readonly string[]): number {
  return Math.max(
    ...paths.map((path) => {
      const entry = statSync(join(root, path));
      if (!entry.isDirectory()) return entry.mtimeMs;
      const children = readdirSync(join(root, path)).map((name) => join(path, name));
      return findNewestMtime([...children, 'package.json']);
    }),
  );
}
