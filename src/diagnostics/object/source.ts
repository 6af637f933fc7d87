import { createReadStream } from 'node:fs';
import { keyValue, readMessage } from '../../collector/wire/grpc/answers.ts';
import { findKey } from '../../inspect/keys/find-key.ts';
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
    return (await import('./etcdctl-output.ts')).keysIn(input);
  };

const mostMebibytes = 32;

/** All of a file; without one, of standard input. */
export async function readInput(path: string | undefined, signal: AbortSignal): Promise<Buffer> {
  const name = path ?? 'standard input';
  if (path === undefined && process.stdin.isTTY) throw new Error(`${name} is a terminal: pipe a value into it`);
  const input = path === undefined ? process.stdin : createReadStream(path);
  const stop = () => input.destroy();
  signal.addEventListener('abort', stop, { once: true });
  const chunks: Buffer[] = [];
  let length = 0;
  try {
    for await (const chunk of input) {
      chunks.push(chunk);
      length += chunk.length;
      if (length > mostMebibytes * 2 ** 20)
        throw new Error(`${name} has more than ${mostMebibytes} MiB: give fewer keys`);
    }
  } finally {
    signal.removeEventListener('abort', stop);
  }
  if (length === 0) throw new Error(`${name} is empty`);
  return Buffer.concat(chunks);
}
