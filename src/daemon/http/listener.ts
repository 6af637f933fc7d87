import { createServer, type Server as HttpServer } from 'node:http';
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { repeatEvery } from '../../system/repeat.ts';
import type { DaemonState } from '../state/daemon-state.ts';
import type { ListenAddress } from '../state/settings.ts';
import { limitConnections, rejectSocket } from './connections.ts';
import { createMetricsPage } from './metrics-page.ts';
import type { PageData } from './page.ts';
import { daemonPages } from './pages.ts';
import { createRequestHandler, openToken } from './request-handler.ts';
import { createTrafficCounter, type ListenerLimits, listenerLimits, type TrafficCounter } from './traffic.ts';
import { createListenerTransport, type ListenerTlsFiles, openListenerTls, startListening } from './transport.ts';

export type ListenerOptions = {
  readonly listen: ListenAddress;
  readonly version: string;
  readonly tls?: ListenerTlsFiles | undefined;
  /** If set, every page except the probes and the runbooks requires the bearer token in this file. */
  readonly tokenFile?: string | undefined;
  readonly tokenFrom?: string | undefined;
  /** Whether to serve /metrics. Defaults to true. */
  readonly metrics?: boolean | undefined;
  readonly limits?: Partial<ListenerLimits> | undefined;
};

type MemberPageSource = Pick<PageData, 'memberPage'> & { readonly isMemberHost: (address: string) => boolean };

export type HttpListener = Awaited<ReturnType<typeof openListener>>;

const refreshIntervalMs = 5000;

/** Serves the pages. Rejects with a UsageError when the address or a file cannot be used. */
export async function openListener(
  options: ListenerOptions,
  daemonState: DaemonState,
  { memberPage, isMemberHost }: MemberPageSource,
) {
  const limits: ListenerLimits = { ...listenerLimits, ...options.limits };
  const tls = options.tls && openListenerTls(options.tls);
  const token = options.tokenFile === undefined ? undefined : openToken(options.tokenFile, options.tokenFrom);
  const traffic = createTrafficCounter();
  const metrics = createMetricsPage(daemonState, { version: options.version, traffic });
  const pages = options.metrics === false ? daemonPages.filter(({ path }) => path !== '/metrics') : daemonPages;
  const data: PageData = { daemonState, version: options.version, pages, renderMetrics: metrics.text, memberPage };
  const http = createHttpServer(limits);
  const handleRequest = createRequestHandler({ data, token, isMemberHost, limits, traffic });
  http.on('request', handleRequest);
  // Reject `Expect: 100-continue` before the client sends its body.
  http.on('checkContinue', handleRequest);
  http.on('checkExpectation', handleRequest);
  rejectInvalidRequests(http, traffic);
  const transport = createListenerTransport(tls, limits);
  transport.server.on('tlsClientError', (_error, socket: TLSSocket) => {
    traffic.countRejection('tls');
    socket.destroy();
  });
  const connections = limitConnections({ transport, http, limits, traffic });
  const address = await startListening(transport.server, options.listen);

  async function refresh() {
    const before = tls?.current();
    await Promise.all([tls?.refresh(), token?.refresh()]);
    if (tls?.current() !== before) transport.renewTls();
  }
  const stopRefreshing = repeatEvery(refreshIntervalMs, refresh);
  return {
    /** The bound address, which has the actual port if port 0 was requested. */
    address,
    traffic,
    /** Reloads changed TLS and token files. This also runs every few seconds. */
    refresh,
    /** Explains why changed TLS or token files could not be loaded. */
    problems: () =>
      [tls, token].flatMap((files) => {
        const problem = files?.problem();
        return problem === undefined ? [] : [`${problem}; the previous one stays in use`];
      }),
    /** Stops accepting, gives in-flight responses `deadlineMs` to finish, then closes every connection. */
    close: async (deadlineMs = 1000) => {
      stopRefreshing();
      metrics.close();
      await connections.close(deadlineMs);
    },
  };
}

function createHttpServer(limits: ListenerLimits): HttpServer {
  const http = createServer({
    maxHeaderSize: limits.headerBytes,
    // Only advertised to clients. `limitConnections` enforces it.
    keepAliveTimeout: limits.keepAliveMs,
    // The request handler rejects a missing Host header itself, so that it is counted.
    requireHostHeader: false,
  });
  http.maxRequestsPerSocket = limits.requestsPerConnection;
  return http;
}

/** Rejects CONNECT and data that is not HTTP. */
function rejectInvalidRequests(http: HttpServer, traffic: TrafficCounter): void {
  http.on('connect', (_request, socket: Socket) => {
    traffic.countRejection('method');
    rejectSocket(socket, '405 Method Not Allowed\r\nAllow: GET, HEAD');
  });
  http.on('clientError', ({ code }: NodeJS.ErrnoException, socket: Socket) => {
    // If a response already ended the connection, the partial request was already counted as rejected.
    if (!socket.writableEnded) traffic.countRejection('malformed');
    rejectSocket(socket, code === 'HPE_HEADER_OVERFLOW' ? '431 Request Header Fields Too Large' : '400 Bad Request');
  });
}
