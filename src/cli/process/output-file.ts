import { mkdirSync, writeFileSync } from 'node:fs';
import { isAbsolute, join, relative, resolve } from 'node:path';
import { isWritable } from '../../system/regular-file.ts';
import { type Environment, homeDirectory } from './environment.ts';

/** A path for a file of our own, `etcdoc-20261121T140211Z<ending>`: in the working directory, else under $XDG_STATE_HOME/etcdoc. */
export function outputPath(at: number, ending: string, env: Environment = process.env): string {
  const stamp = new Date(at).toISOString().replace(/[-:]|\.\d+/g, '');
  return resolve(outputDirectory(env), `etcdoc-${stamp}${ending}`);
}

/** Writes a file that did not exist, readable by its owner alone; a taken name gets a number. Returns the path. */
export function writeNew(path: string, text: string): string {
  for (let attempt = 1; ; attempt += 1) {
    const candidate = attempt === 1 ? path : path.replace(/(\.[^.]*)?$/, `-${attempt}$1`);
    try {
      writeFileSync(candidate, text, { flag: 'wx', mode: 0o600 });
      return candidate;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST' || attempt === 100) throw error;
    }
  }
}

/** The path relative to the working directory where it lies in that. */
export function shortPath(path: string): string {
  const near = relative(process.cwd(), path);
  return near.startsWith('.') || isAbsolute(near) ? path : near;
}

function outputDirectory(env: Environment): string {
  if (isWritable('.')) return '.';
  const directory = join(env.XDG_STATE_HOME || join(homeDirectory(env), '.local', 'state'), 'etcdoc');
  try {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
  } catch {
    // What matters is whether it can be written to.
  }
  if (!isWritable(directory)) throw new Error(`cannot write to ${process.cwd()} or ${directory}`);
  return directory;
}
