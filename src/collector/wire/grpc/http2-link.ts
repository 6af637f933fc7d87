import type { X509Certificate } from 'node:crypto';
import { type ClientHttp2Session, type ClientHttp2Stream, connect, type OutgoingHttpHeaders } from 'node:http2';
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { answerWithin } from '../../../system/deadline.ts';
import type { LocalAddress } from '../../discovery/tcp-table.ts';
import { EtcdError } from '../etcd-error.ts';
import { openSocket } from '../open-socket.ts';
import type { TlsStore } from '../tls-store.ts';

/** A connection as long as it lasts. When it is lost its requests fail: a new one may lead to another server. */
export type Http2Connection = {
  request(method: string, path: string, headers: OutgoingHttpHeaders): ClientHttp2Stream;
};

/** One HTTP/2 connection to an endpoint. It is opened when it is first wanted, and again after it was lost. */
export type Http2Link = ReturnType<typeof createHttp2Link>;

/** A certificate that expires within this time may be renewed any day. */
const soonMs = 90 * 86_400_000;

/** What a server may send before it hears that some of it was taken. With the usual 64 KiB, a long answer from 5 ms away comes at 10 MB/s. */
const windowBytes = 4 * 1024 * 1024;

type Opened = { readonly http2: ClientHttp2Session; readonly connection: Http2Connection };

type LinkOptions = {
  readonly dialTimeoutMs: number;
  /** Called when a connection ends that was not dropped here: the server closed it, or the network did. */
  readonly onLost?: (() => void) | undefined;
  readonly lookAgainMs?: number | undefined;
};

/** A link to `url`. Each new connection uses the TLS files as they are then. */
export function createHttp2Link(url: URL, tls: TlsStore, options: LinkOptions) {
  const { dialTimeoutMs, onLost, lookAgainMs = 60_000 } = options;
  let session: Promise<Opened> | undefined;
  let connecting = new AbortController();
  let spoke = false;
  let isDialing = false;
  let certificate: X509Certificate | undefined;
  let seenMono = 0;
  let connectedMono: number | undefined;
  let serverHere: LocalAddress | undefined;

  const newSocket = (onDial?: (isDialing: boolean) => void) =>
    openSocket(url, {
      tls: tls.current(),
      timeoutMs: dialTimeoutMs,
      protocol: 'h2',
      signal: connecting.signal,
      onDial,
    });

  /** Only a new connection sees a renewed certificate, and the present one may last for months. */
  const readCertificateAgain = () => {
    const left = Date.parse(certificate?.validTo ?? '') - Date.now();
    if (!(left < soonMs) || performance.now() - seenMono < lookAgainMs) return;
    seenMono = performance.now();
    newSocket().then(
      (opened) => {
        certificate = opened.certificate;
        opened.socket.on('error', () => undefined).end();
        opened.socket.unref();
      },
      // The present connection still works. If it is lost, the next one reports the error.
      () => undefined,
    );
  };

  const open = async (): Promise<Opened> => {
    const dropped = connecting.signal;
    spoke = false;
    const { socket, certificate: shown } = await newSocket((value) => {
      isDialing = value;
    });
    certificate = shown;
    seenMono = performance.now();
    connectedMono = seenMono;
    serverHere = localAddressOf(socket);
    if (url.protocol === 'https:' && (socket as TLSSocket).alpnProtocol !== 'h2') {
      socket.destroy();
      throw new EtcdError('rpc', `${url.host} speaks TLS but not HTTP/2, so it is not an etcd client port`);
    }
    const opened = connect(url, { createConnection: () => socket, settings: { initialWindowSize: windowBytes } });
    opened.once('connect', () => opened.setLocalWindowSize(windowBytes));
    // The streams report the errors; without a listener here they would also end the process.
    opened.on('error', () => undefined);
    opened.once('remoteSettings', () => {
      spoke = true;
    });
    opened.once('close', () => {
      if (!dropped.aborted) onLost?.();
    });
    opened.unref();
    const request: Http2Connection['request'] = (method, path, headers) => {
      readCertificateAgain();
      opened.ref();
      const stream = opened.request({ ...headers, ':method': method, ':path': path });
      stream.once('close', () => opened.unref());
      return stream;
    };
    return { http2: opened, connection: { request } };
  };

  const connected = async (): Promise<Opened> => {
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
    return connected();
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
    /** The present connection, the same object each time, or a new one. Rejects with an EtcdError. */
    connect: async () => (await connected()).connection,
    /** Whether the server answers a ping on the present connection in time. It does so also while it is busy with a call. */
    answersPing: async (withinMs: number) => {
      const { http2 } = await connected();
      const pinged = new Promise<boolean>((resolve) => {
        if (!http2.ping((error) => resolve(error === null))) resolve(false);
      });
      return answerWithin(pinged, withinMs).catch(() => false);
    },
    /** Closes the connection; calls on it fail with `reason`. The next call opens a new one. */
    drop,
    /** Whether the latest connection attempt has not completed its TCP handshake. */
    isDialing: () => isDialing,
    /** Whether the server has answered in HTTP/2 on the present connection. */
    spoke: () => spoke,
    /** When the present connection was opened (monotonic ms); undefined before the first one. */
    connectedMono: () => connectedMono,
    /** The server's address, when the present connection ends on this machine. */
    localAddress: () => serverHere,
    /** The server's certificate. One that expires soon is read again from time to time, by a connection of its own. */
    certificate: () => certificate,
  };
}

/** When a connection goes to this machine itself, both of its ends have the same address. */
function localAddressOf({ localAddress, remoteAddress, remotePort }: Socket): LocalAddress | undefined {
  if (remoteAddress === undefined || remotePort === undefined || remoteAddress !== localAddress) return undefined;
  return { address: remoteAddress, port: remotePort };
}
