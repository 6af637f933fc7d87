import { createHash } from 'node:crypto';
import { encodeMessage } from '../../../../lab/clients/protobuf.ts';

export type SnapshotStream = {
  readonly content: Buffer;
  /** Defaults to the SHA-256 of `content`. */
  readonly checksum?: Uint8Array | undefined;
  /** Overrides the remaining byte count in the first chunk. */
  readonly claimed?: number | undefined;
  /** Called before each chunk with the number of bytes sent so far. The stream awaits the result. */
  readonly before?: ((sentBytes: number) => unknown) | undefined;
};

/** Yields the responses to a Snapshot call: the database in chunks of 32 KiB, and then the checksum. */
export async function* streamSnapshot({
  content,
  checksum,
  claimed,
  before,
}: SnapshotStream): AsyncGenerator<Uint8Array> {
  const chunkBytes = 32 * 1024;
  for (let offset = 0; offset < content.length; offset += chunkBytes) {
    await before?.(offset);
    const blob = content.subarray(offset, offset + chunkBytes);
    const remaining = content.length - offset - blob.length;
    yield encodeMessage([
      [2, offset === 0 ? (claimed ?? remaining) : remaining],
      [3, blob],
    ]);
  }
  await before?.(content.length);
  yield encodeMessage([[3, checksum ?? createHash('sha256').update(content).digest()]]);
}
