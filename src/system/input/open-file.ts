import { closeSync, constants, createReadStream, openSync, statSync } from 'node:fs';
import type { Readable } from 'node:stream';
import { raceAbort } from '../deadline.ts';

export const standardInput = '-';

/** Large enough to be fast, and small enough to keep the screen responsive. */
export const inputChunkBytes = 128 * 1024;

export const isZeroed = (bytes: Buffer): boolean => bytes.equals(Buffer.alloc(bytes.length));

export type OpenOptions = {
  readonly signal?: AbortSignal | undefined;
  /** Reports the raw bytes read so far, before decompression, so that they can be compared with the file size. */
  readonly onRead?: ((bytes: number) => void) | undefined;
  /** Wraps each read, for example in a deadline. */
  readonly guard?: (<T>(read: () => Promise<T>) => Promise<T>) | undefined;
  /** Yields each link whose target is not in its tar archive, as a file that cannot be read. */
  readonly reportsLinks?: boolean | undefined;
};

/** A file in an archive. Its bytes can only be read until the next entry is requested. */
export type ArchiveEntry = {
  readonly name: string;
  readonly mtimeMs: number | undefined;
  readonly bytes: AsyncIterable<Buffer>;
};

/** Streams a file, pipe or standard input. Aborts immediately, even while a pipe is waiting for its writer. */
export async function* streamRawBytes(
  path: string,
  { signal, onRead, guard }: OpenOptions,
  start = 0,
): AsyncGenerator<Buffer, void> {
  const stream: Readable =
    path === standardInput
      ? process.stdin
      : createReadStream(path, { highWaterMark: inputChunkBytes, ...(start > 0 && { start }) });
  const chunks: AsyncIterator<Buffer> = stream[Symbol.asyncIterator]();
  let bytesRead = 0;
  try {
    for (;;) {
      const pending = guard?.(() => chunks.next()) ?? chunks.next();
      const next = await (signal === undefined ? pending : raceAbort(signal, pending));
      if (next.done === true) return;
      bytesRead += next.value.length;
      onRead?.(bytesRead);
      yield next.value;
    }
  } finally {
    stream.destroy();
    if (signal?.aborted && path !== standardInput && guard === undefined) unblockPipe(path);
  }
}

/** Opening a FIFO blocks until it has a writer, so briefly open it for writing. */
function unblockPipe(path: string): void {
  try {
    if (statSync(path).isFIFO()) closeSync(openSync(path, constants.O_WRONLY | constants.O_NONBLOCK));
  } catch {
    // No reader is waiting any more.
  }
}
