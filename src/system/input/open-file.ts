import { closeSync, constants, createReadStream, openSync, statSync } from 'node:fs';
import type { Readable } from 'node:stream';
import { untilAborted } from '../deadline.ts';

/** The name that stands for standard input. */
export const standardInput = '-';

export type OpenOptions = {
  readonly signal?: AbortSignal | undefined;
  /** Is told how many bytes of the file itself were read so far: its size is the measure, also where it is packed. */
  readonly onRead?: ((bytes: number) => void) | undefined;
  /** Wraps each read, for example in a deadline. */
  readonly guard?: (<T>(read: () => Promise<T>) => Promise<T>) | undefined;
};

/** The bytes of a file, a pipe or standard input, as they lie there. Ends at once with the signal, also while a pipe waits for its writer. */
export async function* bytesOf(
  path: string,
  { signal, onRead, guard }: OpenOptions,
  start = 0,
): AsyncGenerator<Buffer, void> {
  const stream: Readable =
    path === standardInput
      ? process.stdin
      : createReadStream(path, { highWaterMark: pieceBytes, ...(start > 0 && { start }) });
  const pieces: AsyncIterator<Buffer> = stream[Symbol.asyncIterator]();
  let read = 0;
  try {
    for (;;) {
      const piece = guard?.(() => pieces.next()) ?? pieces.next();
      const next = await (signal === undefined ? piece : untilAborted(signal, piece));
      if (next.done === true) return;
      read += next.value.length;
      onRead?.(read);
      yield next.value;
    }
  } finally {
    stream.destroy();
    if (signal?.aborted && path !== standardInput && guard === undefined) freePipe(path);
  }
}

/** Large enough to be quick, and small enough that the screen stays alive between two. */
export const pieceBytes = 128 * 1024;

/** Opening a pipe waits for its writer. Nothing else ends that than a writer, which therefore we are for a moment. */
function freePipe(path: string): void {
  try {
    if (statSync(path).isFIFO()) closeSync(openSync(path, constants.O_WRONLY | constants.O_NONBLOCK));
  } catch {
    // Nobody waits any more.
  }
}
