import { createServer, type RequestListener, type Server } from 'node:http';
import { type AddressInfo, createServer as createTcpServer, type Socket, type Server as TcpServer } from 'node:net';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { createScraper, type Scraper } from '../../../src/etcd/metrics/scrape.ts';
import { estimateClockOffset } from '../../../src/etcd/transport/page-reader.ts';
import { openTlsStore } from '../../../src/etcd/transport/tls-store.ts';
import { collectedFamilies } from '../../../src/model/metrics/registry.ts';
import { fixturePages } from './fixture-pages.ts';

const page = fixturePages.get('3.5.30-leader') ?? '';
const closers: (() => void)[] = [];
let scraper: Scraper;

beforeEach(() => {
  scraper = openScraper(2_000);
});
afterEach(() => {
  scraper.drop();
  for (const close of closers.splice(0)) close();
});

function openScraper(dialTimeoutMs: number): Scraper {
  const tls = openTlsStore({ insecureSkipVerify: false });
  return createScraper({ tls, dialTimeoutMs, families: collectedFamilies, signal: new AbortController().signal });
}

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener);
  closers.push(() => {
    server.closeAllConnections();
    server.close();
  });
  return `${await listen(server)}/metrics`;
}

/** Starts a raw TCP server. */
async function serveBytes(talk: (socket: Socket) => void): Promise<string> {
  const sockets = new Set<Socket>();
  const server = createTcpServer((socket) => {
    sockets.add(socket);
    socket.on('error', () => undefined);
    talk(socket);
  });
  closers.push(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return `${await listen(server)}/metrics`;
}

async function listen(server: Server | TcpServer): Promise<string> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const captureFailure = (url: string, deadlineMs = 5_000) =>
  scraper.scrape(url, deadlineMs).then(
    () => undefined,
    (error: { kind: string; message: string }) => ({ kind: error.kind, text: error.message }),
  );

describe('a page', () => {
  test('is fetched over one keep-alive connection and reuses its shape', async () => {
    let connections = 0;
    const server = createServer((_, response) => response.end(page));
    server.on('connection', () => {
      connections += 1;
    });
    closers.push(() => {
      server.closeAllConnections();
      server.close();
    });
    const url = `${await listen(server)}/metrics`;
    const first = await scraper.scrape(url, 5_000);
    const second = await scraper.scrape(url, 5_000, first.set.shape);
    expect(second.set.shape).toBe(first.set.shape);
    expect(second).toMatchObject({ from: url, bytes: page.length });
    expect(connections).toBe(1);
  });

  test('is requested without compression, proxy and cookies', async () => {
    process.env.HTTP_PROXY = process.env.http_proxy = 'http://127.0.0.1:9';
    closers.push(() => {
      delete process.env.HTTP_PROXY;
      delete process.env.http_proxy;
    });
    let asked: Record<string, unknown> = {};
    const url = await serve((request, response) => {
      asked = request.headers;
      response.end(page);
    });
    await scraper.scrape(url, 5_000);
    expect(asked['accept-encoding']).toBe('identity');
    expect(Object.keys(asked).sort()).toEqual(['accept', 'accept-encoding', 'connection', 'host']);
  });
});

describe('each failure yields one typed error', () => {
  test.each([
    [301, 'http', /redirects \(HTTP 301\) to http:\/\/169\.254\.169\.254\/, which is not followed/],
    [401, 'auth', /returned HTTP 401$/],
    [403, 'auth', /returned HTTP 403$/],
    [404, 'http', /returned HTTP 404$/],
    [500, 'http', /returned HTTP 500$/],
    [503, 'http', /returned HTTP 503$/],
    [400, 'http', /returned HTTP 400; if it uses TLS, try https:/],
  ])('status %i', async (status, kind, text) => {
    let requests = 0;
    const url = await serve((_, response) => {
      requests += 1;
      response.writeHead(status, { location: 'http://169.254.169.254/' }).end(page);
    });
    expect(await captureFailure(url)).toEqual({ kind, text: expect.stringMatching(text) });
    expect(requests).toBe(1);
  });

  test('an HTML page with status 200', async () => {
    const url = await serve((_, response) => response.end('<html>login</html>'));
    expect(await captureFailure(url)).toEqual({ kind: 'parse', text: expect.stringContaining('HTML') });
  });

  test('a gzip bomb, which is not decompressed', async () => {
    const bomb = gzipSync(Buffer.alloc(64 * 1024 * 1024));
    const url = await serve((_, response) => response.writeHead(200, { 'content-encoding': 'gzip' }).end(bomb));
    expect(await captureFailure(url)).toEqual({
      kind: 'http',
      text: expect.stringContaining('compressed page (gzip)'),
    });
  });

  test('an endless body', async () => {
    const url = await serve((_, response) => {
      const filler = `${'# '.padEnd(65_000, 'x')}\n`;
      const more = () => {
        while (!response.destroyed && response.write(filler));
        response.once('drain', more);
      };
      more();
    });
    expect(await captureFailure(url)).toEqual({
      kind: 'too-large',
      text: expect.stringContaining('larger than 16 MiB'),
    });
  });

  test('a slow body: the deadline is for the whole page', async () => {
    const url = await serve((_, response) => {
      const timer = setInterval(() => response.write('e'), 20);
      response.on('close', () => clearInterval(timer));
    });
    expect(await captureFailure(url, 300)).toEqual({ kind: 'timeout', text: expect.stringContaining('within 300 ms') });
  });

  test('headers that never arrive', async () => {
    const url = await serveBytes(() => undefined);
    expect(await captureFailure(url, 200)).toEqual({ kind: 'timeout', text: expect.stringContaining('within 200 ms') });
  });

  test('a body shorter than its Content-Length', async () => {
    const url = await serve((_, response) => {
      response.writeHead(200, { 'content-length': page.length });
      response.write(page.slice(0, 1000), () => response.destroy());
    });
    expect(await captureFailure(url)).toMatchObject({ kind: 'reset' });
  });

  test('a connection closed without a response', async () => {
    const url = await serveBytes((socket) => socket.on('data', () => socket.destroy()));
    expect(await captureFailure(url)).toEqual({ kind: 'reset', text: expect.stringContaining('try https://') });
  });

  test('an HTTP/2 response, as from a gRPC-only port', async () => {
    const url = await serveBytes((socket) => socket.end(Buffer.from([0, 0, 6, 4, 0, 0, 0, 0, 0, 0, 5, 0, 0, 64, 0])));
    expect(await captureFailure(url)).toEqual({ kind: 'http', text: expect.stringContaining('speaks only') });
  });

  test('a megabyte of headers', async () => {
    const url = await serveBytes((socket) => socket.write(`HTTP/1.1 200 OK\r\nx: ${'y'.repeat(1_000_000)}\r\n\r\n`));
    expect(await captureFailure(url)).toMatchObject({ kind: 'too-large' });
  });

  test('connection refused', async () => {
    const url = await serve(() => undefined);
    for (const close of closers.splice(0)) close();
    expect(await captureFailure(url)).toEqual({ kind: 'refused', text: expect.stringContaining('connection refused') });
  });

  test('a name that does not resolve', async () => {
    expect(await captureFailure('http://nowhere.invalid:2379/metrics')).toEqual({
      kind: 'dns',
      text: expect.stringContaining('nowhere.invalid does not resolve'),
    });
  });

  test('a slow scrape does not affect the next one', async () => {
    let slow = true;
    const url = await serve((_, response) => {
      if (!slow) response.end(page);
    });
    expect(await captureFailure(url, 150)).toMatchObject({ kind: 'timeout' });
    slow = false;
    expect(await captureFailure(url)).toBeUndefined();
  });
});

test('a stalled handshake does not block the scrape past its deadline', async () => {
  const url = await serveBytes(() => undefined);
  scraper.drop();
  scraper = openScraper(3_600_000);
  expect(await captureFailure(url.replace('http:', 'https:'), 100)).toMatchObject({ kind: 'timeout' });
});

describe('the Date response header', () => {
  const date = 'Sat, 21 Nov 2026 14:00:10 GMT';
  const at = Date.parse(date);
  test('yields the clock offset, with uncertainty from one-second resolution and latency', () => {
    expect(estimateClockOffset(date, at + 400, at + 500)).toEqual({ offsetSeconds: 0.05, errorSeconds: 0.55 });
    expect(estimateClockOffset(date, at - 5000, at - 4000)).toEqual({ offsetSeconds: 5, errorSeconds: 1 });
  });
  test('is ignored if missing or malformed, or if the local clock jumps back mid-request', () => {
    expect(estimateClockOffset(undefined, at, at)).toBeUndefined();
    expect(estimateClockOffset('soon', at, at)).toBeUndefined();
    expect(estimateClockOffset(date, at + 100, at)).toBeUndefined();
  });
});

test('a request is not repeated once a repeat has not helped', async () => {
  let requests = 0;
  const url = await serve(() => void requests++);
  await expect(scraper.scrape(url, 1000)).rejects.toThrow('did not send');
  await expect(scraper.scrape(url, 1000)).rejects.toThrow('did not send');
  // The first read sends two requests, and the second only one.
  expect(requests).toBeLessThanOrEqual(3);
  expect(requests).toBeGreaterThan(0);
});
