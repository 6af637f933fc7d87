import { constants } from 'node:fs';
import { isAbsolute, join, relative, resolve } from 'node:path';
import { waitAtMost } from '../../system/deadline.ts';
import { getErrnoCode } from '../../system/errno.ts';
import { openWithoutDeadline } from '../../system/guarded-fs/guarded-fs.ts';
import { writePrivateFile } from '../../system/guarded-fs/write-queue.ts';
import { formatIsoTime } from '../../util/time.ts';
import { type Environment, getHomeDirectory } from './environment.ts';
import { printError } from './standard-output.ts';

/** Returns `etcdoc-20261121T140211Z<suffix>` in the working directory, or else in $XDG_STATE_HOME/etcdoc. */
export async function buildOutputPath(at: number, suffix: string, env: Environment = process.env): Promise<string> {
  const timestamp = formatIsoTime(at).replace(/[-:]|\.\d+/g, '');
  return resolve(await pickOutputDirectory(env), `etcdoc-${timestamp}${suffix}`);
}

/** Creates a file that only its owner can read, and returns its path. Appends a number if the name is taken. */
export async function writeNewFile(path: string, text: string): Promise<string> {
  for (let attempt = 1; ; attempt += 1) {
    const candidate = attempt === 1 ? path : path.replace(/(\.[^.]*)?$/, `-${attempt}$1`);
    try {
      await writePrivateFile(candidate, text);
      return candidate;
    } catch (error) {
      if (getErrnoCode(error) !== 'EEXIST' || attempt === 100) throw error;
    }
  }
}

export function shortenPath(path: string): string {
  const relativePath = relative(process.cwd(), path);
  return relativePath.startsWith('.') || isAbsolute(relativePath) ? path : relativePath;
}

/** Waits for the last writes before an exit, and says so if they are slow. */
export async function waitForDisk<T>(writing: Promise<T>, name: string): Promise<T> {
  if (!(await waitAtMost(writing, 2000))) printError(`waiting for the disk to write ${name} ...`);
  return writing;
}

async function pickOutputDirectory(env: Environment): Promise<string> {
  const fallback = join(env.XDG_STATE_HOME || join(getHomeDirectory(env), '.local', 'state'), 'etcdoc');
  for (const directory of ['.', fallback]) {
    try {
      const run = await openWithoutDeadline(directory);
      if (directory === fallback) await run((calls) => calls.mkdir(directory));
      await run((calls) => calls.access(directory, constants.W_OK));
      return directory;
    } catch {
      // The error below reports both failures.
    }
  }
  throw new Error(`cannot write to ${process.cwd()} or ${fallback}`);
}
