import { createTrailingChecksum, hasChecksum } from '../../collector/etcd-files/snapshot-checksum.ts';
import { parseEndpoint } from '../../collector/wire/endpoint.ts';
import { EtcdError } from '../../collector/wire/etcd-error.ts';
import type { EtcdClient, SnapshotPart } from '../../collector/wire/grpc/etcd-client.ts';
import { formatBytes, formatDuration } from '../../model/basics/format.ts';

/** What a person may say of a snapshot on its way. */
export type TransferOptions = {
  /** How long the member may send nothing. */
  readonly silenceMs?: number;
  /** How long its place may take nothing. Meanwhile the member has to keep what the snapshot needs, and its database grows. */
  readonly writeMs?: number;
  readonly signal?: AbortSignal | undefined;
  /** Counts the bytes of the database. */
  readonly onProgress?: ((doneBytes: number, totalBytes: number) => void) | undefined;
};

export const usualTransfer = { silenceMs: 30_000, writeMs: 60_000 } as const;

export type Receiver = Pick<TransferOptions, 'signal' | 'onProgress'> & {
  /** Is asked once, before anything is written. What it rejects with ends the snapshot, as with `write`. */
  readonly makeRoom: (totalBytes: number) => Promise<void>;
  readonly write: (bytes: Uint8Array) => Promise<void>;
  readonly silenceMs: number;
};

/** `sha256` is that of all bytes, the checksum at their end included. */
export type Received = { readonly bytes: number; readonly sha256: string; readonly memberId: string };

/** Gives the snapshot of a member away as it comes. Resolves when it was whole and its checksum right; else an EtcdError says how it ended. */
export async function receiveSnapshot(client: EtcdClient, receiver: Receiver): Promise<Received> {
  const { makeRoom, write, onProgress, silenceMs, signal } = receiver;
  const { host } = parseEndpoint(client.endpoint);
  const checksum = createTrailingChecksum();
  let bytes = 0;
  /** Of the database, without the checksum. */
  let total = 0;
  let remaining = 0;

  const onPart = async (part: SnapshotPart): Promise<void> => {
    if (bytes === 0) {
      total = part.bytes.length + part.remainingBytes;
      await makeRoom(total);
    }
    checksum.add(part.bytes);
    await write(part.bytes);
    bytes += part.bytes.length;
    remaining = part.remainingBytes;
    onProgress?.(Math.min(bytes, total), total);
  };

  const brokenOff = (what: string, cause?: EtcdError) => {
    const text = `${host} ${what} after ${formatBytes(bytes)} of its ${formatBytes(total)} snapshot`;
    return new EtcdError(cause?.kind ?? 'rpc', text, { cause });
  };
  const explain = (error: unknown) => {
    if (!(error instanceof EtcdError)) return error;
    const { kind, message } = error;
    if (error.errorCode === 'permission-denied')
      return new EtcdError(kind, `a snapshot requires the root role (${message})`, { cause: error });
    if (bytes === 0) return error;
    if (kind === 'reset') return brokenOff('closed the connection', error);
    if (kind === 'timeout') return brokenOff(`sent nothing for ${formatDuration(silenceMs / 1000)}`, error);
    return kind === 'rpc' ? brokenOff(`failed (${message})`, error) : error;
  };

  const receive = async () => {
    // No etcd says in the snapshot whose it is.
    const { from } = await client.status(silenceMs, signal);
    await client.snapshot(onPart, { silenceMs, signal });
    return from;
  };

  const { memberId } = await receive().catch((error) => {
    throw explain(error);
  });
  if (bytes === 0 || remaining > 0) throw brokenOff('stopped sending');
  const { isRight, sha256 } = checksum.sums();
  if (!hasChecksum(bytes)) throw new EtcdError('rpc', `${host} sent its snapshot without a checksum: ${again}`);
  if (!isRight) throw new EtcdError('rpc', `the snapshot of ${host} does not match its checksum: ${again}`);
  return { bytes, sha256, memberId };
}

const again = 'try again, or use another member';
