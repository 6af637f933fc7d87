import { connect, type Socket } from 'node:net';

/** Sends raw bytes, and returns the response once the listener closes the connection or pauses for `quietMs`. */
export function sendRaw(port: number, bytes: string | Buffer, quietMs = 100): Promise<string> {
  return new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port });
    let response = '';
    let quietTimer: NodeJS.Timeout | undefined;
    const finish = () => {
      clearInterval(quietTimer);
      socket.destroy();
      resolve(response);
    };
    socket.setEncoding('latin1');
    socket.on('connect', () => socket.write(bytes));
    socket.on('data', (chunk: string) => {
      response += chunk;
      clearInterval(quietTimer);
      // Count several short ticks, so that a stall of this process is not mistaken for a pause of the listener.
      let ticksLeft = 5;
      quietTimer = setInterval(() => --ticksLeft === 0 && finish(), quietMs / ticksLeft);
    });
    socket.on('error', () => {});
    socket.on('close', finish);
  });
}

/** Opens a connection from the local address `from` and leaves it open. `received` returns the data so far. */
export function holdConnection(
  port: number,
  bytes = '',
  from = '127.0.0.1',
): Promise<Socket & { received: () => string }> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: '127.0.0.1', port, localAddress: from });
    let received = '';
    socket.once('error', reject);
    socket.once('connect', () => {
      socket.off('error', reject);
      socket.on('error', () => {});
      socket.on('data', (chunk) => {
        received += chunk.toString('latin1');
      });
      if (bytes) socket.write(bytes);
      resolve(Object.assign(socket, { received: () => received }));
    });
  });
}
