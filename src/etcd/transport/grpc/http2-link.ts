import type { X509Certificate } from 'node:crypto';
import { type ClientHttp2Session, type ClientHttp2Stream, connect, type OutgoingHttpHeaders } from 'node:http2';
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { awaitWithTimeout } from '../../../system/deadline.ts';
import { dayMs } from '../../../util/time.ts';
import type { TcpAddress } from '../../discovery/tcp-table.ts';
import { createClosedError } from '../connection-errors.ts';
import { EtcdError } from '../etcd-error.ts';
import { openSocket } from '../open-socket.ts';
import { createRejectionBackoff } from '../rejection-backoff.ts';
import type { TlsStore } from '../tls-store.ts';

/** A single connection. Requests fail once it is lost, because a new one can lead to another server. */
export type Http2Connection = {
  request(method: string, path: string, headers: OutgoingHttpHeaders): ClientHttp2Stream;
  /** Resolves on the server's SETTINGS frame. Rejects with the connection's error if it is lost before that. */
  readonly serverSettings: Promise<void>;
};

/** An HTTP/2 connection to an endpoint that is opened on demand, and reopened after a loss. */
export type Http2Link = {
  /** Returns the same object for as long as the connection lasts. Rejects with an EtcdError. */
  readonly connect: () => Promise<Http2Connection>;
  /** Returns whether the server acknowledges a ping in time, which it does even during a long call. */
  readonly ping: (timeoutMs: number) => Promise<boolean>;
  /** Takes the result of each call, because TLS 1.3 rejects a client only after the handshake. */
  readonly recordResult: (error?: EtcdError) => void;
  /** Closes the connection; calls on it fail with `reason`. The next call opens a new one. */
  readonly drop: (reason?: EtcdError) => void;
  /** Whether the latest connection attempt has not completed its TCP handshake. */
  readonly isDialing: () => boolean;
  /** Whether the server has sent HTTP/2 settings on the current connection. */
  readonly hasReceivedData: () => boolean;
  /** When the current connection was opened, in monotonic ms. */
  readonly connectedMono: () => number | undefined;
  /** The server's address, if the server is on this machine. */
  readonly localAddress: () => TcpAddress | undefined;
  /** The server's certificate. If it expires soon, it is reread periodically over a separate connection. */
  readonly certificate: () => X509Certificate | undefined;
};

const renewalWindowMs = 90 * dayMs;

/** The flow control window. The default of 64 KiB limits a response to 10 MB/s at 5 ms RTT. */
const windowBytes = 4 * 1024 * 1024;

type OpenSession = { readonly http2: ClientHttp2Session; readonly connection: Http2Connection };

type LinkOptions = {
  readonly dialTimeoutMs: number;
  /** Called when the server or the network closes the connection. */
  readonly onDisconnect?: (() => void) | undefined;
  readonly certRefreshMs?: number | undefined;
};

/** Each new connection uses the current TLS files. */
export function createHttp2Link(url: URL, tls: TlsStore, options: LinkOptions): Http2Link {
  const { dialTimeoutMs, onDisconnect, certRefreshMs = 60_000 } = options;
  let session: Promise<OpenSession> | undefined;
  let connecting = new AbortController();
  let hasReceivedData = false;
  let isDialing = false;
  let certificate: X509Certificate | undefined;
  let certReadMono = 0;
  let connectedMono: number | undefined;
  let localServer: TcpAddress | undefined;

  const backoff = createRejectionBackoff(tls, dialTimeoutMs);

  const dial = (setDialing?: (isDialing: boolean) => void) =>
    openSocket(url, {
      tls: tls.current(),
      timeoutMs: dialTimeoutMs,
      protocol: 'h2',
      signal: connecting.signal,
      setDialing,
    });

  /** Polls a certificate that is due for renewal. Only a new connection sees it, and ours can last for months. */
  const refreshCertificate = () => {
    const validForMs = Date.parse(certificate?.validTo ?? '') - Date.now();
    if (!(validForMs < renewalWindowMs) || performance.now() - certReadMono < certRefreshMs) return;
    certReadMono = performance.now();
    dial().then(
      (opened) => {
        certificate = opened.certificate;
        opened.socket.on('error', () => undefined).end();
        opened.socket.unref();
      },
      // The current connection still works. If it is lost, the next one reports the error.
      () => undefined,
    );
  };

  const open = async (): Promise<OpenSession> => {
    const dropped = connecting.signal;
    hasReceivedData = false;
    await backoff.admit(url, dropped);
    dropped.throwIfAborted();
    const { socket, certificate: presented } = await dial((value) => {
      isDialing = value;
    });
    certificate = presented;
    certReadMono = performance.now();
    connectedMono = certReadMono;
    localServer = findLocalServer(socket);
    if (url.protocol === 'https:' && (socket as TLSSocket).alpnProtocol !== 'h2') {
      socket.destroy();
      throw new EtcdError('rpc', `${url.host} speaks TLS but not HTTP/2, so it is not an etcd client port`);
    }
    const http2 = connect(url, { createConnection: () => socket, settings: { initialWindowSize: windowBytes } });
    http2.once('connect', () => http2.setLocalWindowSize(windowBytes));
    const settings = Promise.withResolvers<void>();
    // A connection without credentials does not wait for the settings, and its streams report the error.
    settings.promise.catch(() => undefined);
    http2.on('error', settings.reject);
    http2.once('remoteSettings', () => {
      hasReceivedData = true;
      settings.resolve();
    });
    http2.once('close', () => {
      settings.reject(createClosedError({ url, tls: undefined }, undefined));
      if (!dropped.aborted) onDisconnect?.();
    });
    http2.unref();
    const request: Http2Connection['request'] = (method, path, headers) => {
      refreshCertificate();
      http2.ref();
      const stream = http2.request({ ...headers, ':method': method, ':path': path });
      stream.once('close', () => http2.unref());
      return stream;
    };
    return { http2, connection: { request, serverSettings: settings.promise } };
  };

  const getSession = async (): Promise<OpenSession> => {
    const current = session ?? open();
    session = current;
    const forget = () => {
      if (session === current) session = undefined;
    };
    try {
      const ready = await current;
      if (!ready.http2.closed && !ready.http2.destroyed) return ready;
    } catch (error) {
      forget();
      throw error;
    }
    // The server closed the connection between two requests.
    forget();
    return getSession();
  };

  const drop = (reason?: EtcdError) => {
    const dropped = session;
    session = undefined;
    connecting.abort(reason);
    connecting = new AbortController();
    dropped?.then(
      ({ http2 }) => http2.destroy(reason),
      () => undefined,
    );
  };

  return {
    connect: async () => (await getSession()).connection,
    ping: async (timeoutMs: number) => {
      const { http2 } = await getSession();
      const pinged = new Promise<boolean>((resolve) => {
        if (!http2.ping((error) => resolve(error === null))) resolve(false);
      });
      return awaitWithTimeout(pinged, timeoutMs).catch(() => false);
    },
    recordResult: (error?: EtcdError) => backoff.record(url, error),
    drop,
    isDialing: () => isDialing,
    hasReceivedData: () => hasReceivedData,
    connectedMono: () => connectedMono,
    localAddress: () => localServer,
    certificate: () => certificate,
  };
}

/** Both ends of a connection within one machine have the same address. */
function findLocalServer({ localAddress, remoteAddress, remotePort }: Socket): TcpAddress | undefined {
  if (remoteAddress === undefined || remotePort === undefined || remoteAddress !== localAddress) return undefined;
  return { address: remoteAddress, port: remotePort };
}
