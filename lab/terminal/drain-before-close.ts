import type { ReadStream } from 'node:tty';
import type { IPty } from '@lydell/node-pty';

/**
 * node-pty closes a terminal 200 ms after its program exits and drops unread output, so a busy machine loses the last
 * lines. This delays the close until a turn of the event loop passes without new data.
 */
export function drainBeforeClose(child: IPty): void {
  const { _socket: socket } = child as unknown as { readonly _socket: ReadStream };
  const close = socket.destroy.bind(socket);
  let chunkCount = 0;
  child.onData(() => {
    chunkCount += 1;
  });
  const closeOnceRead = () => {
    const before = chunkCount;
    setImmediate(() => (chunkCount === before ? close() : closeOnceRead()));
  };
  socket.destroy = (error) => {
    if (error) return close(error);
    closeOnceRead();
    return socket;
  };
}
