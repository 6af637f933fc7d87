import { statSync } from 'node:fs';
import { join } from 'node:path';
import { InputError, whyUnread } from '../../system/input/input-error.ts';
import { readSmallText } from '../../system/input/small-file.ts';
import { isWritable } from '../../system/regular-file.ts';
import { UsageError } from '../../text/errors.ts';
import { type Environment, homeDirectory } from '../process/environment.ts';
import type { Config } from './config-text.ts';
import { readAdvice } from './readable-files.ts';
import { variableIn } from './typed-text.ts';

/** The config file in force: the one named by flag or variable, else the first that exists; undefined without any. */
export async function readConfigFile(flag: string | undefined, env: Environment): Promise<Config | undefined> {
  for (const { file, namedBy } of configCandidates(flag, env)) {
    const text = readIfPresent(file, namedBy);
    if (text === undefined) continue;
    // Most runs have none, or the one that the packages install, all comments: YAML and the schema are then never loaded.
    if (!/^[^\S\n]*[^\s#]/m.test(text)) return undefined;
    return (await import('./config-text.ts')).parseConfig(text, file, env);
  }
  return undefined;
}

/** The config file to write a setting into: the one that was read, else one without settings that this user may write, else the first place. */
export function fileForSettings(flag: string | undefined, env: Environment, config: Config | undefined): string {
  if (config !== undefined) return config.file;
  const files = configCandidates(flag, env).map(({ file }) => file);
  return files.find(isWritable) ?? files[0] ?? '';
}

/** Where a config file may be; the first that exists is read. `namedBy` is the flag or variable that named it. */
export function configCandidates(flag: string | undefined, env: Environment): { file: string; namedBy?: string }[] {
  if (flag !== undefined) return [{ file: flag, namedBy: '--config' }];
  const named = variableIn(env, 'ETCDOC_CONFIG', 'path');
  if (named !== undefined) return [{ file: named, namedBy: 'ETCDOC_CONFIG' }];
  const home = env.XDG_CONFIG_HOME || join(homeDirectory(env), '.config');
  return [{ file: join(home, 'etcdoc', 'config.yaml') }, { file: '/etc/etcdoc/config.yaml' }];
}

/** Not where this user may not look, as in the home of another one: under `runuser`, in cron, in containers HOME is often that. */
function mayExist(file: string): boolean {
  try {
    statSync(file);
    return true;
  } catch (error) {
    return !['ENOENT', 'ENOTDIR', 'EACCES'].includes((error as NodeJS.ErrnoException).code ?? '');
  }
}

function readIfPresent(file: string, namedBy: string | undefined): string | undefined {
  try {
    return readSmallText(file);
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code;
    if (namedBy === undefined && !mayExist(file)) return undefined;
    const why = error instanceof InputError || code === 'EFBIG' ? whyUnread(error) : readAdvice(code);
    throw new UsageError(namedBy, `cannot read ${file}`, why);
  }
}
