import type { X509Certificate } from 'node:crypto';
import { connect as connectTcp, isIP, type Socket } from 'node:net';
import { checkServerIdentity, connect as connectTls, TLSSocket } from 'node:tls';
import { startDeadline } from '../../system/deadline.ts';
import { createDnsLookup } from '../../system/host-addresses.ts';
import { getUrlPort, isLoopback, stripBrackets } from '../../util/address.ts';
import { toConnectionError } from './connection-errors.ts';
import { EtcdError } from './etcd-error.ts';
import { pickServerName } from './server-name.ts';
import { explainServerCertError } from './tls-errors.ts';
import type { TlsMaterial } from './tls-store.ts';

type OpenSocketOptions = {
  readonly tls: TlsMaterial;
  /** Covers DNS, TCP and TLS together. */
  readonly timeoutMs: number;
  readonly protocol: 'h2' | 'http/1.1';
  readonly signal: AbortSignal;
  /** Called with true at the start, and with false when the TCP handshake is complete. */
  readonly setDialing?: ((isDialing: boolean) => void) | undefined;
};

type OpenedSocket = { readonly socket: Socket; readonly certificate: X509Certificate | undefined };

/** Connects without a proxy, and verifies the server's certificate for https. Rejects with an EtcdError. */
export function openSocket(url: URL, options: OpenSocketOptions): Promise<OpenedSocket> {
  const { tls, timeoutMs, protocol, signal, setDialing } = options;
  setDialing?.(true);
  return new Promise((resolve, reject) => {
    const target = toSocketTarget(url, timeoutMs);
    const socket =
      url.protocol === 'https:' ? openTlsSocket(target, tls, protocol) : connectTcp({ ...target, noDelay: true });
    let connected = false;
    const { deadline, done } = startDeadline(timeoutMs, signal, {
      timedOut: () => {
        const problem = connected
          ? 'accepts connections but did not complete the TLS handshake'
          : 'did not accept a connection';
        const code = connected ? undefined : 'connect-timeout';
        return new EtcdError('timeout', `${url.host} ${problem} within ${timeoutMs} ms`, { code });
      },
      stopped: (reason) =>
        reason instanceof EtcdError ? reason : new EtcdError('other', `${url.host} is no longer needed`),
    });
    const settle = () => {
      done();
      socket.off('error', onError);
      socket.off('close', onClose);
    };
    const fail = (error: unknown) => {
      settle();
      // The socket can still emit an error, which would crash the process without a listener.
      socket.on('error', () => undefined);
      socket.destroy();
      reject(toConnectionError(error, { url, tls }));
    };
    const onClose = () => fail(new EtcdError('reset', describeEarlyClose(url)));
    const onError = (error: NodeJS.ErrnoException) => (error.code === 'ECONNRESET' ? onClose() : fail(error));
    const onReady = () => {
      const certificate = socket instanceof TLSSocket ? socket.getPeerX509Certificate() : undefined;
      const rejection = verifyServer(socket, url, tls, certificate);
      if (rejection !== undefined) return fail(rejection);
      settle();
      resolve({ socket, certificate });
    };
    socket.once('connect', () => {
      connected = true;
      setDialing?.(false);
      // Whether the port is open says more than the damaged file does.
      if (url.protocol === 'https:' && tls.failure) fail(tls.failure);
    });
    socket.on('error', onError);
    socket.on('close', onClose);
    socket.once(url.protocol === 'https:' ? 'secureConnect' : 'connect', onReady);
    deadline.addEventListener('abort', () => fail(deadline.reason));
    if (deadline.aborted) fail(deadline.reason);
  });
}

export function toSocketTarget(url: URL, dnsTimeoutMs: number) {
  return { host: stripBrackets(url.hostname), port: getUrlPort(url), lookup: createDnsLookup(dnsTimeoutMs) };
}

function openTlsSocket(target: ReturnType<typeof toSocketTarget>, tls: TlsMaterial, protocol: string): TLSSocket {
  const { host } = target;
  // A proxy in front of a remote member could refuse a server name that it does not know.
  const omitsName = isIP(host) > 0 && !isLoopback(host) && tls.context !== undefined;
  const socket = connectTls({
    ...target,
    ...(omitsName ? {} : { servername: pickServerName(host) }),
    checkServerIdentity: (_, certificate) => checkServerIdentity(host, certificate),
    ...(tls.context === undefined ? {} : { secureContext: tls.context }),
    ALPNProtocols: [protocol],
    // `verifyServer` checks the certificate before any data is sent. Node's own rejection would not expose it.
    rejectUnauthorized: false,
  });
  socket.setNoDelay(true);
  return socket;
}

function verifyServer(socket: Socket | TLSSocket, url: URL, tls: TlsMaterial, certificate?: X509Certificate) {
  if (!('authorized' in socket) || socket.authorized || tls.files.insecureSkipVerify) return undefined;
  const reason: unknown = socket.authorizationError;
  const code = reason instanceof Error ? ((reason as NodeJS.ErrnoException).code ?? reason.message) : String(reason);
  return explainServerCertError(code, url.host, certificate, tls);
}

function describeEarlyClose(url: URL): string {
  if (url.protocol === 'http:') return `${url.host} closed the connection immediately`;
  return `${url.host} closed the connection during the TLS handshake; if it does not use TLS, try http://${url.host}`;
}
