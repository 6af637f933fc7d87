import { createServer, type Server as HttpServer } from 'node:http';
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { repeatEvery } from '../../system/repeat.ts';
import type { DaemonState } from '../state/daemon-state.ts';
import { answerRequests } from './answer-requests.ts';
import { boundConnections, refuseSocket } from './connections.ts';
import { type Limits, listenerLimits } from './limits.ts';
import { type ListenerTlsFiles, openListenerTls } from './listener-tls.ts';
import { metricsPage } from './metrics-page.ts';
import type { PageData } from './page.ts';
import { pages as allPages } from './pages.ts';
import { openToken } from './token.ts';
import { countTraffic, type TrafficCount } from './traffic.ts';
import { listening, transportOf } from './transport.ts';

export type ListenerOptions = {
  readonly listen: { readonly host: string; readonly port: number };
  readonly version: string;
  readonly tls?: ListenerTlsFiles | undefined;
  /** Path of a file with a bearer token: every page needs it then, except those for probes. */
  readonly tokenFile?: string | undefined;
  readonly tokenFrom?: string | undefined;
  /** Whether /metrics is served; true unless said. */
  readonly metrics?: boolean | undefined;
  readonly limits?: Partial<Limits> | undefined;
};

export type Listener = Awaited<ReturnType<typeof openListener>>;

const refreshMs = 5000;

/** Serves the pages. Rejects with a UsageError when the address or a file cannot be used. */
export async function openListener(
  options: ListenerOptions,
  daemonState: DaemonState,
  { memberPage }: Pick<PageData, 'memberPage'>,
) {
  const limits: Limits = { ...listenerLimits, ...options.limits };
  const tls = options.tls && openListenerTls(options.tls);
  const token = options.tokenFile === undefined ? undefined : openToken(options.tokenFile, options.tokenFrom);
  const traffic = countTraffic();
  const metrics = metricsPage(daemonState, { version: options.version, traffic });
  const data: PageData = {
    daemonState,
    version: options.version,
    pages: options.metrics === false ? allPages.filter(({ path }) => path !== '/metrics') : allPages,
    exposition: metrics.text,
    memberPage,
  };
  const http = httpServer(limits);
  const answer = answerRequests({ data, token, limits, traffic });
  http.on('request', answer);
  // `Expect: 100-continue` asks before a body is sent: it is refused without the body.
  http.on('checkContinue', answer);
  http.on('checkExpectation', answer);
  refuseOddRequests(http, traffic);
  const transport = transportOf(tls, limits);
  transport.server.on('tlsClientError', (_error, socket: TLSSocket) => {
    traffic.refuse('tls');
    socket.destroy();
  });
  const connections = boundConnections({ transport, http, limits, traffic });
  const address = await listening(transport.server, options.listen);

  function refresh() {
    if (tls?.refresh()) transport.renewTls();
    token?.refresh();
  }
  const stopRefreshing = repeatEvery(refreshMs, refresh);
  return {
    /** With port 0 in the options the port is the one that the system chose. */
    address,
    traffic,
    /** Reads changed TLS and token files now; it also happens every few seconds. */
    refresh,
    /** Why changed TLS or token files are not in use, one sentence each. */
    problems: () =>
      [tls, token].flatMap((files) => {
        const problem = files?.problem();
        return problem === undefined ? [] : [`${problem}; the previous one stays in use`];
      }),
    /** Takes no more requests, gives answers under way `deadlineMs` to end, then closes every connection. */
    close: async (deadlineMs = 1000) => {
      stopRefreshing();
      metrics.close();
      await connections.close(deadlineMs);
    },
  };
}

function httpServer(limits: Limits): HttpServer {
  const http = createServer({
    maxHeaderSize: limits.headerBytes,
    // What clients are told; `boundConnections` keeps to it.
    keepAliveTimeout: limits.keepAliveMs,
    // `answerRequests` refuses requests without it, so that they are counted.
    requireHostHeader: false,
  });
  http.maxRequestsPerSocket = limits.requestsPerConnection;
  return http;
}

/** Refuses CONNECT, and data that is no HTTP. */
function refuseOddRequests(http: HttpServer, traffic: TrafficCount): void {
  http.on('connect', (_request, socket: Socket) => {
    traffic.refuse('method');
    refuseSocket(socket, '405 Method Not Allowed\r\nAllow: GET, HEAD');
  });
  http.on('clientError', ({ code }: NodeJS.ErrnoException, socket: Socket) => {
    // Where an answer has ended the connection, half a request is no error: that answer refused it.
    if (!socket.writableEnded) traffic.refuse('malformed');
    refuseSocket(socket, code === 'HPE_HEADER_OVERFLOW' ? '431 Request Header Fields Too Large' : '400 Bad Request');
  });
}
