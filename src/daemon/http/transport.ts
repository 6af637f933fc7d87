import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { UsageError } from '../../text/errors.ts';
import { hostPort } from '../../text/host.ts';
import type { Limits } from './limits.ts';
import type { ListenerTls } from './listener-tls.ts';

/**
 * What accepts connections and speaks TLS, in front of an HTTP server that does not listen. An HTTP server that listens itself is another one on
 * each runtime: that of Bun takes no renewed certificate, and tells nothing of a connection before its first request.
 */
export type Transport = {
  /** Emits 'connection' for each socket that it accepts, and 'tlsClientError' for a handshake that fails. */
  readonly server: Server;
  /** Calls for each connection on which HTTP may begin: with TLS after the handshake, and with another socket. */
  readonly onReady: (begin: (socket: Socket) => void) => void;
  /** New connections get the current certificate. */
  readonly renewTls: () => void;
};

export function transportOf(tls: ListenerTls | undefined, { headersMs }: Limits): Transport {
  if (!tls) {
    // As HTTP servers have it: a client may end its side after the request.
    const server = createServer({ allowHalfOpen: true, noDelay: true });
    return { server, onReady: (begin) => void server.on('connection', begin), renewTls: () => {} };
  }
  const options = { ALPNProtocols: ['http/1.1'], handshakeTimeout: headersMs, noDelay: true };
  const server = createTlsServer({ ...options, ...tls.current() });
  return {
    server,
    onReady: (begin) => void server.on('secureConnection', begin),
    renewTls: () => server.setSecureContext(tls.current()),
  };
}

/** Listens, and gives the address. Rejects with a UsageError. */
export async function listening(
  server: Server,
  { host, port }: { readonly host: string; readonly port: number },
): Promise<{ readonly host: string; readonly port: number }> {
  try {
    // Not left to `listen`, which on Bun has no words for a name that does not resolve.
    const { address } = await lookup(host);
    await begun(server, address, port).catch((error: NodeJS.ErrnoException) => {
      // Every address is meant, and a host may have no IPv6.
      if (address !== '::' || error.code !== 'EAFNOSUPPORT') throw error;
      return begun(server, '0.0.0.0', port);
    });
  } catch (error) {
    const { code = 'unknown error' } = error as NodeJS.ErrnoException;
    throw new UsageError(`cannot listen on ${hostPort(host, port)}`, refusals[code]?.(host) ?? code);
  }
  // An error now concerns one new connection, such as too many open files.
  server.on('error', () => {});
  const bound = server.address() as AddressInfo;
  return { host: bound.address, port: bound.port };
}

async function begun(server: Server, host: string, port: number): Promise<void> {
  server.listen({ host, port, exclusive: true });
  await once(server, 'listening');
}

const unresolved = (host: string) => `${host} does not resolve to an address`;

/** Why nobody can listen there and what to do, by the code of the error. */
const refusals: Readonly<Record<string, (host: string) => string>> = {
  EADDRINUSE: () => 'the port is in use; stop its owner (ss -ltnp) or choose another port with --listen',
  EACCES: () => 'permission denied; ports below 1024 need privileges, so choose a higher one with --listen',
  EADDRNOTAVAIL: () => 'this host has no such address',
  ENOTFOUND: unresolved,
  EAI_AGAIN: unresolved,
};
