import type { Server as HttpServer, IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { repeatEvery } from '../../system/repeat.ts';
import type { Limits } from './limits.ts';
import type { TrafficCount } from './traffic.ts';
import type { Transport } from './transport.ts';

type OpenConnection = {
  readonly key: string;
  readonly address: string;
  /** As it was accepted. */
  readonly socket: Socket;
  /** On which HTTP is spoken, with TLS another one; undefined until the handshake is over. */
  http?: Socket;
  /** Answers under way. */
  underWay: number;
  /** What had been read when the last answer was over, until more comes; undefined before the first one. */
  bytesAnswered?: number | undefined;
  /** Since when it waits for a request, or for the rest of its headers. */
  since: number;
};

type ConnectionsOptions = {
  readonly transport: Transport;
  readonly http: HttpServer;
  readonly limits: Limits;
  readonly traffic: TrafficCount;
};

/**
 * Hands the connections of a transport to an HTTP server, and limits them, in all and per address. At the limit the connection that has been idle
 * for longest is closed for the new one, which may be a probe; the new one is refused only while all others wait for an answer. Connections that
 * wait too long for a request are closed too: the limits of time that HTTP servers have themselves hold only where they listen.
 */
export function boundConnections({ transport, http, limits, traffic }: ConnectionsOptions) {
  /** By the client's address and port; the one that has been idle for longest comes first. */
  const open = new Map<string, OpenConnection>();
  let closing = false;

  const makeRoom = (address: string): boolean => {
    const all = [...open.values()];
    const same = all.filter((held) => held.address === address);
    const full = same.length >= limits.connectionsPerAddress ? same : all.length >= limits.connections ? all : [];
    if (full.length === 0) return true;
    traffic.refuse('connections');
    const idle = full.find(({ underWay }) => underWay === 0);
    if (idle) end(idle);
    return idle !== undefined;
  };
  const end = (held: OpenConnection) => {
    open.delete(held.key);
    held.socket.destroy();
  };
  const endLate = () => {
    const now = performance.now();
    for (const held of open.values()) {
      // The TLS server ends late handshakes, and `limitPendingAnswers` late readers.
      if (!held.http || held.underWay > 0) continue;
      if (awaitsNext(held)) {
        if (now - held.since >= limits.keepAliveMs) end(held);
        continue;
      }
      if (held.bytesAnswered !== undefined) {
        held.bytesAnswered = undefined;
        held.since = now;
      }
      if (now - held.since < limits.headersMs) continue;
      held.since = now;
      traffic.refuse('slow');
      refuseSocket(held.http, '408 Request Timeout');
    }
  };

  // Before the transport's own listener, so that a refused connection costs nothing more.
  transport.server.prependListener('connection', (socket: Socket) => {
    // A refused socket may fail too.
    socket.on('error', () => {});
    const address = socket.remoteAddress ?? '';
    if (!makeRoom(address)) {
      socket.destroy();
      return;
    }
    const key = keyOf(socket);
    const held: OpenConnection = { key, address, socket, underWay: 0, since: 0 };
    open.set(key, held);
    traffic.openConnections = open.size;
    socket.once('close', () => {
      if (open.get(key) === held) open.delete(key);
      traffic.openConnections = open.size;
    });
  });
  transport.onReady((socket) => {
    const held = open.get(keyOf(socket));
    if (!held) {
      socket.destroy();
      return;
    }
    held.http = socket;
    held.since = performance.now();
    http.emit('connection', socket);
  });
  http.prependListener('request', ({ socket }: IncomingMessage, response: ServerResponse) => {
    const held = open.get(keyOf(socket));
    if (!held) return;
    held.underWay += 1;
    response.once('close', () => {
      held.underWay -= 1;
      held.bytesAnswered = socket.bytesRead;
      held.since = performance.now();
      if (open.get(held.key) !== held) return;
      open.delete(held.key);
      open.set(held.key, held);
      if (closing && awaitsNext(held)) end(held);
    });
  });
  transport.server.once('listening', () => {
    transport.server.once('close', repeatEvery(Math.min(1000, limits.headersMs), endLate));
  });
  return {
    /** Takes no more, and ends idle connections now, others when they have their answer, all after `deadlineMs`. */
    close: async (deadlineMs: number): Promise<void> => {
      closing = true;
      const closed = new Promise<void>((resolve) => transport.server.close(() => resolve()));
      for (const held of [...open.values()].filter(awaitsNext)) end(held);
      const deadline = setTimeout(() => {
        for (const { socket } of open.values()) socket.destroy();
      }, deadlineMs);
      await closed;
      clearTimeout(deadline);
    },
  };
}

/** Whether it has had its answers, and nothing has come since. */
const awaitsNext = ({ http, underWay, bytesAnswered }: OpenConnection): boolean =>
  underWay === 0 && bytesAnswered !== undefined && http?.bytesRead === bytesAnswered;

const keyOf = ({ remoteAddress, remotePort }: Socket): string => `${remoteAddress} ${remotePort}`;

/** Answers with a status line, and closes the connection. */
export function refuseSocket(socket: Socket, status: string): void {
  // The HTTP server no longer handles the errors of this socket.
  socket.on('error', () => {});
  if (!socket.writable || socket.writableEnded) {
    socket.destroy();
    return;
  }
  socket.end(`HTTP/1.1 ${status}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`, () => socket.destroy());
}
