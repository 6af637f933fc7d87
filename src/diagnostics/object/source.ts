import { keyValue, readMessage } from '../../collector/wire/grpc/answers.ts';
import { findKey } from '../../inspect/keys/find-key.ts';
import { InputError, whyUnread } from '../../system/input/input-error.ts';
import { standardInput } from '../../system/input/open-file.ts';
import { readWhole } from '../../system/input/whole.ts';
import type { StoredKey } from './stored-key.ts';

/** ★ Where objects are read from: etcd, standard input, a file. Gives none when there is no such key. */
export type ObjectSource = (signal: AbortSignal) => Promise<readonly StoredKey[]>;

/** The newest revision of a key in a database or a snapshot. */
export const fromFile =
  (path: string, key: string): ObjectSource =>
  async (signal) => {
    const found = await findKey(path, key, signal);
    return found ? [{ ...readMessage(keyValue, found), key }] : [];
  };

/** What `etcdctl get` has printed, from standard input or from a file. */
export const fromInput =
  (path: string | undefined): ObjectSource =>
  async (signal) => {
    const input = await readInput(path, signal);
    const [{ asPrinted }, { keysIn }] = await Promise.all([import('./saved-output.ts'), import('./etcdctl-output.ts')]);
    return keysIn(asPrinted(input));
  };

const mostMebibytes = 32;

/** All of a file, unpacked; without one, of standard input. */
export async function readInput(path: string | undefined, signal: AbortSignal): Promise<Buffer> {
  const name = path ?? 'standard input';
  if (path === undefined && process.stdin.isTTY) throw new Error(`${name} is a terminal: pipe a value into it`);
  const input = await readWhole(path ?? standardInput, mostMebibytes, signal).catch((error: unknown) => {
    if (error instanceof InputError) throw new InputError(error.fault, `${name}: ${error.reason}`, error.fix);
    const isLarge = (error as NodeJS.ErrnoException).code === 'EFBIG';
    throw new Error(
      isLarge ? `${name} is larger than ${mostMebibytes} MiB: select fewer keys` : `${name}: ${whyUnread(error)}`,
    );
  });
  if (input.length === 0) throw new Error(`${name} is empty`);
  return input;
}
