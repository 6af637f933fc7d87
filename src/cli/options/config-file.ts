import { join } from 'node:path';
import { getErrnoCode } from '../../system/errno.ts';
import { deferredFs, runDeferredReads, runUnlessHung } from '../../system/guarded-fs/deferred-fs.ts';
import { describeFileError, InputError } from '../../system/input/input-error.ts';
import { readSmallText } from '../../system/input/text.ts';
import { isWritable } from '../../system/regular-file.ts';
import { UsageError } from '../../text/errors.ts';
import { type Environment, getHomeDirectory } from '../process/environment.ts';
import { pointToHelp } from './help-pointer.ts';
import type { Config } from './parse-config.ts';
import { getReadErrorHint } from './readable-files.ts';
import { readVariable } from './user-input.ts';

/** Reads the file named by flag or variable, or else the first default file that exists. */
export async function readConfigFile(flag: string | undefined, env: Environment): Promise<Config | undefined> {
  for (const { file, namedBy } of await runDeferredReads(() => listConfigCandidates(flag, env))) {
    const text = await runUnlessHung(() => readIfPresent(file, namedBy));
    if (text === undefined) continue;
    // The packaged config file has only comments. Avoid loading the YAML parser and the schema for it.
    if (!/^[^\S\n]*[^\s#]/m.test(text)) return undefined;
    const { parseConfig } = await import('./parse-config.ts');
    try {
      return await runDeferredReads(() => parseConfig(text, file, env));
    } catch (error) {
      throw error instanceof UsageError ? pointToHelp(error, 'etcdoc help config') : error;
    }
  }
  return undefined;
}

/** Picks where to save a setting: the loaded file, else a writable candidate, else the first candidate. */
export function pickSettingsFile(flag: string | undefined, env: Environment, config: Config | undefined): string {
  if (config !== undefined) return config.file;
  const files = listConfigCandidates(flag, env).map(({ file }) => file);
  return files.find(isWritable) ?? files[0] ?? '';
}

/** Lists the paths in search order. `namedBy` is the flag or variable that named the file. */
export function listConfigCandidates(flag: string | undefined, env: Environment): { file: string; namedBy?: string }[] {
  if (flag !== undefined) return [{ file: flag, namedBy: '--config' }];
  const named = readVariable(env, 'ETCDOC_CONFIG', 'path');
  if (named !== undefined) return [{ file: named, namedBy: 'ETCDOC_CONFIG' }];
  const home = env.XDG_CONFIG_HOME || join(getHomeDirectory(env), '.config');
  return [{ file: join(home, 'etcdoc', 'config.yaml') }, { file: '/etc/etcdoc/config.yaml' }];
}

/** An inaccessible path counts as missing. Under `runuser`, cron or in a container, HOME is often another user's. */
function mayExist(file: string): boolean {
  try {
    return deferredFs.stat(file) !== undefined;
  } catch (error) {
    return !['ENOENT', 'ENOTDIR', 'EACCES'].includes(getErrnoCode(error));
  }
}

function readIfPresent(file: string, namedBy: string | undefined): string | undefined {
  try {
    return readSmallText(file);
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code;
    if (namedBy === undefined && !mayExist(file)) return undefined;
    const reason = error instanceof InputError || code === 'EFBIG' ? describeFileError(error) : getReadErrorHint(code);
    throw new UsageError(namedBy, `cannot read ${file}`, reason);
  }
}
