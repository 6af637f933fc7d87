import { once } from 'node:events';
import type { Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { waitAtMost } from '../../system/deadline.ts';
import type { ListenerLimits, TrafficCounter } from './traffic.ts';

type OpenConnection = {
  readonly address: string | undefined;
  readonly socket: Socket;
  readonly responses: Set<ServerResponse>;
};

/**
 * Limits the connections in total and per address. At a limit, the oldest idle one is closed, because the new one could
 * be a probe. The server's own `maxConnections` would reject the new one.
 */
export function limitConnections(server: Server, limits: ListenerLimits, traffic: TrafficCounter) {
  /** The key is the client's address and port, because a TLS request and its connection have different sockets. */
  const open = new Map<string, OpenConnection>();
  const toKey = ({ remoteAddress, remotePort }: Socket) => `${remoteAddress} ${remotePort}`;

  const listOverLimit = (address: string | undefined): readonly OpenConnection[] => {
    const all = [...open.values()].filter(({ socket }) => !socket.destroyed);
    const ofAddress = all.filter((connection) => connection.address === address);
    if (ofAddress.length > limits.connectionsPerAddress) return ofAddress;
    return all.length > limits.connections ? all : [];
  };

  server.on('connection', (socket: Socket) => {
    const key = toKey(socket);
    const connection = { address: socket.remoteAddress, socket, responses: new Set<ServerResponse>() };
    traffic.openConnections = open.set(key, connection).size;
    socket.once('close', () => {
      if (open.get(key) === connection) open.delete(key);
      traffic.openConnections = open.size;
    });
    // If all others are busy, this finds the new connection.
    const idle = listOverLimit(connection.address).find(({ responses }) => responses.size === 0);
    if (idle === undefined) return;
    traffic.countRejection('connections');
    idle.socket.destroy();
  });
  server.prependListener('request', ({ socket }, response) => {
    const responses = open.get(toKey(socket))?.responses;
    responses?.add(response);
    response.once('close', () => responses?.delete(response));
  });
  return {
    /** Waits for the responses itself, because `server.close` cuts off those that are complete but not yet sent. */
    close: async (deadlineMs: number): Promise<void> => {
      const inFlight = [...open.values()].flatMap(({ responses }) => [...responses]);
      await waitAtMost(Promise.allSettled(inFlight.map((response) => once(response, 'close'))), deadlineMs);
      const closed = new Promise((resolve) => server.close(resolve));
      for (const { socket } of open.values()) socket.destroy();
      await closed;
    },
  };
}
