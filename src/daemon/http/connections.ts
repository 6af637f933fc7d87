import type { Server as HttpServer, IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { repeatEvery } from '../../system/repeat.ts';
import type { ListenerLimits, TrafficCounter } from './traffic.ts';
import type { ListenerTransport } from './transport.ts';

type OpenConnection = {
  readonly key: string;
  readonly address: string;
  /** The raw TCP socket. */
  readonly socket: Socket;
  /** The socket that carries HTTP. With TLS, it is a different socket and is set after the handshake. */
  httpSocket?: Socket;
  inFlight: number;
  /** `bytesRead` when the last response ended. Undefined before the first response and once more data arrives. */
  bytesHandled?: number | undefined;
  /** When the wait for a request, or for the rest of its headers, began. */
  waitingSince: number;
};

type ConnectionsOptions = {
  readonly transport: ListenerTransport;
  readonly http: HttpServer;
  readonly limits: ListenerLimits;
  readonly traffic: TrafficCounter;
};

/**
 * Passes the transport's connections to the HTTP server, and limits them in total and per address. At the limit, the
 * longest-idle connection is evicted, because the new one could be a probe. If none is idle, the new one is rejected.
 * Timeouts are enforced here too, because an HTTP server applies its own only when it listens.
 */
export function limitConnections({ transport, http, limits, traffic }: ConnectionsOptions) {
  /** Keyed by client address and port, with the longest-idle connection first. */
  const active = new Map<string, OpenConnection>();
  let closing = false;
  /** The timer runs only while there are connections. */
  let stopTimer: (() => void) | undefined;

  const tryAdmit = (address: string): boolean => {
    const conns = [...active.values()];
    const sameIp = conns.filter((conn) => conn.address === address);
    const overTotal = conns.length >= limits.connections ? conns : [];
    const evictable = sameIp.length >= limits.connectionsPerAddress ? sameIp : overTotal;
    if (evictable.length === 0) return true;
    traffic.countRejection('connections');
    const idle = evictable.find(({ inFlight }) => inFlight === 0);
    if (idle) destroy(idle);
    return idle !== undefined;
  };
  const destroy = (conn: OpenConnection) => {
    active.delete(conn.key);
    conn.socket.destroy();
  };
  const closeTimedOut = () => {
    const now = performance.now();
    for (const conn of active.values()) {
      // The TLS server times out handshakes, and `limitPendingResponses` times out slow readers.
      if (!conn.httpSocket || conn.inFlight > 0) continue;
      if (isIdle(conn)) {
        if (now - conn.waitingSince >= limits.keepAliveMs) destroy(conn);
        continue;
      }
      if (conn.bytesHandled !== undefined) {
        conn.bytesHandled = undefined;
        conn.waitingSince = now;
      }
      if (now - conn.waitingSince < limits.headersMs) continue;
      conn.waitingSince = now;
      traffic.countRejection('slow');
      rejectSocket(conn.httpSocket, '408 Request Timeout');
    }
  };

  // Runs before the transport's listener, so that a rejected connection costs nothing more.
  transport.server.prependListener('connection', (socket: Socket) => {
    // A rejected socket can still emit errors.
    socket.on('error', () => {});
    const address = socket.remoteAddress ?? '';
    if (!tryAdmit(address)) {
      socket.destroy();
      return;
    }
    const key = getSocketKey(socket);
    const conn: OpenConnection = { key, address, socket, inFlight: 0, waitingSince: 0 };
    active.set(key, conn);
    stopTimer ??= repeatEvery(Math.min(1000, limits.headersMs), closeTimedOut);
    traffic.openConnections = active.size;
    socket.once('close', () => {
      if (active.get(key) === conn) active.delete(key);
      traffic.openConnections = active.size;
      if (active.size > 0) return;
      stopTimer?.();
      stopTimer = undefined;
    });
  });
  transport.onReady((socket) => {
    const conn = active.get(getSocketKey(socket));
    if (!conn) {
      socket.destroy();
      return;
    }
    conn.httpSocket = socket;
    conn.waitingSince = performance.now();
    http.emit('connection', socket);
  });
  http.prependListener('request', ({ socket }: IncomingMessage, response: ServerResponse) => {
    const conn = active.get(getSocketKey(socket));
    if (!conn) return;
    conn.inFlight += 1;
    response.once('close', () => {
      conn.inFlight -= 1;
      conn.bytesHandled = socket.bytesRead;
      conn.waitingSince = performance.now();
      if (active.get(conn.key) !== conn) return;
      active.delete(conn.key);
      active.set(conn.key, conn);
      if (closing && isIdle(conn)) destroy(conn);
    });
  });
  return {
    /** Stops accepting. Closes idle connections now, busy ones after their response, and all after `deadlineMs`. */
    close: async (deadlineMs: number): Promise<void> => {
      closing = true;
      const closed = new Promise<void>((resolve) => transport.server.close(() => resolve()));
      for (const conn of [...active.values()].filter(isIdle)) destroy(conn);
      const deadline = setTimeout(() => {
        for (const { socket } of active.values()) socket.destroy();
      }, deadlineMs);
      await closed;
      clearTimeout(deadline);
    },
  };
}

/** Whether all responses are complete and no data has arrived since. */
const isIdle = ({ httpSocket, inFlight, bytesHandled }: OpenConnection): boolean =>
  inFlight === 0 && bytesHandled !== undefined && httpSocket?.bytesRead === bytesHandled;

const getSocketKey = ({ remoteAddress, remotePort }: Socket): string => `${remoteAddress} ${remotePort}`;

export function rejectSocket(socket: Socket, status: string): void {
  // The HTTP server no longer handles the errors of this socket.
  socket.on('error', () => {});
  if (!socket.writable || socket.writableEnded) {
    socket.destroy();
    return;
  }
  socket.end(`HTTP/1.1 ${status}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`, () => socket.destroy());
}
