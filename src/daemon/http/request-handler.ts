import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { readDaemonToken } from '../../system/credential-file.ts';
import { type WatchedFiles, watchFiles } from '../../system/watched-files.ts';
import { withUsageErrors } from '../../text/errors.ts';
import { isLoopback } from '../../util/address.ts';
import { contentTypes, type HttpPage, type PageClient, type PageData, type PageResponse } from './page.ts';
import type { ListenerLimits, RejectReason, TrafficCounter } from './traffic.ts';

/** Only the hash of the bearer token stays in memory. */
export type TokenHash = WatchedFiles<Buffer>;

type HandlerOptions = {
  readonly data: PageData;
  readonly token: TokenHash | undefined;
  readonly isMemberHost: (address: string) => boolean;
  readonly limits: ListenerLimits;
  readonly traffic: TrafficCounter;
};

type Rejection = PageResponse & { readonly reason: RejectReason };

/** Responses never echo any part of the request. */
export function createRequestHandler({ data, token, isMemberHost, limits, traffic }: HandlerOptions) {
  const pagesByPath = new Map(data.pages.map((page) => [page.path, page]));
  const pending = limitPendingResponses(limits, () => traffic.countRejection('slow'));

  /** Matches the exact path, without decoding or normalizing it. */
  function findPage(url = ''): HttpPage | undefined {
    const query = url.indexOf('?');
    return pagesByPath.get(query < 0 ? url : url.slice(0, query));
  }

  const isTrusted = ({ headers, socket }: IncomingMessage): boolean =>
    token ? hasValidToken(headers.authorization, token) : isFromThisHost(socket);

  async function handleRequest(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const page = findPage(request.url);
    const rejection = validateRequest(request, page);
    if (!pending.begin(request, response, page?.isLarge === true && !rejection)) {
      traffic.countRejection('in-flight');
      request.socket.destroy();
      return;
    }
    if (!page || rejection) {
      const reply = rejection ?? unknownPage;
      traffic.countRejection(reply.reason);
      send(request, response, reply);
      return;
    }
    const reply = await renderPage(page, { accept: request.headers.accept, isTrusted: isTrusted(request) });
    if (request.socket.destroyed) return;
    traffic.countResponse(page.path, reply.status);
    send(request, response, reply);
  }

  async function renderPage(page: HttpPage, client: PageClient): Promise<PageResponse> {
    try {
      return await page.render(data, client);
    } catch {
      // The error could contain untrusted text or secrets, so the response omits it.
      traffic.countRejection('failed');
      return { status: 500, type: contentTypes.plain, body: 'internal error\n' };
    }
  }

  function validateRequest(request: IncomingMessage, page: HttpPage | undefined): Rejection | undefined {
    const { method, headers, url = '', httpVersion, httpVersionMajor } = request;
    if (hasBody(request)) return reject('body', 413, 'request bodies are not accepted\n', { Connection: 'close' });
    if (method !== 'GET' && method !== 'HEAD')
      return reject('method', 405, 'only GET and HEAD are allowed\n', { Allow: 'GET, HEAD' });
    // A proxy-style absolute URL, HTTP/0.9, or HTTP/1.1 without the mandatory Host header.
    const isMalformed =
      !url.startsWith('/') || httpVersionMajor < 1 || (headers.host === undefined && httpVersion === '1.1');
    if (isMalformed) return reject('malformed', 400, 'bad request\n', { Connection: 'close' });
    if (!page) return unknownPage;
    if (token && !page.isPublic && !isTrusted(request))
      return reject('unauthorized', 401, 'a bearer token is required\n', { 'WWW-Authenticate': 'Bearer' });
    if (page.isForMembers && !isTrusted(request) && !isMemberHost(getClientAddress(request.socket)))
      return reject('unauthorized', 403, "without a token, only the members' hosts can read this page\n");
    if (page.isLarge && pending.isFull())
      return reject('in-flight', 503, 'too many concurrent requests\n', { 'Retry-After': '1' });
    return undefined;
  }

  return (request: IncomingMessage, response: ServerResponse): void => {
    // Without a listener, one client's error would crash the daemon.
    response.on('error', () => {});
    handleRequest(request, response).catch(() => {
      traffic.countRejection('failed');
      request.socket.destroy();
    });
  };
}

const unknownPage = reject('unknown-page', 404, 'not found\n');

function reject(reason: RejectReason, status: number, body: string, headers?: Record<string, string>): Rejection {
  return { reason, status, type: contentTypes.plain, body, headers };
}

/** A listener on `::` reports an IPv4 client as an IPv4-mapped address. */
const getClientAddress = ({ remoteAddress = '' }: Socket): string => remoteAddress.replace(/^::ffff:(?=\d+\.)/, '');

/** A connection to one of the host's own addresses comes from that address. */
function isFromThisHost(socket: Socket): boolean {
  const address = getClientAddress(socket);
  return isLoopback(address) || (address !== '' && socket.remoteAddress === socket.localAddress);
}

function hasBody({ headers }: IncomingMessage): boolean {
  const length = headers['content-length'];
  return headers['transfer-encoding'] !== undefined || (length !== undefined && length !== '0');
}

function send(request: IncomingMessage, response: ServerResponse, { status, type, body, headers }: PageResponse): void {
  const bytes = typeof body === 'string' ? Buffer.from(body) : body;
  response.writeHead(status, {
    'Content-Type': type,
    'Content-Length': bytes.length,
    'Cache-Control': 'no-store',
    'X-Content-Type-Options': 'nosniff',
    'Content-Security-Policy': "default-src 'none'; frame-ancestors 'none'",
    'Referrer-Policy': 'no-referrer',
    Server: 'etcdoc',
    ...headers,
  });
  response.end(request.method === 'HEAD' ? undefined : bytes);
}

/** Limits unread responses, because clients can read slowly or pipeline requests. Calls `onSlow` on a timeout. */
export function limitPendingResponses(limits: ListenerLimits, onSlow: () => void) {
  const perConnection = new WeakMap<Socket, Set<() => void>>();
  let largeCount = 0;

  function getPending(socket: Socket): Set<() => void> {
    const existing = perConnection.get(socket);
    if (existing) return existing;
    const pending = new Set<() => void>();
    perConnection.set(socket, pending);
    // A response that is queued behind another gets no 'close' event when its connection ends.
    socket.once('close', () => {
      for (const release of pending) release();
    });
    return pending;
  }

  return {
    /** Whether the limit on in-flight responses for large pages is reached. */
    isFull: () => largeCount >= limits.inFlight,
    /** Tracks a new response. Returns false if its connection already has too many. */
    begin: ({ socket }: IncomingMessage, response: ServerResponse, isLarge: boolean): boolean => {
      const pending = getPending(socket);
      if (pending.size >= limits.pendingPerConnection) return false;
      if (isLarge) largeCount += 1;
      const timer = setTimeout(() => {
        onSlow();
        socket.destroy();
      }, limits.responseMs);
      const release = () => {
        if (!pending.delete(release)) return;
        clearTimeout(timer);
        if (isLarge) largeCount -= 1;
      };
      pending.add(release);
      response.once('close', release);
      return true;
    },
  };
}

/** Throws a UsageError if the file is empty, because an empty token must not grant access. */
export function openToken(path: string, from?: string): TokenHash {
  const load = (previous?: Buffer) => hashToken(readDaemonToken({ path, from: previous ? undefined : from }));
  return withUsageErrors(() => watchFiles([path], load));
}

/** Compares in constant time. */
function hasValidToken(header: string | undefined, token: TokenHash): boolean {
  const [, presented] = /^Bearer +(\S+) *$/i.exec(header ?? '') ?? [];
  return timingSafeEqual(hashToken(presented ?? ''), token.current());
}

function hashToken(token: string): Buffer {
  return createHash('sha256').update(token).digest();
}
