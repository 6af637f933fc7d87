import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import { afterEach, describe, expect, test } from 'vitest';
import { type HostileKind, startHostileHttp } from '../../../lab/fakes/hostile-http.ts';
import { pickRefusedUrl, startSilentTcp } from '../../../lab/fakes/hostile-tcp.ts';
import { type ListeningServer, listen } from '../../../lab/fakes/listen.ts';
import type { AttemptResult } from '../../../src/daemon/outputs/delivery.ts';
import { postJsonOnce } from '../../../src/daemon/outputs/receiver.ts';

const open: ListeningServer[] = [];
afterEach(async () => {
  await Promise.all(open.splice(0).map(({ close }) => close()));
});

async function startHostileServer(kind: HostileKind) {
  const server = await startHostileHttp(kind);
  open.push(server);
  return new URL(server.url);
}

const abortAfter = (ms: number) => AbortSignal.timeout(ms);
const getReason = (outcome: AttemptResult) => (outcome.kind === 'sent' ? '' : outcome.reason);

describe('a POST request', () => {
  test('sends JSON with a Content-Length', async () => {
    let got: IncomingMessage | undefined;
    let body = '';
    const server = createServer((request, response) => {
      got = request;
      request.setEncoding('utf8').on('data', (text) => {
        body += text;
      });
      request.on('end', () => response.writeHead(202).end());
    });
    const listening = await listen(server);
    open.push(listening);
    const url = new URL(`${listening.url}/a?b=c`);
    expect(
      await postJsonOnce({ url, body: '{"ü":1}', headers: { authorization: 'Bearer t' } }, abortAfter(5_000)),
    ).toEqual({
      kind: 'sent',
    });
    expect([got?.method, got?.url, body]).toEqual(['POST', '/a?b=c', '{"ü":1}']);
    expect(got?.headers).toMatchObject({
      'content-type': 'application/json',
      'content-length': '8',
      authorization: 'Bearer t',
    });
  });

  test.each<[HostileKind, AttemptResult['kind']]>([
    ['good', 'sent'],
    ['empty', 'sent'],
    // The status line decides the outcome, whatever happens to the body.
    ['truncated-with-length', 'sent'],
    ['drip-feed', 'sent'],
    ['huge', 'sent'],
    ['long-line', 'sent'],
    ['gzip-bomb', 'sent'],
    ['redirect', 'rejected'],
    ['unauthorized', 'rejected'],
    ['not-found', 'rejected'],
    ['server-error', 'retryable'],
    ['unavailable', 'retryable'],
    ['not-http', 'retryable'],
    ['slow-headers', 'retryable'],
    ['huge-headers', 'retryable'],
    ['never-answers', 'retryable'],
    ['reset', 'retryable'],
    ['escape-status', 'retryable'],
  ])('to a receiver that is %s results in %s', async (kind, expected) => {
    const url = await startHostileServer(kind);
    // Only a server that never finishes its response should hit the timeout.
    const timeouts: Partial<Record<HostileKind, number>> = {
      'drip-feed': 4_000,
      'slow-headers': 300,
      'never-answers': 300,
    };
    const outcome = await postJsonOnce({ url, body: '{}' }, abortAfter(timeouts[kind] ?? 3_600_000));
    expect(outcome.kind, getReason(outcome)).toBe(expected);
    expect(getReason(outcome)).toMatch(/^[\x20-\x7e]{0,300}$/);
  });

  test('does not follow redirects', async () => {
    const server = await startHostileHttp('redirect');
    open.push(server);
    await postJsonOnce({ url: new URL(server.url), body: '{}' }, abortAfter(5_000));
    expect(server.requests()).toBe(1);
  });

  test('fails within its deadline if the receiver hangs or is not listening', async () => {
    const silent = await startSilentTcp();
    open.push(silent);
    expect(await postJsonOnce({ url: new URL(silent.url), body: '{}' }, abortAfter(100))).toEqual({
      kind: 'retryable',
      reason: `${new URL(silent.url).host}: timed out`,
    });
    const refused = await postJsonOnce({ url: new URL(await pickRefusedUrl()), body: '{}' }, abortAfter(5_000));
    expect(getReason(refused)).toContain('ECONNREFUSED');
  });

  test('returns the Retry-After delay', async () => {
    const server = createServer((_, response) => void response.writeHead(429, { 'retry-after': '7' }).end('slowly'));
    const listening = await listen(server);
    open.push(listening);
    const outcome = await postJsonOnce({ url: new URL(listening.url), body: '{}' }, abortAfter(5_000));
    expect(outcome).toMatchObject({ kind: 'retryable', retryAfterMs: 7_000 });
    expect(getReason(outcome)).toMatch(/returned 429: slowly$/);
  });

  test('never echoes tokens, its path or control characters from the response', async () => {
    const server = createServer((request, response) => {
      response.writeHead(400).end(`\u001b[2Jno ${request.headers.authorization} at ${request.url}\u202e`);
    });
    const listening = await listen(server);
    open.push(listening);
    const url = new URL(`${listening.url}/services/T0/sEcReT?key=hidden`);
    const outcome = await postJsonOnce(
      { url, body: '{}', headers: { authorization: 'Bearer tOkEn' }, secrets: ['tOkEn'] },
      abortAfter(5_000),
    );
    expect(getReason(outcome)).toBe(`${url.host}: returned 400: \\x1b[2Jno Bearer *** at ***\\u202e`);
  });

  test('leaks no connections', async () => {
    const server = createServer((_, response) => void response.end('ok'));
    const listening = await listen(server);
    open.push(listening);
    const closed = once(server, 'connection').then(([socket]) => once(socket, 'close'));
    await postJsonOnce({ url: new URL(listening.url), body: '{}' }, abortAfter(5_000));
    await closed;
  });
});
