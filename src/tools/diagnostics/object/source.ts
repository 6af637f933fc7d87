import { fromBinary } from '@bufbuild/protobuf';
import { KeyValueSchema } from '../../../etcd/transport/grpc/gen/etcd_pb.ts';
import { getErrnoCode } from '../../../system/errno.ts';
import { describeFileError, InputError } from '../../../system/input/input-error.ts';
import { readInputBytes } from '../../../system/input/input-files.ts';
import { standardInput } from '../../../system/input/open-file.ts';
import { findKeyInFile } from '../../inspect/keys/open-database.ts';
import type { StoredKey } from './etcdctl-output.ts';

/** Returns an empty list if the key does not exist. Calls `onProblem` if the result can be outdated or corrupt. */
export type ObjectSource = (
  signal: AbortSignal,
  onProblem?: (problem: string) => void,
) => Promise<readonly StoredKey[]>;

/** Reads the latest revision of a key from a database or snapshot. */
export const createDatabaseSource =
  (path: string, key: string): ObjectSource =>
  async (signal, onProblem) => {
    const record = await findKeyInFile(path, key, signal, onProblem);
    return record ? [{ ...fromBinary(KeyValueSchema, record), key }] : [];
  };

/** Reads the output of `etcdctl get` from a file or stdin. */
export const createEtcdctlSource =
  (path: string | undefined): ObjectSource =>
  async (signal) => {
    const input = await readObjectInput(path, signal);
    const { restoreEtcdctlOutput, parseEtcdctlOutput } = await import('./etcdctl-output.ts');
    return parseEtcdctlOutput(restoreEtcdctlOutput(input));
  };

const maxInputMiB = 32;

/** Reads and decompresses a file, or stdin if `path` is undefined. */
export async function readObjectInput(path: string | undefined, signal: AbortSignal): Promise<Buffer> {
  const name = path ?? 'standard input';
  if (path === undefined && process.stdin.isTTY) throw new Error(`${name} is a terminal: pipe a value into it`);
  const input = await readInputBytes(path ?? standardInput, maxInputMiB, signal).catch((error: unknown) => {
    if (error instanceof InputError) throw new InputError(error.kind, `${name}: ${error.reason}`, error.fix);
    const isLarge = getErrnoCode(error) === 'EFBIG';
    throw new Error(
      isLarge ? `${name} is larger than ${maxInputMiB} MiB: select fewer keys` : `${name}: ${describeFileError(error)}`,
    );
  });
  if (input.length === 0) throw new Error(`${name} is empty`);
  return input;
}
