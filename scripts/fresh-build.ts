import { execFile } from 'node:child_process';
import { readdirSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { promisify } from 'node:util';
import { hostArchitecture } from './executable.ts';
import { step } from './steps.ts';

const root = join(import.meta.dirname, '..');

/** The program as Node.js runs it: the scripts have Node.js, and it runs on every machine that has that. */
export const programFile = join(root, 'dist/etcdoc.js');

/** Builds the program when it is missing or older than anything it is made of. */
export const buildIfOlder = (): Promise<void> => rebuild(programFile, ['build.ts']);

/** The same for the executable of this machine; gives its path. */
export async function executableIfOlder(): Promise<string> {
  const file = join(root, `dist/etcdoc-linux-${hostArchitecture()}`);
  await rebuild(file, ['build-binary.ts', 'host']);
  return file;
}

async function rebuild(file: string, [script = '', ...args]: readonly string[]): Promise<void> {
  const built = statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  if (newestIn(['src', 'scripts', 'patches', 'package.json']) < built) return;
  const build = promisify(execFile);
  const words = [join(root, 'scripts', script), ...args];
  await step(`Building ${relative(root, file)}`, () => build(process.execPath, words, { cwd: root }));
}

function newestIn(paths: readonly string[]): number {
  return Math.max(
    ...paths.map((path) => {
      const entry = statSync(join(root, path));
      if (!entry.isDirectory()) return entry.mtimeMs;
      const inside = readdirSync(join(root, path)).map((name) => join(path, name));
      return path === 'scripts'
        ? newestIn(inside.filter((name) => /build|executable|program-options|notices/.test(name)))
        : newestIn([...inside, 'package.json']);
    }),
  );
}
