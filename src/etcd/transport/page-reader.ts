import type { ClockSample } from '../../model/sample/sample.ts';
import { raceAbort, startDeadline } from '../../system/deadline.ts';
import { toConnectionError } from './connection-errors.ts';
import { toRedactedUrl } from './endpoint.ts';
import { createDeadlineErrors, EtcdError } from './etcd-error.ts';
import { sendHedged } from './hedged-request.ts';
import { openSocket } from './open-socket.ts';
import type { OpenSocket, PageAgent, PageRequest, ResponseHead } from './page-agent.ts';
import { createRejectionBackoff } from './rejection-backoff.ts';
import type { TlsStore } from './tls-store.ts';

/** Reads pages over connections that stay open between reads. */
export type HttpPageReader = {
  /** The deadline covers the whole response. Rejects with an EtcdError. */
  readonly read: (url: URL, deadlineMs: number) => Promise<FetchedPage>;
  /** Closes the connections. The next read reconnects with the current TLS files. */
  readonly drop: () => void;
};

/** `seconds` is the duration of the request, and `mono` is its completion time in monotonic ms. */
export type FetchedPage = {
  readonly body: Buffer;
  readonly seconds: number;
  readonly mono: number;
  /** The server's clock, from the Date header. */
  readonly clock?: ClockSample | undefined;
};

export type HttpPageOptions = {
  readonly tls: TlsStore;
  readonly dialTimeoutMs: number;
  /** The page's name in errors, such as `metrics page`. */
  readonly label: string;
  readonly maxMiB: number;
  /** The statuses besides 200 that are not errors. */
  readonly okStatuses?: readonly number[] | undefined;
  /** Called for each request. If it throws, the read fails with that error. */
  readonly headers: () => PageRequest['headers'] | Promise<PageRequest['headers']>;
  readonly signal: AbortSignal;
};

/**
 * If a second request did not help, the member is slow and must not build its page twice. Requests are repeated again
 * once it has been fast for this long.
 */
const hedgePauseMs = 120_000;

/** Follows no redirects, uses no proxy, and rejects pages that are compressed or larger than `maxMiB`. */
export function createHttpPageReader({
  tls,
  dialTimeoutMs,
  signal: stop,
  ...options
}: HttpPageOptions): HttpPageReader {
  const { label, maxMiB, okStatuses, headers } = options;
  const grpcOnlyHosts = new Set<string>();
  /** The time of each host's last slow response, unless a second connection was faster. */
  const slowAt = new Map<string, number>();
  const backoff = createRejectionBackoff(tls, dialTimeoutMs);
  const dial = async (url: URL, signal: AbortSignal) => {
    await backoff.admit(url, signal);
    return openSocket(url, { tls: tls.current(), timeoutMs: dialTimeoutMs, protocol: 'http/1.1', signal });
  };
  const connect: OpenSocket = (url, done) => {
    dial(url, connecting.signal).then(
      ({ socket }) => {
        // After a TLS alert the socket emits an error and then ends normally. undici would report only the end.
        socket.once('error', (error) => socket.destroy(error));
        if ('alpnProtocol' in socket && socket.alpnProtocol === false) grpcOnlyHosts.add(url.host);
        else grpcOnlyHosts.delete(url.host);
        done(null, socket);
      },
      (error: Error) => done(error, null),
    );
  };
  let agent: Promise<PageAgent> | undefined;
  let connecting = new AbortController();
  const loadAgent = async () => (await import('./page-agent.ts')).openPageAgent(connect);

  const fetchPage = async (url: URL, signal: AbortSignal, pageAgent: Promise<PageAgent>, onHead: () => void) => {
    const request = { label, maxMiB, okStatuses, headers: await headers(), signal, onHead };
    return requestPage(await pageAgent, url, request);
  };

  const fetchHedged = (url: URL, signal: AbortSignal, deadlineMs: number) => {
    let isResponding = false;
    const onHead = () => {
      isResponding = true;
    };
    const stalled = new AbortController();
    const send = () => {
      agent ??= loadAgent();
      return fetchPage(url, AbortSignal.any([signal, stalled.signal]), agent, onHead);
    };
    const sendHedge = (_: number, ended: AbortSignal) => {
      const second = loadAgent();
      ended.addEventListener('abort', () => void second.then((hedgeAgent) => hedgeAgent.destroy()));
      return fetchPage(url, signal, second, onHead);
    };
    const skipsHedge = () => {
      if (isResponding) return true;
      const now = performance.now();
      const wasSlow = now - (slowAt.get(url.host) ?? Number.NEGATIVE_INFINITY) < hedgePauseMs;
      slowAt.set(url.host, now);
      return wasSlow;
    };
    const dropStalled = () => {
      slowAt.delete(url.host);
      stalled.abort();
    };
    return sendHedged({ send, sendHedge, dropStalled }, deadlineMs, skipsHedge);
  };

  return {
    read: async (url: URL, deadlineMs: number) => {
      const started = performance.now();
      const timeoutMessage = `${url.host} did not send a complete ${label} within ${deadlineMs} ms`;
      const { deadline, done } = startDeadline(deadlineMs, stop, createDeadlineErrors(timeoutMessage));
      try {
        deadline.throwIfAborted();
        // A request that still waits for its connection ignores the signal.
        const { body, clock } = await raceAbort(deadline, fetchHedged(url, deadline, deadlineMs));
        const mono = performance.now();
        const seconds = (mono - started) / 1000;
        backoff.record(url);
        return { body, seconds, mono, ...(clock && { clock }) };
      } catch (error) {
        if (deadline.aborted) throw deadline.reason;
        const failure = toConnectionError(error, { url, tls: tls.current(), lacksHttp1: grpcOnlyHosts.has(url.host) });
        backoff.record(url, failure);
        throw failure;
      } finally {
        done();
      }
    },
    drop: () => {
      connecting.abort();
      connecting = new AbortController();
      agent?.then((dropped) => dropped.destroy());
      agent = undefined;
    },
  };
}

type PageOptions = Pick<HttpPageOptions, 'label' | 'maxMiB' | 'okStatuses'> &
  Pick<PageRequest, 'headers' | 'signal'> & { readonly onHead?: () => void };

/** Sends one request. Rejects with an EtcdError if the response is not an acceptable page. */
export async function requestPage(
  agent: PageAgent,
  url: URL,
  { label, maxMiB, okStatuses = [], headers, signal, onHead }: PageOptions,
): Promise<Pick<FetchedPage, 'body' | 'clock'>> {
  const sentAt = Date.now();
  let receivedAt = sentAt;
  const onProgress: PageRequest['onProgress'] = (head, bytes) => {
    if (bytes === 0) {
      onHead?.();
      receivedAt = Date.now();
      validateHead(head, url, okStatuses);
    } else if (bytes > maxMiB * 1024 * 1024) {
      throw new EtcdError('too-large', `the ${label} of ${url.host} is larger than ${maxMiB} MiB`);
    }
  };
  const { head, body } = await agent.get(url, { headers, signal, onProgress });
  return { body, clock: estimateClockOffset(head.headers.date, sentAt, receivedAt) };
}

function validateHead({ statusCode, headers }: ResponseHead, url: URL, okStatuses: readonly number[]): void {
  if (statusCode !== 200 && !okStatuses.includes(statusCode)) {
    const kind = statusCode === 401 || statusCode === 403 ? 'auth' : 'http';
    throw new EtcdError(kind, describeHttpStatus(url, statusCode, headers.location));
  }
  const encoding = headers['content-encoding'];
  if (encoding !== undefined && encoding !== 'identity') {
    throw new EtcdError('http', `${url.host} sent an unexpectedly compressed page (${String(encoding)})`);
  }
}

/** The Date header has whole seconds, and was written between `sentAt` and `receivedAt` (wall clock ms). */
export function estimateClockOffset(date: unknown, sentAt: number, receivedAt: number): ClockSample | undefined {
  const serverTime = typeof date === 'string' ? Date.parse(date) : Number.NaN;
  if (Number.isNaN(serverTime) || receivedAt < sentAt) return undefined;
  const [minMs, maxMs] = [serverTime - receivedAt, serverTime + 1000 - sentAt];
  return { offsetSeconds: (minMs + maxMs) / 2000, errorSeconds: (maxMs - minMs) / 2000 };
}

function describeHttpStatus(url: URL, status: number, location: unknown): string {
  const redacted = toRedactedUrl(url);
  if (status >= 300 && status < 400) {
    // The target can contain secrets from the requested URL.
    const target = typeof location === 'string' ? URL.parse(location, url.href) : null;
    return `${redacted} redirects (HTTP ${status}) to ${target === null ? 'nowhere' : toRedactedUrl(target)}, which is not followed`;
  }
  const hint = status === 400 && url.protocol === 'http:' ? `; if it uses TLS, try https://${url.host}` : '';
  return `${redacted} returned HTTP ${status}${hint}`;
}
