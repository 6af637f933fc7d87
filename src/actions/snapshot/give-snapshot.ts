import { dirname, resolve } from 'node:path';
import { readBoltFile } from '../../collector/etcd-files/bolt/bolt-file.ts';
import { readRevision } from '../../collector/etcd-files/database-entries.ts';
import { EtcdError } from '../../collector/wire/etcd-error.ts';
import type { EtcdClient } from '../../collector/wire/grpc/etcd-client.ts';
import type { DataPlace } from '../../collector/write-log/log-owner.ts';
import { formatDuration } from '../../model/basics/format.ts';
import { endsWithin, untilAborted } from '../../system/deadline.ts';
import { runInSlices } from '../../system/slices.ts';
import { createWholeFile } from '../../system/whole-file.ts';
import { errorMessage, UsageError, writeErrorText } from '../../text/errors.ts';
import { whyNoRoom } from './disk-room.ts';
import { type Received, receiveSnapshot, type TransferOptions, usualTransfer } from './receive-snapshot.ts';

export type SaveOptions = TransferOptions & {
  /** Whether a file of this name may be replaced. It stays until the new one is whole. */
  readonly replace?: boolean | undefined;
  /** Where the etcd on this host has its data, if there is one: then room for etcd is left on its disk. */
  readonly etcd?: DataPlace | undefined;
  /** Is told what a person should know although it keeps nothing from going on. */
  readonly onNote?: ((text: string) => void) | undefined;
};

/** `sha256` is that of the whole file, as `sha256sum` gives it. */
export type SavedSnapshot = Received & {
  /** The last revision in the snapshot; undefined when there is none. */
  readonly revision: number | undefined;
  readonly seconds: number;
};

/**
 * Saves the database of the member that `client` asks in a new file, as `etcdutl snapshot restore` takes it. Rejects with one line that says what
 * happened, and then leaves nothing of it; with a UsageError when it has asked nobody. The client is to make no other calls meanwhile: one that
 * gets no answer closes the connection.
 */
export async function saveSnapshot(
  client: EtcdClient,
  path: string,
  options: SaveOptions = {},
): Promise<SavedSnapshot> {
  const { replace = false, etcd, silenceMs, writeMs, signal, onProgress, onNote } = { ...usualTransfer, ...options };
  const started = performance.now();
  const file = await createWholeFile(path, { replace }).catch((error) => {
    throw new UsageError(`cannot write ${path}`, writeErrorText(error));
  });
  const failed = (why: string, cause?: unknown) => new EtcdError('local', `cannot write ${path}: ${why}`, { cause });
  const inWords = (error: unknown) => {
    throw failed(writeErrorText(error), error);
  };
  const inTime = async (work: Promise<void>): Promise<void> => {
    const isDone = await endsWithin(work, writeMs).catch(inWords);
    if (!isDone) throw failed(`the disk has accepted no data for ${formatDuration(writeMs / 1000)}`);
  };
  try {
    for (const other of file.others)
      onNote?.(`${other} was possibly left by a killed run; remove it unless etcdoc is writing it now`);
    const received = await receiveSnapshot(client, {
      makeRoom: async (bytes) => {
        const why = await whyNoRoom(dirname(resolve(path)), bytes, etcd);
        if (why !== undefined) throw failed(why);
      },
      write: (bytes) => inTime(file.write(bytes)),
      onProgress,
      silenceMs,
      signal,
    });
    await inTime(file.sync());
    const revision = await lastRevision(file.handle, received.bytes);
    if (signal?.aborted) throw new EtcdError('other', 'stopped');
    await file.finish().catch(inWords);
    return { ...received, revision, seconds: (performance.now() - started) / 1000 };
  } finally {
    await file.close();
  }
}

/** The bucket `key` has the revisions in their order. */
async function lastRevision(handle: number, bytes: number): Promise<number | undefined> {
  const bolt = readBoltFile(handle, bytes);
  const last = bolt && (await runInSlices(bolt.lastKey('key')));
  return last && readRevision(last)?.revision;
}

/** Takes some bytes; gives the reason when it did not take all of them. */
export type SnapshotOutput = (bytes: Uint8Array) => Promise<string | undefined>;

/**
 * Sends the database of the member that `client` asks to an output, as it comes. What was sent cannot be taken back: when this rejects, the output has
 * no whole snapshot, and the message says so.
 */
export async function sendSnapshot(
  client: EtcdClient,
  output: SnapshotOutput,
  options: TransferOptions & { readonly signal: AbortSignal },
): Promise<Received & { readonly seconds: number }> {
  const { silenceMs, writeMs, signal, onProgress } = { ...usualTransfer, ...options };
  const started = performance.now();
  const write = async (bytes: Uint8Array) => {
    let problem: string | undefined;
    const writing = output(bytes).then((why) => {
      problem = why;
    });
    if (!(await endsWithin(untilAborted(signal, writing), writeMs)))
      problem = `the reader has been blocked for ${formatDuration(writeMs / 1000)}`;
    if (problem !== undefined) throw new EtcdError('local', `cannot write to standard output: ${problem}`);
  };
  try {
    const received = await receiveSnapshot(client, {
      makeRoom: async () => undefined,
      write,
      onProgress,
      silenceMs,
      signal,
    });
    if (signal.aborted) throw new Error('stopped');
    return { ...received, seconds: (performance.now() - started) / 1000 };
  } catch (error) {
    const why = signal.aborted ? '' : `${errorMessage(error)}; `;
    throw new Error(`${why}the snapshot on standard output is incomplete`, { cause: error });
  }
}
