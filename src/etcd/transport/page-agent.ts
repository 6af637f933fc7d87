import type { IncomingHttpHeaders } from 'node:http';
import type { Socket } from 'node:net';
import type { Dispatcher } from 'undici';
// The package's entry point would also load fetch, mocks, caches and proxies (750 KB).
import Agent from 'undici/lib/dispatcher/agent.js';
import { createPageBuffer } from './page-buffers.ts';

export type OpenSocket = (url: URL, done: (error: Error | null, socket: Socket | null) => void) => void;

export type ResponseHead = { readonly statusCode: number; readonly headers: IncomingHttpHeaders };

export type PageRequest = {
  readonly headers: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
  /** Called with the response head and the body length so far. Throwing aborts the request with that error. */
  readonly onProgress: (head: ResponseHead, bytes: number) => void;
};

/** Keeps one connection open per origin. Follows no redirects and uses no proxy. */
export type PageAgent = {
  readonly get: (url: URL, request: PageRequest) => Promise<{ readonly head: ResponseHead; readonly body: Buffer }>;
  readonly destroy: () => void;
};

/** The agent has no timeouts. Only a request's signal limits its time. */
export function openPageAgent(connect: OpenSocket, keepAliveMs = 60_000): PageAgent {
  const agent = new Agent({
    connect: ({ protocol, host }, done) => connect(new URL(`${protocol}//${host}`), done as Parameters<OpenSocket>[1]),
    connections: 1,
    keepAliveTimeout: keepAliveMs,
  });
  return {
    get: (url, request) =>
      new Promise((resolve, reject) => {
        const options: Dispatcher.DispatchOptions = {
          origin: url.origin,
          path: `${url.pathname}${url.search}`,
          method: 'GET',
          headers: { ...request.headers, 'accept-encoding': 'identity' },
          headersTimeout: 0,
          bodyTimeout: 0,
        };
        agent.dispatch(options, collectResponse(request, resolve, reject));
      }),
    destroy: () => {
      agent.destroy().catch(() => undefined);
    },
  };
}

/** Collects chunks directly, because a body stream would cost more than the page itself. */
function collectResponse(
  { signal, onProgress }: PageRequest,
  resolve: (response: { head: ResponseHead; body: Buffer }) => void,
  reject: (error: Error) => void,
): Dispatcher.DispatchHandler {
  let buffer: ReturnType<typeof createPageBuffer> | undefined;
  let head: ResponseHead | undefined;
  let onAbort = () => {};
  return {
    onRequestStart(controller) {
      onAbort = () => controller.abort(signal.reason);
      if (signal.aborted) onAbort();
      else signal.addEventListener('abort', onAbort, { once: true });
    },
    onResponseStart(_, statusCode, headers) {
      if (statusCode < 200) return;
      head = { statusCode, headers };
      onProgress(head, 0);
    },
    onResponseData(_, chunk) {
      buffer ??= createPageBuffer();
      const bytes = buffer.add(chunk);
      if (head) onProgress(head, bytes);
    },
    onResponseEnd() {
      signal.removeEventListener('abort', onAbort);
      if (head) resolve({ head, body: buffer?.page() ?? Buffer.alloc(0) });
    },
    onResponseError(_, error) {
      signal.removeEventListener('abort', onAbort);
      reject(error);
    },
  };
}
