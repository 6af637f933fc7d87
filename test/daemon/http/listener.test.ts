import { generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { get as httpsGet } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect as tlsConnect } from 'node:tls';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { type Authority, createAuthority, issueServerCert, type Pem } from '../../../lab/cluster/certificates.ts';
import { makeDaemonState } from '../../../lab/samples/daemon-states.ts';
import { makeHealthyView } from '../../../lab/samples/views.ts';
import { eventually } from '../../../lab/wait.ts';
import { type ListenerOptions, openListener } from '../../../src/daemon/http/listener.ts';
import { UsageError } from '../../../src/text/errors.ts';
import { openTestListener } from './listeners.ts';
import { holdConnection, sendRaw } from './raw-sockets.ts';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'etcdoc-listener-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

const captureFailure = async (options: Partial<ListenerOptions>) => {
  const given = { listen: { host: '127.0.0.1', port: 0 }, version: '9.9.9', ...options };
  const error = await openListener(given, makeDaemonState(), {
    memberPage: () => undefined,
    isMemberHost: () => false,
  }).catch((failure) => failure);
  expect(error).toBeInstanceOf(UsageError);
  return (error as Error).message;
};

describe('an address that cannot be used', () => {
  test('because it is in use', async () => {
    const { port } = await openTestListener(makeDaemonState());
    expect(await captureFailure({ listen: { host: '127.0.0.1', port } })).toMatch(
      new RegExp(`^cannot listen on 127\\.0\\.0\\.1:${port}: the port is in use; .* --listen$`),
    );
  });

  test('because it is not local', async () => {
    expect(await captureFailure({ listen: { host: '192.0.2.1', port: 0 } })).toBe(
      'cannot listen on 192.0.2.1:0: this host has no such address',
    );
  });

  test('because the name does not resolve', async () => {
    expect(await captureFailure({ listen: { host: 'no-such-host.invalid', port: 0 } })).toBe(
      'cannot listen on no-such-host.invalid:0: no-such-host.invalid does not resolve to an address',
    );
  });
});

test('closing ends idle connections', async () => {
  const listener = await openListener(
    { listen: { host: '127.0.0.1', port: 0 }, version: '1' },
    makeDaemonState(makeHealthyView()),
    {
      memberPage: () => undefined,
      isMemberHost: () => false,
    },
  );
  const { port } = listener.address;
  const [idle, silent] = [
    await holdConnection(port, 'GET /livez HTTP/1.1\r\nHost: x\r\n\r\n'),
    await holdConnection(port),
  ];
  // Bun accepts a silent connection only after a second.
  await eventually(() => idle.received().endsWith('ok\n') && listener.traffic.openConnections === 2);
  await listener.close(200);
  await eventually(() => idle.closed && silent.closed, { label: 'both are closed' });
  const again = await openListener({ listen: { host: '127.0.0.1', port }, version: '1' }, makeDaemonState(), {
    memberPage: () => undefined,
    isMemberHost: () => false,
  });
  await again.close();
});

test('closing waits for in-flight responses, then closes their connections', async () => {
  const length = 20_000_000;
  const { port, close, traffic } = await openTestListener(makeDaemonState(makeHealthyView()), {
    memberPage: () => 'x'.repeat(length),
  });
  const reader = await holdConnection(port, 'GET /member HTTP/1.1\r\nHost: x\r\n\r\n');
  reader.pause();
  await eventually(() => traffic.responses.get('/member 200') === 1, { label: 'a response is under way' });
  const closed = close(60_000);
  reader.resume();
  await closed;
  await eventually(() => reader.received().endsWith('x') && reader.received().length > length, { label: 'all of it' });
});

describe('a token', () => {
  const file = () => join(directory, 'token');
  const status = async (url: string, path: string, authorization?: string) =>
    (await fetch(`${url}${path}`, authorization === undefined ? {} : { headers: { authorization } })).status;

  test('is needed for every page except the probes and the runbooks', async () => {
    writeFileSync(file(), 'right\n');
    const { url, traffic } = await openTestListener(makeDaemonState(makeHealthyView()), {
      tokenFile: file(),
      memberPage: () => '{}',
    });
    for (const path of ['/', '/health', '/metrics', '/member']) {
      expect(await status(url, path)).toBe(401);
      for (const wrong of ['Bearer wrong', 'Bearer ', 'Bearer', 'right', 'Basic right', 'Bearer right2', 'Bearer righ'])
        expect(await status(url, path, wrong), wrong).toBe(401);
      expect(await status(url, path, 'Bearer right')).toBe(200);
      expect(await status(url, path, 'bearer right')).toBe(200);
    }
    for (const path of ['/livez', '/readyz', '/runbooks']) expect(await status(url, path)).toBe(200);
    expect(traffic.rejections.get('unauthorized')).toBe(32);
    expect((await fetch(`${url}/metrics`)).headers.get('www-authenticate')).toBe('Bearer');
  });

  test('is reloaded on change, even behind symlinks as in mounted Secrets', async () => {
    for (const [version, token] of [
      ['v1', 'first'],
      ['v2', 'second'],
    ] as const)
      writeFileSync(join(directory, version), token);
    symlinkSync('v1', join(directory, 'token'));
    const { url, refresh } = await openTestListener(makeDaemonState(makeHealthyView()), { tokenFile: file() });
    expect(await status(url, '/health', 'Bearer first')).toBe(200);
    symlinkSync('v2', join(directory, 'next'));
    renameSync(join(directory, 'next'), file());
    await refresh();
    expect(await status(url, '/health', 'Bearer first')).toBe(401);
    expect(await status(url, '/health', 'Bearer second')).toBe(200);
  });

  test('stays valid while its file is missing or empty, and the problem is reported', async () => {
    writeFileSync(file(), 'right');
    const { url, refresh, problems } = await openTestListener(makeDaemonState(makeHealthyView()), {
      tokenFile: file(),
    });
    for (const spoil of [() => writeFileSync(file(), '\n'), () => rmSync(file())]) {
      spoil();
      await refresh();
      expect(problems()).toEqual([expect.stringMatching(/token.*; the previous one stays in use$/)]);
      expect(await status(url, '/health')).toBe(401);
      expect(await status(url, '/health', 'Bearer right')).toBe(200);
    }
    writeFileSync(file(), 'right');
    await refresh();
    expect(problems()).toEqual([]);
  });

  test.each([
    ['is missing', undefined, /^cannot read .*token: no such file$/],
    ['is empty', ' \n', /token contains no token: it is empty/],
    ['holds two lines', 'a\nb\n', /token contains no token: it has 2 lines/],
  ])('fails startup if its file %s', async (_, content, message) => {
    if (content !== undefined) writeFileSync(file(), content);
    expect(await captureFailure({ tokenFile: file() })).toMatch(message);
  });
});

describe('TLS', () => {
  const write = (pem: Pem, name = 'tls') => {
    const files = { cert: join(directory, `${name}.crt`), key: join(directory, `${name}.key`) };
    writeFileSync(files.cert, pem.cert);
    writeFileSync(files.key, pem.key);
    return files;
  };
  const ask = (url: string, { pem }: Authority) =>
    new Promise<number | undefined>((resolve, reject) => {
      httpsGet(url, { ca: pem, agent: false }, (response) => {
        response.resume();
        resolve(response.statusCode);
      }).on('error', reject);
    });

  test('is served and reloads its files on change', async () => {
    const [one, other] = [await createAuthority('one'), await createAuthority('other')];
    const tls = write(await issueServerCert(one));
    const { url, port, traffic, refresh, problems } = await openTestListener(makeDaemonState(makeHealthyView()), {
      tls,
    });
    expect(await ask(`${url}/health`, one)).toBe(200);
    expect(await sendRaw(port, 'GET /health HTTP/1.1\r\nHost: x\r\n\r\n')).not.toContain('200');
    expect(traffic.rejections.get('tls')).toBe(1);

    const next = await issueServerCert(other);
    writeFileSync(tls.cert, next.cert);
    await refresh();
    expect(problems()).toEqual([
      expect.stringMatching(/tls\.key is not the key of .*; the previous one stays in use$/),
    ]);
    expect(await ask(`${url}/health`, one)).toBe(200);
    writeFileSync(tls.key, next.key);
    await refresh();
    expect(problems()).toEqual([]);
    expect(await ask(`${url}/health`, other)).toBe(200);
    await expect(ask(`${url}/health`, one)).rejects.toThrow();
  });

  test('rejects insecure versions', async () => {
    const tls = write(await issueServerCert(await createAuthority()));
    const { port } = await openTestListener(makeDaemonState(makeHealthyView()), { tls });
    // The TLS 1.1 ClientHello is built by hand, because current libraries do not send one.
    // The expected response is a protocol_version alert.
    const ciphers = '0004c00ac014';
    const hello = `0302${'5a'.repeat(32)}00${ciphers}0100`;
    const length = (bytes: string, digits: number) => (bytes.length / 2).toString(16).padStart(digits, '0');
    const handshake = `01${length(hello, 6)}${hello}`;
    const answer = await sendRaw(port, Buffer.from(`160301${length(handshake, 4)}${handshake}`, 'hex'));
    expect(Buffer.from(answer, 'latin1').toString('hex')).toMatch(/^1503..00020246$/);
  });

  test('survives an aborted CONNECT request', async () => {
    const authority = await createAuthority();
    const tls = write(await issueServerCert(authority));
    const { url, port, traffic } = await openTestListener(makeDaemonState(makeHealthyView()), { tls });
    const sockets = await Promise.all(
      Array.from({ length: 10 }, async () => {
        const raw = await holdConnection(port);
        const socket = tlsConnect({ socket: raw, rejectUnauthorized: false });
        socket.on('error', () => {});
        socket.write('CONNECT a:1 HTTP/1.1\r\nHost: a\r\n\r\n', () => raw.resetAndDestroy());
        return socket;
      }),
    );
    await eventually(() => traffic.openConnections === 0, { label: 'all are gone' });
    for (const socket of sockets) socket.destroy();
    expect(await ask(`${url}/livez`, authority)).toBe(200);
  });

  test('closes a connection whose handshake stalls', async () => {
    const tls = write(await issueServerCert(await createAuthority()));
    const { port, traffic } = await openTestListener(makeDaemonState(makeHealthyView()), {
      tls,
      limits: { headersMs: 200 },
    });
    const sockets = await Promise.all(Array.from({ length: 5 }, () => holdConnection(port, '\x16\x03\x01')));
    await eventually(() => sockets.every(({ closed }) => closed), { label: 'stalled handshakes end' });
    expect(traffic.rejections.get('tls')).toBe(5);
  });

  test('reports a mismatched certificate and key by name', async () => {
    const authority = await createAuthority();
    const [one, two] = [write(await issueServerCert(authority), 'one'), write(await issueServerCert(authority), 'two')];
    expect(await captureFailure({ tls: { cert: one.cert, key: two.key } })).toMatch(
      /two\.key is not the key of .*one\.crt: /,
    );
    expect(await captureFailure({ tls: { cert: one.cert, key: join(directory, 'none') } })).toMatch(
      /none: no such file$/,
    );
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    writeFileSync(two.key, privateKey.export({ type: 'pkcs8', format: 'pem' }));
    expect(await captureFailure({ tls: { cert: one.cert, key: two.key } })).toMatch(
      /two\.key is not the key of .*one\.crt: /,
    );
    expect(await captureFailure({ tls: { cert: one.key, key: one.key } })).toMatch(
      /one\.key contains no PEM certificate: it has a PRIVATE KEY block/,
    );
  });
});
