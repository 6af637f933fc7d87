import type { ClockSample } from '../../model/sample/sample.ts';
import { startDeadline, untilAborted } from '../../system/deadline.ts';
import { urlWithoutSecrets } from './endpoint.ts';
import { explainFailure } from './error-text.ts';
import { deadlineErrors, EtcdError } from './etcd-error.ts';
import { openSocket } from './open-socket.ts';
import type { Head, OpenSocket, PageAgent, PageRequest } from './page-agent.ts';
import { overTwoConnections } from './second-connection.ts';
import type { TlsStore } from './tls-store.ts';

/** Reads pages over connections that stay open between reads. */
export type PageReader = ReturnType<typeof createPageReader>;

/** A page, how many seconds it took, and when all of it had arrived (`mono`, monotonic ms). */
export type FetchedPage = {
  readonly body: Buffer;
  readonly seconds: number;
  readonly mono: number;
  /** The clock of the host that answered, from the Date header. */
  readonly clock?: ClockSample | undefined;
};

export type PageReaderOptions = {
  readonly tls: TlsStore;
  readonly dialTimeoutMs: number;
  /** What errors call the page: `metrics page`. */
  readonly what: string;
  readonly maxMiB: number;
  /** The headers of each request. When it throws, the read fails with that error. */
  readonly headers: () => Readonly<Record<string, string>>;
  /** Stops every read. */
  readonly signal: AbortSignal;
};

/** A reader that follows no redirects, uses no proxy, takes no compressed page and none above `maxMiB`. */
export function createPageReader({ tls, dialTimeoutMs, signal: stop, ...options }: PageReaderOptions) {
  const { what, maxMiB, headers } = options;
  const withoutHttp = new Set<string>();
  const connect: OpenSocket = (url, done) => {
    openSocket(url, {
      tls: tls.current(),
      timeoutMs: dialTimeoutMs,
      protocol: 'http/1.1',
      signal: connecting.signal,
    }).then(
      ({ socket }) => {
        // After a TLS alert the socket emits an error and then ends normally: undici would report only the end.
        socket.once('error', (error) => socket.destroy(error));
        if ('alpnProtocol' in socket && socket.alpnProtocol === false) withoutHttp.add(url.host);
        else withoutHttp.delete(url.host);
        done(null, socket);
      },
      (error: Error) => done(error, null),
    );
  };
  let agent: Promise<PageAgent> | undefined;
  let connecting = new AbortController();
  const load = async () => (await import('./page-agent.ts')).openPageAgent(connect);

  const fetchPage = async (url: URL, signal: AbortSignal, over: Promise<PageAgent>, onHead: () => void) => {
    const asked = headers();
    const { get } = await over;
    const askedAt = Date.now();
    let answeredAt = askedAt;
    const accept: PageRequest['accept'] = (head, bytes) => {
      if (bytes === 0) {
        onHead();
        answeredAt = Date.now();
        rejectHead(head, url);
      } else if (bytes > maxMiB * 1024 * 1024) {
        throw new EtcdError('too-large', `the ${what} of ${url.host} is larger than ${maxMiB} MiB`);
      }
    };
    const { head, body } = await get(url, { headers: asked, signal, accept });
    return { body, clock: clockOf(head.headers.date, askedAt, answeredAt) };
  };

  const fetchFrom = (url: URL, signal: AbortSignal, deadlineMs: number) => {
    let isAnswering = false;
    const onHead = () => {
      isAnswering = true;
    };
    const silent = new AbortController();
    const ask = () => {
      agent ??= load();
      return fetchPage(url, AbortSignal.any([signal, silent.signal]), agent, onHead);
    };
    const askAnew = (_: number, ended: AbortSignal) => {
      const second = load();
      ended.addEventListener('abort', () => void second.then((one) => one.destroy()));
      return fetchPage(url, signal, second, onHead);
    };
    return overTwoConnections({ ask, askAnew, dropSilent: () => silent.abort() }, deadlineMs, () => isAnswering);
  };

  return {
    /** The page at `url`, whole within `deadlineMs`. Rejects with an EtcdError. */
    read: async (url: URL, deadlineMs: number) => {
      const started = performance.now();
      const late = `${url.host} did not send a complete ${what} within ${deadlineMs} ms`;
      const { deadline, done } = startDeadline(deadlineMs, stop, deadlineErrors(late));
      try {
        deadline.throwIfAborted();
        // A request that still waits for its connection ignores the signal.
        const { body, clock } = await untilAborted(deadline, fetchFrom(url, deadline, deadlineMs));
        const mono = performance.now();
        const seconds = (mono - started) / 1000;
        return { body, seconds, mono, ...(clock && { clock }) };
      } catch (error) {
        if (deadline.aborted) throw deadline.reason;
        throw explainFailure(error, { url, tls: tls.current(), withoutHttp: withoutHttp.has(url.host) });
      } finally {
        done();
      }
    },
    /** Closes the connections. The next read opens a new one, with the TLS files as they are then. */
    drop: () => {
      connecting.abort();
      connecting = new AbortController();
      agent?.then((dropped) => dropped.destroy());
      agent = undefined;
    },
  };
}

function rejectHead({ statusCode, headers }: Head, url: URL): void {
  if (statusCode !== 200) {
    const kind = statusCode === 401 || statusCode === 403 ? 'auth' : 'http';
    throw new EtcdError(kind, refusal(url, statusCode, headers.location));
  }
  const encoding = headers['content-encoding'];
  if (encoding !== undefined && encoding !== 'identity') {
    throw new EtcdError('http', `${url.host} sent an unexpectedly compressed page (${String(encoding)})`);
  }
}

/** How far the clock in a Date header is from ours. The header has whole seconds, and was written between `askedAt` and `answeredAt` (wall ms). */
export function clockOf(date: unknown, askedAt: number, answeredAt: number): ClockSample | undefined {
  const stated = typeof date === 'string' ? Date.parse(date) : Number.NaN;
  if (Number.isNaN(stated) || answeredAt < askedAt) return undefined;
  const [least, most] = [stated - answeredAt, stated + 1000 - askedAt];
  return { offsetSeconds: (least + most) / 2000, errorSeconds: (most - least) / 2000 };
}

function refusal(url: URL, status: number, location: unknown): string {
  const at = urlWithoutSecrets(url);
  if (status >= 300 && status < 400) {
    // The target may contain the secrets of the URL that was asked.
    const target = typeof location === 'string' ? URL.parse(location, url.href) : null;
    return `${at} redirects (HTTP ${status}) to ${target === null ? 'nowhere' : urlWithoutSecrets(target)}, which is not followed`;
  }
  const hint = status === 400 && url.protocol === 'http:' ? `; if it uses TLS, try https://${url.host}` : '';
  return `${at} returned HTTP ${status}${hint}`;
}
