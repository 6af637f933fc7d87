import * as fc from 'fast-check';
import { afterEach, describe, expect, test } from 'vitest';
import { onBun } from '../../../lab/runtime.ts';
import { makeDaemonState } from '../../../lab/samples/daemon-states.ts';
import { makeHealthyView } from '../../../lab/samples/views.ts';
import { eventually } from '../../../lab/wait.ts';
import { openTestListener } from './listeners.ts';
import { holdConnection, sendRaw } from './raw-sockets.ts';

const toDestroy: { destroy: () => void }[] = [];
afterEach(() => {
  for (const socket of toDestroy.splice(0)) socket.destroy();
});

const host = 'Host: x\r\n';
const until = (holds: () => boolean | Promise<boolean>, label: string) => eventually(holds, { label, intervalMs: 20 });
const parseStatus = (answer: string) => Number(/^HTTP\/1\.1 (\d{3}) /.exec(answer)?.[1]);
const probeLivez = async (port: number) =>
  parseStatus(await sendRaw(port, `GET /livez HTTP/1.1\r\n${host}Connection: close\r\n\r\n`));

describe('a request that is not allowed', () => {
  const marker = 'mArKeR';
  test.each([
    ['garbage', `\x00\x01\xff${marker}\r\n\r\n`, 400],
    ['HTTP/0.9', `GET /${marker}\r\n\r\n`, 400],
    ['HTTP/2 by prior knowledge', 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n', 400],
    ['a TLS hello', Buffer.from('16030100a5010000a10303', 'hex'), 400],
    ['control characters in the path', `GET /\x1b[2J${marker} HTTP/1.1\r\n${host}\r\n`, 400],
    ['two lengths', `GET / HTTP/1.1\r\n${host}Content-Length: 0\r\nContent-Length: 5\r\n\r\n`, 400],
    ['length and chunks', `GET / HTTP/1.1\r\n${host}Content-Length: 4\r\nTransfer-Encoding: chunked\r\n\r\n`, 400],
    ['a folded header', `GET / HTTP/1.1\r\n${host}X: a\r\n b\r\n\r\n`, 400],
    ['a bare line feed', `GET / HTTP/1.1\n${host}X: ${marker}\n\n`, 400],
    ['no Host', 'GET / HTTP/1.1\r\n\r\n', 400],
    ['a huge path', `GET /${'a'.repeat(20_000)} HTTP/1.1\r\n${host}\r\n`, 400],
    ['a huge header', `GET / HTTP/1.1\r\n${host}X: ${'a'.repeat(20_000)}\r\n\r\n`, 400],
    ['a proxy request', `GET http://${marker}.example/metrics HTTP/1.1\r\n${host}\r\n`, 400],
    ['an asterisk', `OPTIONS * HTTP/1.1\r\n${host}\r\n`, onBun ? 400 : 405],
    ['a POST', `POST /metrics HTTP/1.1\r\n${host}Content-Length: 0\r\n\r\n`, 405],
    ['a DELETE', `DELETE /${marker} HTTP/1.1\r\n${host}\r\n`, 405],
    ['a POST with a body', `POST /health HTTP/1.1\r\n${host}Content-Length: 5\r\n\r\nhello`, 413],
    ['a GET with a body', `GET /health HTTP/1.1\r\n${host}Content-Length: 5\r\n\r\nhello`, 413],
    ['a body in chunks', `GET / HTTP/1.1\r\n${host}Transfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n0\r\n\r\n`, 413],
    ['a path beside the pages', `GET /metrics/../../etc/${marker} HTTP/1.1\r\n${host}\r\n`, 404],
    ['an encoded path', `GET /%2e%2e/%00${marker} HTTP/1.1\r\n${host}\r\n`, 404],
    ['a path of two slashes', `GET //metrics HTTP/1.1\r\n${host}\r\n`, 404],
    ['a name of every object', `GET /__proto__ HTTP/1.1\r\n${host}\r\n`, 404],
    ['an upgrade', `GET /livez?${marker} HTTP/1.1\r\n${host}Connection: Upgrade\r\nUpgrade: websocket\r\n\r\n`, 200],
  ])('%s', async (_, bytes, status) => {
    const { port, traffic } = await openTestListener(makeDaemonState(makeHealthyView()));
    const answer = await sendRaw(port, bytes);
    expect(parseStatus(answer)).toBe(status);
    expect(answer).not.toContain(marker);
    expect(await probeLivez(port)).toBe(200);
    const refused = [...traffic.rejections.values()].reduce((sum, count) => sum + count, 0);
    expect(refused).toBe(status === 200 ? 0 : 1);
  });

  test('gets a response listing the allowed methods', async () => {
    const { port } = await openTestListener(makeDaemonState(makeHealthyView()));
    expect(await sendRaw(port, `PUT / HTTP/1.1\r\n${host}\r\n`)).toContain('\r\nAllow: GET, HEAD\r\n');
  });

  test('opens no tunnel', async () => {
    const { port } = await openTestListener(makeDaemonState(makeHealthyView()));
    expect(parseStatus(await sendRaw(port, `CONNECT a:1 HTTP/1.1\r\n${host}\r\n`))).not.toBe(200);
    expect(await probeLivez(port)).toBe(200);
  });
});

test('still serves the next client after arbitrary bytes', async () => {
  const { port, traffic } = await openTestListener(makeDaemonState(makeHealthyView()));
  const piece = fc.constantFrom(
    'GET ',
    '/metrics',
    ' HTTP/1.1',
    '\r\n',
    'Host: x',
    ': ',
    'Content-Length',
    '9',
    '\0',
    '\xff',
  );
  await fc.assert(
    fc.property(fc.array(fc.oneof(piece, fc.string({ maxLength: 20 })), { maxLength: 30 }), async (pieces) => {
      const socket = await holdConnection(port);
      const closed = new Promise((resolve) => socket.once('close', resolve));
      socket.end(Buffer.from(pieces.join(''), 'latin1'));
      await closed;
      if (socket.received() !== '') expect(socket.received()).toMatch(/^HTTP\/1\.1 [2-5]\d\d /);
    }),
    { numRuns: 200 },
  );
  await until(() => traffic.openConnections === 0, 'all are gone');
  expect(await probeLivez(port)).toBe(200);
});

describe('slow clients', () => {
  test('are disconnected if they stall sending headers', async () => {
    const { port, traffic } = await openTestListener(makeDaemonState(makeHealthyView()), {
      limits: { headersMs: 300 },
    });
    const silent = await Promise.all(Array.from({ length: 20 }, () => holdConnection(port)));
    const dripping = await Promise.all(
      Array.from({ length: 20 }, () => holdConnection(port, `GET / HTTP/1.1\r\n${host}X-`)),
    );
    toDestroy.push(...silent, ...dripping);
    const drip = setInterval(() => {
      for (const socket of dripping) if (socket.writable) socket.write('a');
    }, 100);
    await until(() => traffic.openConnections === 0, 'slow connections end').finally(() => clearInterval(drip));
    await until(() => dripping.every(({ destroyed }) => destroyed), 'they have seen it');
    // Data that the clients sent in the meantime can reset a connection before its response is read.
    const answers = dripping.map((socket) => socket.received()).filter((received) => received !== '');
    expect(new Set(answers.map(parseStatus))).toEqual(new Set([408]));
    expect(traffic.rejections.get('slow')).toBeGreaterThanOrEqual(20);
    expect(await probeLivez(port)).toBe(200);
  });

  test("are disconnected if they stall sending a later request's headers", async () => {
    const { port, traffic } = await openTestListener(makeDaemonState(makeHealthyView()), {
      limits: { headersMs: 300 },
    });
    const socket = await holdConnection(port, `GET /livez HTTP/1.1\r\n${host}\r\n`);
    toDestroy.push(socket);
    await until(() => socket.received().endsWith('ok\n'), 'a response');
    socket.write('GET /readyz');
    await until(() => socket.received().includes('HTTP/1.1 408 '), 'it is refused');
    await until(() => traffic.openConnections === 0, 'the connection ends');
    expect(traffic.rejections.get('slow')).toBe(1);
  });

  const member = `GET /member HTTP/1.1\r\n${host}\r\n`;
  const longPage = { memberPage: () => 'x'.repeat(20_000_000) };

  async function slowReaders(port: number, count: number): Promise<void> {
    const readers = await Promise.all(Array.from({ length: count }, () => holdConnection(port, member)));
    toDestroy.push(...readers);
    for (const reader of readers) reader.pause();
  }

  test('are disconnected if they stall reading a response', async () => {
    const limits = { responseMs: 300 };
    const { port, traffic } = await openTestListener(makeDaemonState(makeHealthyView()), { ...longPage, limits });
    await slowReaders(port, 3);
    await until(() => traffic.rejections.get('slow') === 3, 'slow readers are refused');
    await until(() => traffic.openConnections === 0, 'their connections end');
    expect(parseStatus(await sendRaw(port, `HEAD /member HTTP/1.1\r\n${host}\r\n`))).toBe(200);
  });

  test('reading large responses block only other large responses', async () => {
    const limits = { responseMs: 120_000, inFlight: 3 };
    const { port, traffic } = await openTestListener(makeDaemonState(makeHealthyView()), { ...longPage, limits });
    await slowReaders(port, 3);
    await until(() => traffic.responses.get('/member 200') === 3, 'three long answers are under way');
    const busy = await sendRaw(port, member);
    expect(parseStatus(busy)).toBe(503);
    expect(busy).toContain('\r\nRetry-After: 1\r\n');
    expect(await probeLivez(port)).toBe(200);
  });

  test('are disconnected if they idle between requests', async () => {
    const { port, traffic } = await openTestListener(makeDaemonState(makeHealthyView()), {
      limits: { keepAliveMs: 200 },
    });
    const idle = await holdConnection(port, `GET /livez HTTP/1.1\r\n${host}\r\n`);
    toDestroy.push(idle);
    await until(() => idle.received().endsWith('ok\n'), 'a response');
    await until(() => traffic.openConnections === 0, 'idle connections end');
    expect(traffic.rejections.get('slow')).toBe(0);
  });
});

describe('clients that send too many requests', () => {
  test('on one connection are disconnected', async () => {
    const { port, traffic } = await openTestListener(makeDaemonState(makeHealthyView()), { limits: { inFlight: 8 } });
    for (let round = 0; round < 5; round++) {
      const socket = await holdConnection(port, `GET /metrics HTTP/1.1\r\n${host}\r\n`.repeat(500));
      toDestroy.push(socket);
      await until(() => socket.destroyed || socket.closed, 'the connection ends');
    }
    await until(() => traffic.openConnections === 0, 'nothing is open');
    expect(traffic.rejections.get('in-flight')).toBeGreaterThan(0);
    // Sends the maximum number of concurrent requests. If a closed connection had leaked a slot, one would be rejected.
    const answers = await sendRaw(port, `GET /metrics HTTP/1.1\r\n${host}\r\n`.repeat(8), 500);
    expect(answers.match(/^HTTP\/1\.1 \d+/gm)).toEqual(Array(8).fill('HTTP/1.1 200'));
  });

  test('can pipeline a few requests and get responses in order', async () => {
    const { port } = await openTestListener(makeDaemonState(makeHealthyView()));
    const requests = ['/livez', '/nothing', '/readyz'].map((path) => `GET ${path} HTTP/1.1\r\n${host}\r\n`).join('');
    const answers = await sendRaw(port, requests, 500);
    expect([...answers.matchAll(/HTTP\/1\.1 (\d+) /g)].map(([, status]) => status)).toEqual(['200', '404', '200']);
  });

  test('cannot use up all connections', async () => {
    const { port, traffic } = await openTestListener(makeDaemonState(makeHealthyView()), {
      limits: { connections: 8, connectionsPerAddress: 6 },
    });
    const greedy = await Promise.all(Array.from({ length: 12 }, () => holdConnection(port)));
    toDestroy.push(...greedy);
    await until(() => greedy.filter((socket) => socket.closed).length === 6, 'all beyond the bound are closed');
    expect(traffic.openConnections).toBe(6);
    expect(traffic.rejections.get('connections')).toBe(6);
    for (const socket of greedy) socket.destroy();
    await until(() => traffic.openConnections === 0, 'all are gone');
    expect(await probeLivez(port)).toBe(200);
  });

  test('cannot block probes with idle connections', async () => {
    const { port } = await openTestListener(makeDaemonState(makeHealthyView()));
    const idle = await Promise.all(
      Array.from({ length: 300 }, (_, index) => holdConnection(port, '', `127.0.0.${2 + (index % 5)}`)),
    );
    toDestroy.push(...idle);
    // Probes from an unused address, and from one that holds many connections.
    for (const from of ['127.0.0.1', '127.0.0.2'])
      for (const page of ['/livez', '/readyz']) {
        const probe = await holdConnection(port, `GET ${page} HTTP/1.1\r\n${host}\r\n`, from);
        toDestroy.push(probe);
        await until(() => parseStatus(probe.received()) === 200, `${page} answers`);
      }
  });

  test('keep connections with in-flight responses when a new one arrives', async () => {
    const { port, traffic } = await openTestListener(makeDaemonState(makeHealthyView()), {
      memberPage: () => 'x'.repeat(20_000_000),
      limits: { connections: 2 },
    });
    const readers = await Promise.all([1, 2].map(() => holdConnection(port, `GET /member HTTP/1.1\r\n${host}\r\n`)));
    toDestroy.push(...readers);
    for (const reader of readers) reader.pause();
    await until(() => traffic.responses.get('/member 200') === 2, 'both are answered');
    const third = await holdConnection(port);
    await until(() => third.closed, 'the third is turned away');
    expect(traffic.openConnections).toBe(2);
  });

  test('from many addresses hit a global limit', async () => {
    const { port, traffic } = await openTestListener(makeDaemonState(makeHealthyView()), {
      limits: { connections: 4, connectionsPerAddress: 100 },
    });
    const greedy = await Promise.all(Array.from({ length: 10 }, () => holdConnection(port)));
    toDestroy.push(...greedy);
    await until(() => greedy.filter((socket) => socket.closed).length === 6, 'all beyond the bound are closed');
    expect(traffic.rejections.get('connections')).toBe(6);
  });
});
