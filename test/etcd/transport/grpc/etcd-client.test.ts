import { afterEach, describe, expect, test } from 'vitest';
import { encodeMessage } from '../../../../lab/clients/protobuf.ts';
import { encodeGrpcFrame, type FakeGrpcResponses, startFakeGrpc } from '../../../../lab/fakes/hostile-grpc.ts';
import { pickRefusedUrl, startSilentTcp } from '../../../../lab/fakes/hostile-tcp.ts';
import { eventually } from '../../../../lab/wait.ts';
import { createTokenCache } from '../../../../src/etcd/transport/grpc/credentials.ts';
import { createEtcdClient, type EtcdClient } from '../../../../src/etcd/transport/grpc/etcd-client.ts';
import { openTlsStore } from '../../../../src/etcd/transport/tls-store.ts';

const closers: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close();
});

function openClient(url: string, user?: { name: string; password: string }, dialTimeoutMs = 10_000): EtcdClient {
  const tls = openTlsStore({ insecureSkipVerify: false });
  const client = createEtcdClient(url, { dialTimeoutMs, tls, tokens: createTokenCache(user) });
  closers.push(() => client.close());
  return client;
}

async function startServer(answers: FakeGrpcResponses) {
  const server = await startFakeGrpc(answers);
  closers.push(() => server.close());
  return server;
}

const captureFailure = (client: EtcdClient, deadlineMs = 10_000) =>
  client.status(deadlineMs).then(
    () => undefined,
    (error: { kind: string; message: string }) => ({ kind: error.kind, text: error.message }),
  );

const huge = 0xffff_ffff_ffff_fff5n;
const header = encodeMessage([
  [1, huge],
  [2, 0x0fn],
  [3, 9_007_199_254_740_993n],
]);

test('decides once per connection whether to send the password', async () => {
  const server = await startServer({
    'Auth/Authenticate': { message: encodeMessage([[2, 'token']]) },
    'Maintenance/Status': { message: encodeMessage([[2, '3.5.30']]) },
  });
  const ends: unknown[] = [];
  const tokens = createTokenCache({ name: 'root', password: 'secret' }, (_, end) => {
    ends.push(end);
    return ends.length === 1 ? 'another user listens there' : undefined;
  });
  const tls = openTlsStore({ insecureSkipVerify: false });
  const client = createEtcdClient(server.url, { dialTimeoutMs: 10_000, tls, tokens });
  closers.push(() => client.close());
  await client.status(3_000);
  await client.status(3_000);
  expect(ends).toEqual([{ address: '127.0.0.1', port: Number(new URL(server.url).port) }]);
  expect(server.calls).not.toContain('Auth/Authenticate');
});

describe('a response', () => {
  test('has 64-bit numbers and hex ids, and undefined for fields that the version does not have', async () => {
    const message = encodeMessage([
      [1, header],
      [2, '3.5.30'],
      [3, 4096],
      [5, huge],
      [6, 2],
      [8, 'etcdserver: no leader'],
    ]);
    const server = await startServer({ 'Maintenance/Status': { message } });
    const { from, status } = await openClient(server.url).status(3_000);
    expect(from).toEqual({ clusterId: 'fffffffffffffff5', memberId: 'f' });
    expect(status).toEqual({
      version: '3.5.30',
      leaderId: undefined,
      term: 2n,
      raftIndex: huge,
      appliedIndex: 0n,
      revision: 9_007_199_254_740_993n,
      dbSizeBytes: 4096,
      dbInUseBytes: undefined,
      quotaBytes: undefined,
      storageVersion: undefined,
      learner: false,
      errors: ['etcdserver: no leader'],
      rttSeconds: expect.any(Number),
      connectedMono: expect.any(Number),
    });
  });

  test('from 3.6 reports a downgrade only when enabled', async () => {
    const buildResponses = (info: Uint8Array) => ({
      'Maintenance/Status': {
        message: encodeMessage([
          [2, '3.6.14'],
          [13, info],
        ]),
      },
    });
    const enabled = await startServer(
      buildResponses(
        encodeMessage([
          [1, true],
          [2, '3.5.0'],
        ]),
      ),
    );
    expect((await openClient(enabled.url).status(3_000)).status.downgradeTo).toBe('3.5.0');
    const not = await startServer(buildResponses(encodeMessage([])));
    expect((await openClient(not.url).status(3_000)).status.downgradeTo).toBeUndefined();
  });

  test('ignores unknown fields from a newer etcd', async () => {
    const message = encodeMessage([
      [1, header],
      [900, 'new'],
      [901, 7],
    ]);
    const server = await startServer({ 'Maintenance/Status': { message } });
    expect((await openClient(server.url).status(3_000)).from.memberId).toBe('f');
  });
});

test('responses carry the same connection start time until the server disconnects', async () => {
  const server = await startServer({ 'Maintenance/Status': { message: encodeMessage([[1, header]]) } });
  const client = openClient(server.url);
  const connected = async () => (await client.status(3_000)).status.connectedMono ?? Number.NaN;
  const first = await connected();
  expect(await connected()).toBe(first);
  server.responses['Maintenance/Status'] = 'close';
  expect(await captureFailure(client)).toMatchObject({ kind: 'reset' });
  server.responses['Maintenance/Status'] = { message: encodeMessage([[1, header]]) };
  expect(await connected()).toBeGreaterThan(first);
});

test('one value can be larger than a page of keys', async () => {
  const stored = encodeMessage([[5, new Uint8Array(5_000_000)]]);
  const client = openClient((await startServer({ 'KV/Range': { message: encodeMessage([[2, stored]]) } })).url);
  const key = Uint8Array.of(1);
  expect((await client.get(key, 15_000))?.value.length).toBe(5_000_000);
  await expect(client.values({ key, limit: 2 }, 15_000)).rejects.toMatchObject({ kind: 'too-large' });
});

describe('each failure yields one typed error', () => {
  const hostAndStep = /^127\.0\.0\.1:\d+ .*: check that this address/;
  test.each<[string, FakeGrpcResponses[string], string, RegExp]>([
    [
      'a status of the server, its text as it is',
      { status: 14, text: 'etcdserver: %1b[2Jrequest timed out' },
      'rpc',
      /^etcdserver: .\[2Jrequest timed out$/,
    ],
    ['a status without a body', { status: 13, text: 'boom', trailersOnly: true }, 'rpc', /^boom$/],
    [
      'permission denied',
      { status: 7, text: 'etcdserver: permission denied' },
      'auth',
      /^etcdserver: permission denied$/,
    ],
    ['no trailers', 'no-trailers', 'reset', /./],
    ['a stream that is reset', 'reset', 'reset', /closed the connection/],
    ['a connection that is closed', 'close', 'reset', /closed the connection/],
    ['no answer', 'never', 'timeout', /did not respond within 400 ms/],
    ['an HTTP error', { http: 404, contentType: 'text/html', body: '<html>' }, 'rpc', /./],
    ['a web page', { http: 200, contentType: 'text/html', body: '<html>' }, 'rpc', /./],
    ['a frame that lies about its length', { raw: encodeGrpcFrame(new Uint8Array(3), 1000) }, 'rpc', hostAndStep],
    ['a frame of four gigabytes', { raw: encodeGrpcFrame(new Uint8Array(3), 0xffff_ffff) }, 'too-large', hostAndStep],
    ['an unexpectedly compressed frame', { raw: encodeGrpcFrame(new Uint8Array(3), 3, true) }, 'rpc', hostAndStep],
    ['bytes that are no protobuf', { message: Buffer.from([0x0a, 0xff, 0xff, 0xff]) }, 'rpc', hostAndStep],
    ['another gRPC service', { status: 12, text: 'unknown service' }, 'rpc', hostAndStep],
  ])('%s', async (_, answer, kind, text) => {
    const server = await startServer({ 'Maintenance/Status': answer });
    // Only the timeout cases should hit the deadline, even on a slow machine.
    const deadlineMs = kind === 'timeout' ? 400 : 15_000;
    expect(await captureFailure(openClient(server.url), deadlineMs)).toEqual({
      kind,
      text: expect.stringMatching(text),
    });
  });

  test('connection refused', async () => {
    expect(await captureFailure(openClient(await pickRefusedUrl()))).toEqual({
      kind: 'refused',
      text: expect.stringContaining('nothing is listening on'),
    });
  });

  test('a port that accepts but never responds, with or without TLS', async () => {
    const silent = await startSilentTcp();
    closers.push(() => silent.close());
    expect(await captureFailure(openClient(silent.url), 200)).toMatchObject({ kind: 'timeout' });
    const tls = await captureFailure(openClient(silent.url.replace('http:', 'https:'), undefined, 200));
    expect(tls).toEqual({
      kind: 'timeout',
      text: expect.stringContaining('did not complete the TLS handshake within 200 ms'),
    });
  });

  test('a timeout drops the connection, and the next call reconnects', async () => {
    const server = await startServer({ 'Maintenance/Status': 'never' });
    const client = openClient(server.url);
    expect(await captureFailure(client, 200)).toMatchObject({ kind: 'timeout' });
    server.responses['Maintenance/Status'] = { message: encodeMessage([[1, header]]) };
    expect(await captureFailure(client)).toBeUndefined();
  });

  test('when a timeout closes the connection, the other calls on it time out too', async () => {
    const server = await startServer({ 'Maintenance/Status': 'never', 'KV/Range': 'never' });
    const client = openClient(server.url);
    const status = captureFailure(client, 20_000);
    await eventually(() => server.calls.includes('Maintenance/Status'), { label: 'the first call' });
    await expect(client.read('linearizable', 200)).rejects.toMatchObject({ kind: 'timeout' });
    expect(await status).toEqual({ kind: 'timeout', text: expect.stringContaining('did not respond within 200 ms') });
  });
});

describe('a token', () => {
  test('is sent, and renewed once if the server rejects it', async () => {
    let issued = 0;
    const ok = { message: encodeMessage([[1, header]]) };
    const server = await startServer({
      'Auth/Authenticate': () => ({ message: encodeMessage([[2, `token-${++issued}`]]) }),
      'Maintenance/Status': ({ token }) =>
        token === 'token-2' ? ok : { status: 16, text: 'etcdserver: invalid auth token' },
    });
    const client = openClient(server.url, { name: 'root', password: 'secret' });
    expect(await captureFailure(client)).toBeUndefined();
    expect(await captureFailure(client)).toBeUndefined();
    expect(server.calls).toEqual([
      'Auth/Authenticate',
      'Maintenance/Status',
      'Auth/Authenticate',
      'Maintenance/Status',
      'Maintenance/Status',
    ]);
  });

  test('does not cause a retry loop if repeatedly rejected', async () => {
    const server = await startServer({
      'Auth/Authenticate': { message: encodeMessage([[2, 'same']]) },
      'Maintenance/Status': { status: 3, text: 'etcdserver: user name is empty' },
    });
    expect(await captureFailure(openClient(server.url, { name: 'root', password: 'secret' }))).toMatchObject({
      kind: 'auth',
    });
    expect(server.calls.length).toBeLessThanOrEqual(4);
  });
});

describe('the member list', () => {
  async function listMembers(id: bigint, ...clientUrls: string[]) {
    const member = encodeMessage([[1, id], ...clientUrls.map((url) => [4, url] as const)]);
    const message = encodeMessage([
      [1, header],
      [2, member],
    ]);
    const server = await startServer({ 'Cluster/MemberList': { message } });
    return (await openClient(server.url).memberList(10_000)).members;
  }

  test('drops a Unix socket, unless the member has no other client URL', async () => {
    const [socket, network] = ['unix:///run/etcd.sock', 'https://a:2379'];
    expect(await listMembers(1n, socket, network)).toMatchObject([{ clientUrls: [network] }]);
    expect(await listMembers(1n, socket)).toMatchObject([{ clientUrls: [socket] }]);
  });

  test('of a gRPC proxy, whose members have no ID, is rejected', async () => {
    await expect(listMembers(0n, 'http://proxy:23790')).rejects.toThrow('gRPC proxy');
  });
});
