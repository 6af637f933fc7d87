import { createServer, type Socket } from 'node:net';
import { findFreePort } from '../cluster/ports.ts';
import { type ListeningServer, listen } from './listen.ts';

/** Starts a server that accepts connections but never reads or responds. `accepted` counts the connections. */
export async function startSilentTcp(): Promise<ListeningServer & { readonly accepted: () => number }> {
  let accepted = 0;
  const server = createServer({ pauseOnConnect: true }, (_socket: Socket) => {
    accepted += 1;
  });
  const listening = await listen(server);
  return { ...listening, accepted: () => accepted };
}

/** Starts a server that answers a client's first bytes with `reply` and closes. Without a reply, it stays silent. */
export async function startRecordingTcp(
  reply?: Buffer,
): Promise<ListeningServer & { readonly received: () => string }> {
  let received = '';
  const server = createServer((socket: Socket) => {
    socket.on('data', (chunk: Buffer) => {
      received += chunk.toString('latin1');
    });
    if (reply !== undefined) socket.once('data', () => socket.end(reply));
  });
  return { ...(await listen(server)), received: () => received };
}

/** Returns a URL that nothing listens on. */
export async function pickRefusedUrl(scheme = 'http'): Promise<string> {
  return `${scheme}://127.0.0.1:${await findFreePort()}`;
}
