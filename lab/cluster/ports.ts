import { createServer, type Server } from 'node:net';

// Below the ephemeral range, to avoid the ports of outgoing connections.
const minPort = 10_000;
const blockSize = 50;
const blockCount = 440;
/** The oldest block is released beyond this count. No single test needs more ports. */
const maxHeldBlocks = 10;

const locks: Server[] = [];
const available: number[] = [];
let reserving: Promise<void> | undefined;
let nextBlock = (process.pid * 97) % blockCount;

/** Returns a port that is free on all `hosts`. No other test process gets it, even while its server is stopped. */
export async function findFreePort(hosts: readonly string[] = ['127.0.0.1']): Promise<number> {
  for (let attempt = 0; attempt < 1_000; attempt += 1) {
    const port = available.shift();
    if (port === undefined) {
      reserving ??= reserveBlock();
      await reserving;
      reserving = undefined;
    } else if ((await Promise.all(hosts.map((host) => isFree(port, host)))).every(Boolean)) return port;
  }
  throw new Error('lab: no free port on loopback');
}

/** A listener on the first port of a block is its lock, which the kernel releases if the process dies. */
async function reserveBlock(): Promise<void> {
  const first = minPort + nextBlock * blockSize;
  nextBlock = (nextBlock + 1) % blockCount;
  const lock = await tryListen(first, '127.0.0.1');
  if (lock === undefined) return;
  if (locks.push(lock.unref()) > maxHeldBlocks) locks.shift()?.close();
  for (let port = first + 1; port < first + blockSize; port += 1) available.push(port);
}

async function isFree(port: number, host: string): Promise<boolean> {
  const server = await tryListen(port, host);
  return server !== undefined && new Promise((resolve) => server.close(() => resolve(true)));
}

function tryListen(port: number, host: string): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', () => resolve(undefined));
    server.listen({ port, host, exclusive: true }, () => resolve(server));
  });
}
