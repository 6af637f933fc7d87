import { createServer, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { gzipSync } from 'node:zlib';
import { type ListeningServer, listen } from './listen.ts';

export type HostileKind = keyof typeof behaviors;
export type HostileServer = ListeningServer & {
  /** Takes effect from the next request. */
  readonly setBehavior: (kind: HostileKind, body?: string) => void;
  /** The number of requests received. */
  readonly requests: () => number;
};

type Handler = (response: ServerResponse, socket: Socket, body: string) => void;

const html = '<!DOCTYPE html><html><body><form action="/login">Sign in</form></body></html>';
const chunk = Buffer.alloc(64 * 1024, 'etcd_server_has_leader 1\n');
let bomb: Buffer | undefined;

/** Ways for a metrics or health endpoint to misbehave. `body` is the page to serve, truncate or drip-feed. */
const behaviors = {
  good: (response, _socket, body) => void response.end(body),
  empty: (response) => void response.end(),
  'truncated-with-length': (response, socket, body) => {
    response.writeHead(200, { 'content-length': body.length + 1000 });
    response.write(body, () => socket.destroy());
  },
  'truncated-chunked': (response, socket, body) => void response.write(body, () => socket.destroy()),
  // Without a length, closing the connection ends the body, so the client cannot detect the truncation.
  'truncated-without-length': (_response, socket, body) => {
    const truncated = body.slice(0, Math.ceil(body.length / 2));
    socket.end(`HTTP/1.1 200 OK\r\ncontent-type: text/plain\r\nconnection: close\r\n\r\n${truncated}`);
  },
  garbage: (response) =>
    void response.end(Buffer.from(Array.from({ length: 4096 }, (_, index) => (index * 151 + 7) % 256))),
  'not-http': (_response, socket) => void socket.end('\x15\x03\x01\x00\x02\x02\x50 not HTTP at all\r\n\r\n'),
  'drip-feed': (response, socket, body) => {
    let sent = 0;
    const timer = setInterval(() => response.write(body[sent++ % body.length] ?? '\n'), 100);
    socket.once('close', () => clearInterval(timer));
  },
  // Streams endlessly, as fast as the client reads.
  huge: (response, socket) => {
    const writeUntilFull = () => {
      while (!socket.destroyed && response.write(chunk));
    };
    response.on('drain', writeUntilFull);
    writeUntilFull();
  },
  'long-line': (response) => void response.end(`etcd_x{a="${'y'.repeat(8 << 20)}"} 1\n`),
  'gzip-bomb': (response) => {
    bomb ??= gzipSync(Buffer.alloc(64 << 20, '#'), { level: 9 });
    response.writeHead(200, { 'content-encoding': 'gzip', 'content-type': 'text/plain' }).end(bomb);
  },
  redirect: (response) => void response.writeHead(302, { location: '/elsewhere' }).end('moved'),
  html: (response) => void response.writeHead(200, { 'content-type': 'text/html' }).end(html),
  unauthorized: (response) => void response.writeHead(401).end('who are you?'),
  'not-found': (response) => void response.writeHead(404).end('404 page not found'),
  'server-error': (response) => void response.writeHead(500).end('\u001b[31mbroken\u001b[0m'),
  unavailable: (response) => void response.writeHead(503).end('{"health":"false","reason":"RAFT NO LEADER"}'),
  'slow-headers': (_response, socket) => {
    socket.write('HTTP/1.1 200 OK\r\n');
    const timer = setInterval(() => socket.write('x-wait: 1\r\n'), 100);
    socket.once('close', () => clearInterval(timer));
  },
  'huge-headers': (_response, socket) =>
    void socket.end(`HTTP/1.1 200 OK\r\nx-big: ${'h'.repeat(64 * 1024)}\r\n\r\nok`),
  'never-answers': () => undefined,
  reset: (_response, socket) => void socket.resetAndDestroy(),
  // Node's HTTP server rejects this status line, so it is written directly to the socket.
  'escape-status': (_response, socket) =>
    void socket.end(
      'HTTP/1.1 503 \u001b[2J\u001b]0;owned\u0007\u009b31m gone\r\ncontent-length: 0\r\nconnection: close\r\n\r\n',
      'latin1',
    ),
} as const satisfies Record<string, Handler>;

/** Starts an HTTP server on loopback that misbehaves in the same way on every path. */
export async function startHostileHttp(kind: HostileKind, body = 'etcd_server_has_leader 1\n'): Promise<HostileServer> {
  let current: { readonly kind: HostileKind; readonly body: string } = { kind, body };
  let requests = 0;
  const server = createServer((request, response) => {
    requests += 1;
    response.on('error', () => undefined);
    const handle: Handler = behaviors[current.kind];
    handle(response, request.socket, current.body);
  });
  const listening = await listen(server);
  return {
    ...listening,
    requests: () => requests,
    setBehavior: (next, nextBody = current.body) => {
      current = { kind: next, body: nextBody };
    },
  };
}
