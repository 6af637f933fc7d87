import { constants, openSync, writeSync } from 'node:fs';
import { getErrnoCode } from '../../system/errno.ts';
import { tryOr } from '../../system/try-or.ts';

type OnWritten = (error?: Error | null) => void;
type PendingWrite = { readonly fd: number; bytes: Uint8Array; readonly onWritten: OnWritten };

/** The retry delay doubles for as long as the terminal accepts nothing. */
const retryMs = { min: 1, max: 100 };

/** Writes in order to non-blocking descriptors. Output is buffered until the terminal accepts it. */
function createTerminalQueue() {
  const pending: PendingWrite[] = [];
  let timer: NodeJS.Timeout | undefined;
  let delayMs = retryMs.min;

  function flush(): void {
    clearTimeout(timer);
    for (let next = pending[0]; next !== undefined; next = pending[0]) {
      let failure: Error | undefined;
      try {
        while (next.bytes.length > 0) {
          next.bytes = next.bytes.subarray(writeSync(next.fd, next.bytes));
          delayMs = retryMs.min;
        }
      } catch (error) {
        if (getErrnoCode(error) === 'EAGAIN') {
          timer = setTimeout(flush, delayMs);
          delayMs = Math.min(retryMs.max, 2 * delayMs);
          return;
        }
        failure = error as Error;
      }
      pending.shift();
      process.nextTick(next.onWritten, failure);
    }
  }

  return {
    add: (fd: number, bytes: Uint8Array, onWritten: OnWritten): void => {
      pending.push({ fd, bytes, onWritten });
      flush();
    },
    isEmpty: (): boolean => pending.length === 0,
  };
}

const queue = createTerminalQueue();

/** Whether output is still buffered. Callers skip frames and progress lines while it is. */
export const isTerminalStalled = (): boolean => !queue.isEmpty();

/**
 * Makes writes to a terminal non-blocking. They would otherwise stop the whole process after Ctrl-S or on a stalled SSH
 * connection. The terminal is opened again, because the shell shares the mode of the inherited descriptor.
 */
export function unblockTerminal(stream: NodeJS.WriteStream & { readonly fd: number }): void {
  if (!stream.isTTY) return;
  const flags = constants.O_WRONLY | constants.O_NONBLOCK | constants.O_NOCTTY;
  const fd = tryOr(() => openSync(`/proc/self/fd/${stream.fd}`, flags), undefined);
  if (fd === undefined) return;
  let needsDrain = false;
  // More output can be queued behind the marker. A listener that found the terminal stalled would get no second event.
  const emitDrainWhenEmpty = () =>
    queue.add(fd, new Uint8Array(), () => {
      needsDrain = !queue.isEmpty();
      if (needsDrain) emitDrainWhenEmpty();
      else stream.emit('drain');
    });
  stream.write = (chunk: string | Uint8Array, ...rest: unknown[]): boolean => {
    const callback = rest.find((argument) => typeof argument === 'function');
    queue.add(fd, typeof chunk === 'string' ? Buffer.from(chunk) : chunk, (error) => {
      callback?.(error);
      if (error) stream.emit('error', error);
    });
    if (queue.isEmpty()) return true;
    if (!needsDrain) emitDrainWhenEmpty();
    needsDrain = true;
    return false;
  };
}
