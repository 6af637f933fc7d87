import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { Limits } from './limits.ts';
import { type Answer, contentTypes, type HttpPage, type PageData, serverName } from './page.ts';
import { holdsToken, type Token } from './token.ts';
import type { Refusal, TrafficCount } from './traffic.ts';

type AnswerOptions = {
  readonly data: PageData;
  readonly token: Token | undefined;
  readonly limits: Limits;
  readonly traffic: TrafficCount;
};

type Refused = Answer & { readonly reason: Refusal };

/** Answers requests with the pages of `data`. No answer repeats anything of the request. */
export function answerRequests({ data, token, limits, traffic }: AnswerOptions) {
  const table = new Map(data.pages.map((page) => [page.path, page]));
  const pending = limitPendingAnswers(limits, () => traffic.refuse('slow'));

  /** The page of exactly this path: the path is not decoded or normalized. */
  function pageOf(url = ''): HttpPage | undefined {
    const query = url.indexOf('?');
    return table.get(query < 0 ? url : url.slice(0, query));
  }

  async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const page = pageOf(request.url);
    const refused = refusalOf(request, page);
    if (!pending.begin(request, response, page?.large === true && !refused)) {
      traffic.refuse('in-flight');
      request.socket.destroy();
      return;
    }
    if (!page || refused) {
      const given = refused ?? unknownPage;
      traffic.refuse(given.reason);
      send(request, response, given);
      return;
    }
    const given = await answerOf(page, request.headers.accept);
    if (request.socket.destroyed) return;
    traffic.answer(page.path, given.status);
    send(request, response, given);
  }

  async function answerOf(page: HttpPage, accept: string | undefined): Promise<Answer> {
    try {
      return await page.answer(data, accept);
    } catch {
      // The error may hold foreign text or secrets: the answer says nothing of it.
      traffic.refuse('failed');
      return { status: 500, type: contentTypes.plain, body: 'internal error\n' };
    }
  }

  function refusalOf(request: IncomingMessage, page: HttpPage | undefined): Refused | undefined {
    const { method, headers, url = '', httpVersion, httpVersionMajor } = request;
    if (hasBody(request)) return refusal('body', 413, 'request bodies are not accepted\n', { Connection: 'close' });
    if (method !== 'GET' && method !== 'HEAD')
      return refusal('method', 405, 'only GET and HEAD are allowed\n', { Allow: 'GET, HEAD' });
    // A full URL as proxies get it, HTTP/0.9, or HTTP/1.1 without its mandatory Host.
    const odd = !url.startsWith('/') || httpVersionMajor < 1 || (headers.host === undefined && httpVersion === '1.1');
    if (odd) return refusal('malformed', 400, 'bad request\n', { Connection: 'close' });
    if (!page) return unknownPage;
    if (token && !page.open && !holdsToken(headers.authorization, token))
      return refusal('unauthorized', 401, 'a bearer token is required\n', { 'WWW-Authenticate': 'Bearer' });
    if (page.large && pending.full())
      return refusal('in-flight', 503, 'too many concurrent requests\n', { 'Retry-After': '1' });
    return undefined;
  }

  return (request: IncomingMessage, response: ServerResponse): void => {
    // Without a listener an error of one client would end the daemon.
    response.on('error', () => {});
    answer(request, response).catch(() => {
      traffic.refuse('failed');
      request.socket.destroy();
    });
  };
}

const unknownPage = refusal('unknown-page', 404, 'not found\n');

function refusal(reason: Refusal, status: number, body: string, headers?: Record<string, string>): Refused {
  return { reason, status, type: contentTypes.plain, body, headers };
}

function hasBody({ headers }: IncomingMessage): boolean {
  const length = headers['content-length'];
  return headers['transfer-encoding'] !== undefined || (length !== undefined && length !== '0');
}

function send(request: IncomingMessage, response: ServerResponse, { status, type, body, headers }: Answer): void {
  const bytes = typeof body === 'string' ? Buffer.from(body) : body;
  response.writeHead(status, {
    'Content-Type': type,
    'Content-Length': bytes.length,
    'Cache-Control': 'no-store',
    'X-Content-Type-Options': 'nosniff',
    'Content-Security-Policy': "default-src 'none'; frame-ancestors 'none'",
    'Referrer-Policy': 'no-referrer',
    Server: serverName,
    ...headers,
  });
  response.end(request.method === 'HEAD' ? undefined : bytes);
}

/** Limits the answers that clients have not taken yet: a client may read slowly, or send many requests without waiting. `onSlow` is called when one takes too long. */
export function limitPendingAnswers(limits: Limits, onSlow: () => void) {
  const perConnection = new WeakMap<Socket, Set<() => void>>();
  let large = 0;

  function pendingOf(socket: Socket): Set<() => void> {
    const known = perConnection.get(socket);
    if (known) return known;
    const pending = new Set<() => void>();
    perConnection.set(socket, pending);
    // An answer that waits behind another one gets no 'close' when its connection ends.
    socket.once('close', () => {
      for (const release of pending) release();
    });
    return pending;
  }

  return {
    /** Whether as many answers of large pages are under way as may be. */
    full: () => large >= limits.inFlight,
    /** Counts a new answer; false when its connection has too many already. */
    begin: ({ socket }: IncomingMessage, response: ServerResponse, isLarge: boolean): boolean => {
      const pending = pendingOf(socket);
      if (pending.size >= limits.unansweredPerConnection) return false;
      if (isLarge) large += 1;
      const timer = setTimeout(() => {
        onSlow();
        socket.destroy();
      }, limits.answerMs);
      const release = () => {
        if (!pending.delete(release)) return;
        clearTimeout(timer);
        if (isLarge) large -= 1;
      };
      pending.add(release);
      response.once('close', release);
      return true;
    },
  };
}
