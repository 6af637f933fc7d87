import { dirname, resolve } from 'node:path';
import { parseBoltPages } from '../../etcd/files/bolt/parse-pages.ts';
import { readRevision } from '../../etcd/files/database-entries.ts';
import { createTrailingChecksum, hasChecksum } from '../../etcd/files/snapshot-checksum.ts';
import { parseEndpoint } from '../../etcd/transport/endpoint.ts';
import { EtcdError } from '../../etcd/transport/etcd-error.ts';
import type { EtcdClient, SnapshotPart } from '../../etcd/transport/grpc/etcd-client.ts';
import type { DataLocation } from '../../etcd/wal/wal-files.ts';
import { createAtomicFile } from '../../system/atomic-file.ts';
import { raceAbort, waitAtMost } from '../../system/deadline.ts';
import { threadCalls } from '../../system/guarded-fs/file-calls.ts';
import { runInSlices } from '../../system/slices.ts';
import { describeWriteError, errorMessage, UsageError } from '../../text/errors.ts';
import { formatBytes, formatDuration } from '../../util/format.ts';
import { checkFreeSpace } from './disk-space.ts';

export type TransferOptions = {
  /** Maximum time without data from the member. */
  readonly silenceMs?: number;
  /** Maximum time that a write can block. Meanwhile the member retains the snapshot's pages, so its database grows. */
  readonly writeTimeoutMs?: number;
  readonly signal?: AbortSignal | undefined;
  /** The counts exclude the trailing checksum. */
  readonly onProgress?: ((doneBytes: number, totalBytes: number) => void) | undefined;
};

const defaultTimeouts = { silenceMs: 30_000, writeTimeoutMs: 60_000 } as const;

const retryAdvice = 'try again, or use another member';

type SnapshotReceiver = Pick<TransferOptions, 'signal' | 'onProgress'> & {
  /** Called once, before the first write. A rejection aborts the snapshot, as with `write`. */
  readonly ensureSpace: (totalBytes: number) => Promise<void>;
  readonly write: (bytes: Uint8Array) => Promise<void>;
  readonly silenceMs: number;
};

/** `sha256` covers all bytes including the trailing checksum, so it matches `sha256sum`. */
export type ReceivedSnapshot = { readonly bytes: number; readonly sha256: string; readonly memberId: string };

export type SaveOptions = TransferOptions & {
  /** Whether to replace an existing file, which stays in place until the new one is complete. */
  readonly replace?: boolean | undefined;
  /** The local etcd's directories, if any, so that a reserve stays free on its disk. */
  readonly etcd?: DataLocation | undefined;
  /** Receives non-fatal warnings for the user. */
  readonly onWarning?: ((text: string) => void) | undefined;
};

export type SavedSnapshot = ReceivedSnapshot & {
  readonly revision: number | undefined;
  readonly seconds: number;
};

/**
 * Saves a member's database to a file for `etcdutl snapshot restore`. On failure, leaves no file and rejects with a
 * one-line error, which is a UsageError if no member was contacted. Do not use the client for other calls meanwhile,
 * because a timeout closes the connection.
 */
export async function saveSnapshot(
  client: EtcdClient,
  path: string,
  options: SaveOptions = {},
): Promise<SavedSnapshot> {
  const {
    replace = false,
    etcd,
    silenceMs,
    writeTimeoutMs,
    signal,
    onProgress,
    onWarning,
  } = { ...defaultTimeouts, ...options };
  const started = performance.now();
  const file = await createAtomicFile(path, { replace }).catch((error) => {
    throw new UsageError(`cannot write ${path}`, describeWriteError(error));
  });
  const createWriteError = (reason: string, cause?: unknown) =>
    new EtcdError('local', `cannot write ${path}: ${reason}`, { cause });
  const throwWriteError = (error: unknown) => {
    throw createWriteError(describeWriteError(error), error);
  };
  const awaitDisk = async (work: Promise<void>): Promise<void> => {
    const isDone = await waitAtMost(work, writeTimeoutMs).catch(throwWriteError);
    if (!isDone) throw createWriteError(`the disk has accepted no data for ${formatDuration(writeTimeoutMs / 1000)}`);
  };
  try {
    for (const leftover of file.leftovers)
      onWarning?.(`${leftover} was possibly left by a killed run; remove it unless etcdoc is writing it now`);
    const received = await receiveSnapshot(client, {
      ensureSpace: async (bytes) => {
        const reason = await checkFreeSpace(dirname(resolve(path)), bytes, etcd);
        if (reason !== undefined) throw createWriteError(reason);
      },
      write: (bytes) => awaitDisk(file.write(bytes)),
      onProgress,
      silenceMs,
      signal,
    });
    await awaitDisk(file.sync());
    const revision = await readLastRevision(file.fd, received.bytes);
    if (signal?.aborted) throw new EtcdError('other', 'stopped');
    await file.commit().catch(throwWriteError);
    return { ...received, revision, seconds: (performance.now() - started) / 1000 };
  } finally {
    await file.close();
  }
}

/** The `key` bucket is sorted by revision. Returns undefined if it is empty. */
async function readLastRevision(fd: number, bytes: number): Promise<number | undefined> {
  const read = (buffer: Buffer, position: number) => threadCalls.read(fd, buffer, position);
  const last = await parseBoltPages(read, bytes, (bolt) => runInSlices(bolt.readLastKey('key')));
  return last && readRevision(last)?.revision;
}

/** Writes a chunk. Resolves to an error message if the chunk was not written completely. */
export type SnapshotOutput = (bytes: Uint8Array) => Promise<string | undefined>;

/** Streams a member's database to an output. If this rejects, the output holds an incomplete snapshot. */
export async function sendSnapshot(
  client: EtcdClient,
  output: SnapshotOutput,
  options: TransferOptions & { readonly signal: AbortSignal },
): Promise<ReceivedSnapshot & { readonly seconds: number }> {
  const { silenceMs, writeTimeoutMs, signal, onProgress } = { ...defaultTimeouts, ...options };
  const started = performance.now();
  const write = async (bytes: Uint8Array) => {
    let problem: string | undefined;
    const writing = output(bytes).then((reason) => {
      problem = reason;
    });
    if (!(await waitAtMost(raceAbort(signal, writing), writeTimeoutMs)))
      problem = `the reader has been blocked for ${formatDuration(writeTimeoutMs / 1000)}`;
    if (problem !== undefined) throw new EtcdError('local', `cannot write to standard output: ${problem}`);
  };
  try {
    const ensureSpace = async () => undefined;
    const received = await receiveSnapshot(client, { ensureSpace, write, onProgress, silenceMs, signal });
    if (signal.aborted) throw new Error('stopped');
    return { ...received, seconds: (performance.now() - started) / 1000 };
  } catch (error) {
    const reason = signal.aborted ? '' : `${errorMessage(error)}; `;
    throw new Error(`${reason}the snapshot on standard output is incomplete`, { cause: error });
  }
}

/** Streams a snapshot to the receiver. Rejects with an EtcdError if it is incomplete or fails its checksum. */
async function receiveSnapshot(client: EtcdClient, receiver: SnapshotReceiver): Promise<ReceivedSnapshot> {
  const { ensureSpace, write, onProgress, silenceMs, signal } = receiver;
  const { host } = parseEndpoint(client.endpoint);
  const checksum = createTrailingChecksum();
  let bytes = 0;
  /** The database size, without the checksum. */
  let total = 0;
  let remaining = 0;

  const onPart = async (part: SnapshotPart): Promise<void> => {
    if (bytes === 0) {
      total = part.bytes.length + part.remainingBytes;
      await ensureSpace(total);
    }
    checksum.add(part.bytes);
    await write(part.bytes);
    bytes += part.bytes.length;
    remaining = part.remainingBytes;
    onProgress?.(Math.min(bytes, total), total);
  };

  const createStreamError = (failure: string, cause?: EtcdError) => {
    const text = `${host} ${failure} after ${formatBytes(bytes)} of its ${formatBytes(total)} snapshot`;
    return new EtcdError(cause?.kind ?? 'rpc', text, { cause });
  };
  const explainError = (error: unknown) => {
    if (!(error instanceof EtcdError)) return error;
    const { kind, message } = error;
    if (error.errorCode === 'permission-denied')
      return new EtcdError(kind, `a snapshot requires the root role (${message})`, { cause: error });
    if (bytes === 0) return error;
    if (kind === 'reset') return createStreamError('closed the connection', error);
    if (kind === 'timeout') return createStreamError(`sent nothing for ${formatDuration(silenceMs / 1000)}`, error);
    return kind === 'rpc' ? createStreamError(`failed (${message})`, error) : error;
  };

  const receive = async () => {
    // The snapshot stream does not identify the member.
    const { from } = await client.status(silenceMs, signal);
    await client.snapshot(onPart, { idleTimeoutMs: silenceMs, signal });
    return from;
  };

  const { memberId } = await receive().catch((error) => {
    throw explainError(error);
  });
  if (bytes === 0 || remaining > 0) throw createStreamError('stopped sending');
  const { isValid, sha256 } = checksum.verify();
  if (!hasChecksum(bytes)) throw new EtcdError('rpc', `${host} sent its snapshot without a checksum: ${retryAdvice}`);
  if (!isValid) throw new EtcdError('rpc', `the snapshot of ${host} does not match its checksum: ${retryAdvice}`);
  return { bytes, sha256, memberId };
}
