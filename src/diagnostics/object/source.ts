import { keyValue, readMessage } from '../../collector/wire/grpc/answers.ts';
import { findKey } from '../../inspect/keys/find-key.ts';
import { InputError, whyUnread } from '../../system/input/input-error.ts';
import { standardInput } from '../../system/input/open-file.ts';
import { readWhole } from '../../system/input/whole.ts';
import type { StoredKey } from './etcdctl-output.ts';

/** Returns an empty list if the key does not exist. */
export type ObjectSource = (signal: AbortSignal) => Promise<readonly StoredKey[]>;

/** Reads the latest revision of a key from a database or snapshot. */
export const fromFile =
  (path: string, key: string): ObjectSource =>
  async (signal) => {
    const record = await findKey(path, key, signal);
    return record ? [{ ...readMessage(keyValue, record), key }] : [];
  };

/** Reads the output of `etcdctl get` from a file or stdin. */
export const fromInput =
  (path: string | undefined): ObjectSource =>
  async (signal) => {
    const input = await readInput(path, signal);
    const { asPrinted, keysIn } = await import('./etcdctl-output.ts');
    return keysIn(asPrinted(input));
  };

const maxInputMiB = 32;

/** Reads and decompresses a file, or stdin if `path` is undefined. */
export async function readInput(path: string | undefined, signal: AbortSignal): Promise<Buffer> {
  const name = path ?? 'standard input';
  if (path === undefined && process.stdin.isTTY) throw new Error(`${name} is a terminal: pipe a value into it`);
  const input = await readWhole(path ?? standardInput, maxInputMiB, signal).catch((error: unknown) => {
    if (error instanceof InputError) throw new InputError(error.fault, `${name}: ${error.reason}`, error.fix);
    const isLarge = (error as NodeJS.ErrnoException).code === 'EFBIG';
    throw new Error(
      isLarge ? `${name} is larger than ${maxInputMiB} MiB: select fewer keys` : `${name}: ${whyUnread(error)}`,
    );
  });
  if (input.length === 0) throw new Error(`${name} is empty`);
  return input;
}
