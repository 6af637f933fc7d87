// @module-tag safety

import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { type AddressInfo, connect, createServer as createTcpServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer } from 'node:tls';
import { describe, expect, onTestFinished, test } from 'vitest';
import { encodeMessage } from '../../../../lab/clients/protobuf.ts';
import { createAuthority, issueServerCert, writeAuthority } from '../../../../lab/cluster/certificates.ts';
import { type FakeGrpc, type FakeGrpcResponses, startFakeGrpc } from '../../../../lab/fakes/hostile-grpc.ts';
import { listen } from '../../../../lab/fakes/listen.ts';
import { onBun } from '../../../../lab/runtime.ts';
import { createPoller } from '../../../../src/collector/poll/poller.ts';
import type { Connection } from '../../../../src/etcd/transport/connection.ts';
import { createPasswordRule } from '../../../../src/etcd/transport/grpc/credentials.ts';
import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { needsRoot, skipUnless } from '../../../skips.ts';

const [password, token] = ['the-password', 'the-token'];
const refusal = { status: 3, text: 'etcdserver: user name is empty' } as const;

/** Starts a fake member with authentication enabled. `seen` collects every token that it receives. */
async function startMember(id: number, list: () => Uint8Array) {
  const seen: string[] = [];
  const header = encodeMessage([
    [1, 9],
    [2, id],
  ]);
  const status = encodeMessage([
    [1, header],
    [2, '3.5.30'],
    [4, 1],
  ]);
  const asUser = (message: () => Uint8Array): FakeGrpcResponses[string] => {
    return (headers) => {
      if (headers.token === undefined) return refusal;
      seen.push(String(headers.token));
      return { message: message() };
    };
  };
  const server: FakeGrpc = await startFakeGrpc({
    'Auth/Authenticate': { message: encodeMessage([[2, token]]) },
    'Maintenance/Status': asUser(() => status),
    'Cluster/MemberList': asUser(() => Buffer.concat([encodeMessage([[1, header]]), list()])),
    'KV/Range': asUser(() => encodeMessage([[1, header]])),
  });
  onTestFinished(() => server.close());
  return { server, seen };
}

/** Puts a TLS proxy in front of a server, and returns its URL and the CA file. */
async function startTlsProxy(plainUrl: string) {
  const authority = await createAuthority();
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-password-rule-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const ca = writeAuthority(directory, authority);
  const front = createServer({ ...(await issueServerCert(authority)), ALPNProtocols: ['h2'] }, (socket) => {
    const behind = connect(Number(new URL(plainUrl).port), '127.0.0.1');
    socket.pipe(behind).pipe(socket);
    for (const one of [socket, behind]) one.on('error', () => [socket, behind].map((end) => end.destroy()));
  });
  const { port, close } = await listen(front);
  onTestFinished(() => close());
  return { url: `https://127.0.0.1:${port}`, ca };
}

async function takeSample(connection: Partial<Connection>): Promise<ClusterSample> {
  const poller = createPoller(
    {
      endpoints: [],
      tls: { insecureSkipVerify: false },
      user: { name: 'root', password },
      dialTimeoutMs: 10_000,
      commandTimeoutMs: 20_000,
      metricsUrls: [],
      expand: true,
      ...connection,
    },
    { intervalSeconds: 20 },
  );
  onTestFinished(() => poller.close());
  for await (const sample of poller) return sample;
  throw new Error('no sample');
}

const encodeListedMember = (id: number, name: string, clientUrl: string) =>
  encodeMessage([
    [
      2,
      encodeMessage([
        [1, id],
        [2, name],
        [3, 'https://127.0.0.1:1'],
        [4, clientUrl],
      ]),
    ],
  ]);

/** Starts two members. The first is a configured endpoint, and the second is known only by its advertised URL. */
async function startTwo() {
  let urls: readonly string[] = [];
  const list = () => Buffer.concat(urls.map((url, index) => encodeListedMember(index + 1, `m${index + 1}`, url)));
  const [first, second] = [await startMember(1, list), await startMember(2, list)];
  const advertise = (...all: readonly string[]) => {
    urls = all;
  };
  return { first, second, advertise };
}

test('sends no password or token to a member advertising http if https was configured', async () => {
  const { first, second, advertise } = await startTwo();
  const { url, ca } = await startTlsProxy(first.server.url);
  advertise(url, second.server.url);
  const { members } = await takeSample({ endpoints: [url], tls: { ca, insecureSkipVerify: false } });
  expect(first.seen).toContain(token);
  expect(second.server.calls).toContain('Maintenance/Status');
  expect(second.server.calls).not.toContain('Auth/Authenticate');
  expect(second.seen).toEqual([]);
  expect(members.map(({ status }) => status?.version)).toEqual(['3.5.30', undefined]);
  const why = `the password is not sent to ${second.server.url} without TLS: make the member advertise https, or pass that URL with --endpoints`;
  expect(members[1]?.statusError).toEqual({ kind: 'auth', code: 'password-withheld', text: `${refusal.text}: ${why}` });
});

test('sends the password to other members if no configured endpoint uses TLS', async () => {
  const { first, second, advertise } = await startTwo();
  advertise(first.server.url, second.server.url);
  const { members } = await takeSample({ endpoints: [first.server.url] });
  expect(members.map(({ status }) => status?.version)).toEqual(['3.5.30', '3.5.30']);
  expect(second.seen).toContain(token);
});

test("sends no credentials to an endpoint from an untrusted user's process", async () => {
  const { first, advertise } = await startTwo();
  advertise(first.server.url);
  const { endpoints } = await takeSample({ endpoints: [first.server.url], untrustedUser: 'mallory (uid 1000)' });
  expect(first.server.calls).not.toContain('Auth/Authenticate');
  expect(first.seen).toEqual([]);
  expect(endpoints[0]?.error.text).toContain(
    'the password is not sent to an address taken from a process of mallory (uid 1000)',
  );
});

test.each([
  [['https://a:2379'], 'https://b:2379', true],
  [['https://a:2379'], 'http://b:2379', false],
  [['https://a:2379'], 'http://a:2379', false],
  [['https://127.0.0.1:2379'], 'http://127.0.0.1:2379', false],
  [['https://a:2379', 'http://b:2379'], 'http://b:2379', true],
  [['https://a:2379', 'http://b:2379'], 'http://c:2379', false],
  [['http://a:2379'], 'http://b:2379', true],
  [['http://127.0.0.1:2379'], 'http://127.0.0.1:22379', true],
  [['http://127.0.0.1:2379'], 'http://b:2379', false],
  [['http://localhost:2379'], 'https://b:2379', true],
  [['http://[::1]:2379', 'http://b:2379'], 'http://c:2379', true],
])('with %j configured, sends the password to %s: %s', (endpoints, url, sent) => {
  expect(createPasswordRule({ endpoints })(new URL(url)) === undefined).toBe(sent);
});

describe(
  'an endpoint that discovery found',
  skipUnless(!onBun, 'Bun runs tests in threads, which cannot switch users'),
  () => {
    const found = { origin: 'the default' };
    const self = process.geteuid?.() ?? 0;
    const openPort = async (uid: number) => {
      const server = createTcpServer();
      // The kernel records which user opened a socket.
      process.seteuid?.(uid);
      server.listen(0);
      process.seteuid?.(self);
      onTestFinished(() => void server.close());
      await once(server, 'listening');
      return (server.address() as AddressInfo).port;
    };

    test('no password is sent where a process of another user listens', needsRoot, async () => {
      const port = await openPort(54_321);
      const url = `http://localhost:${port}`;
      for (const address of ['127.0.0.1', '::1']) {
        expect(await createPasswordRule({ endpoints: [url], ...found })(new URL(url), { address, port })).toBe(
          `the password is not sent to ${url}, where a process of uid 54321 is listening: if you trust it, pass it with --endpoints`,
        );
        expect(createPasswordRule({ endpoints: [url] })(new URL(url), { address, port })).toBeUndefined();
      }
      expect(createPasswordRule({ endpoints: [url], ...found })(new URL(url))).toBeUndefined();
      const secure = `https://127.0.0.1:${port}`;
      const evaluate = (insecureSkipVerify: boolean) =>
        createPasswordRule({ endpoints: [secure], ...found, tls: { insecureSkipVerify } })(new URL(secure), {
          address: '127.0.0.1',
          port,
        });
      expect([await evaluate(false), await evaluate(true)]).toEqual([undefined, expect.stringContaining('uid 54321')]);
    });

    test('it is sent where a process of our own user listens', async () => {
      const port = await openPort(self);
      const url = `http://127.0.0.1:${port}`;
      const end = { address: '127.0.0.1', port };
      expect(await createPasswordRule({ endpoints: [url], ...found })(new URL(url), end)).toBeUndefined();
    });
  },
);
