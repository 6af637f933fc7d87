import { mkdirSync, writeFileSync } from 'node:fs';
import { isAbsolute, join, relative, resolve } from 'node:path';
import { getErrnoCode } from '../../system/errno.ts';
import { isWritable } from '../../system/regular-file.ts';
import { formatIsoTime } from '../../util/time.ts';
import { type Environment, getHomeDirectory } from './environment.ts';

/** Returns `etcdoc-20261121T140211Z<suffix>` in the working directory, or else in $XDG_STATE_HOME/etcdoc. */
export function buildOutputPath(at: number, suffix: string, env: Environment = process.env): string {
  const timestamp = formatIsoTime(at).replace(/[-:]|\.\d+/g, '');
  return resolve(pickOutputDirectory(env), `etcdoc-${timestamp}${suffix}`);
}

/** Creates a file that only its owner can read, and returns its path. Appends a number if the name is taken. */
export function writeNewFile(path: string, text: string): string {
  for (let attempt = 1; ; attempt += 1) {
    const candidate = attempt === 1 ? path : path.replace(/(\.[^.]*)?$/, `-${attempt}$1`);
    try {
      writeFileSync(candidate, text, { flag: 'wx', mode: 0o600 });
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

function pickOutputDirectory(env: Environment): string {
  if (isWritable('.')) return '.';
  const directory = join(env.XDG_STATE_HOME || join(getHomeDirectory(env), '.local', 'state'), 'etcdoc');
  try {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
  } catch {
    // The check below reports the failure.
  }
  if (!isWritable(directory)) throw new Error(`cannot write to ${process.cwd()} or ${directory}`);
  return directory;
}
