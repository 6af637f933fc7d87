import { createServer } from 'node:net';
import { threadId } from 'node:worker_threads';

// Below the ephemeral range, to avoid the ports of outgoing connections. Each process starts at a different offset.
const minPort = 10_000;
const portCount = 22_000;
let nextOffset = (process.pid * 97 + threadId * 4_001) % portCount;

/** Returns a port that is free on all `hosts`. A process reuses a port only after cycling through the range. */
export async function findFreePort(hosts: readonly string[] = ['127.0.0.1']): Promise<number> {
  for (let attempt = 0; attempt < 1_000; attempt += 1) {
    const port = minPort + nextOffset;
    nextOffset = (nextOffset + 1) % portCount;
    const free = await Promise.all(hosts.map((host) => isFree(port, host)));
    if (free.every(Boolean)) return port;
  }
  throw new Error('lab: no free port on loopback');
}

function isFree(port: number, host: string): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen({ port, host, exclusive: true }, () => server.close(() => resolve(true)));
  });
}
