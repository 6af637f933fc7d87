import { createServer } from 'node:http';
import { type ListeningServer, listen } from '../fakes/listen.ts';

export type ShiftedClock = ListeningServer & { readonly setSeconds: (seconds: number) => void };

/**
 * Proxies a member's metrics page and shifts only its Date header by `seconds`. The clock of a single etcd process
 * cannot be faked, because Go reads it without libc or a system call, and time namespaces do not affect the wall clock.
 */
export async function shiftClock(endpoint: string, seconds: number): Promise<ShiftedClock> {
  let offsetSeconds = seconds;
  const server = createServer(async (_, response) => {
    try {
      const upstream = await fetch(`${endpoint}/metrics`);
      const page = Buffer.from(await upstream.arrayBuffer());
      const upstreamDate = Date.parse(upstream.headers.get('date') ?? '');
      response.writeHead(upstream.status, {
        'content-type': upstream.headers.get('content-type') ?? 'text/plain',
        date: new Date(upstreamDate + offsetSeconds * 1000).toUTCString(),
      });
      response.end(page);
    } catch {
      response.destroy();
    }
  });
  return {
    ...(await listen(server)),
    setSeconds: (newOffset) => {
      offsetSeconds = newOffset;
    },
  };
}
