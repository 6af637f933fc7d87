import type { IncomingHttpHeaders } from 'node:http2';
import { afterEach, describe, expect, test } from 'vitest';
import { encodeMessage } from '../../../../lab/clients/protobuf.ts';
import {
  type FakeGrpc,
  type FakeGrpcResponse,
  type FakeGrpcResponses,
  startFakeGrpc,
} from '../../../../lab/fakes/hostile-grpc.ts';
import { createTokenCache } from '../../../../src/etcd/transport/grpc/credentials.ts';
import { createEtcdClient } from '../../../../src/etcd/transport/grpc/etcd-client.ts';
import type { TargetMember } from '../../../../src/etcd/transport/grpc/member-caller.ts';
import { LeaderlessError } from '../../../../src/etcd/transport/grpc/rpc-errors.ts';
import { createWritingClient } from '../../../../src/etcd/transport/grpc/writing-client.ts';
import { openTlsStore } from '../../../../src/etcd/transport/tls-store.ts';

const closers: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close();
});

const put = { key: Buffer.from('k'), value: Buffer.from('v'), lease: 1n };
const done: FakeGrpcResponse = { message: encodeMessage([]) };

/**
 * Starts a server that issues a new token on each login. Calls with one of the first `useless` tokens get `refusal`.
 */
async function startAuthServer(
  answers: FakeGrpcResponses,
  refusal: FakeGrpcResponse = done,
  useless = 0,
): Promise<FakeGrpc> {
  let given = 0;
  const guarded = Object.entries(answers).map(([method, answer]) => [
    method,
    ({ token }: { token?: unknown }) => (Number(token) <= useless ? refusal : answer),
  ]);
  const server = await startFakeGrpc({
    'Auth/Authenticate': () => ({ message: encodeMessage([[2, `${++given}`]]) }),
    ...Object.fromEntries(guarded),
  });
  closers.push(() => server.close());
  return server;
}

function openClients({ url }: FakeGrpc, member?: TargetMember) {
  const tls = openTlsStore({ insecureSkipVerify: false });
  const tokens = createTokenCache({ name: 'root', password: 'secret' });
  const context = { dialTimeoutMs: 10_000, tls, tokens, member: member && (() => member) };
  const clients = { reader: createEtcdClient(url, context), writer: createWritingClient(url, context) };
  closers.push(clients.reader.close, clients.writer.close);
  return clients;
}

describe('a call whose token is rejected', () => {
  test.each([
    [3, 'etcdserver: revision of auth store is old'],
    [2, 'auth: revision in header is old'],
    [16, 'etcdserver: invalid auth token'],
  ])('is retried once with a new token: %i %s', async (status, text) => {
    const server = await startAuthServer({ 'KV/Put': done, 'Maintenance/Status': done }, { status, text }, 1);
    const { reader, writer } = openClients(server);
    await reader.status(10_000);
    await writer.put(put, 10_000);
    const renewed = ['Auth/Authenticate', 'Maintenance/Status', 'Auth/Authenticate', 'Maintenance/Status'];
    expect(server.calls).toEqual([...renewed, 'KV/Put']);
  });

  test('does not request a third token, since each costs etcd a password hash', async () => {
    const refusal = { status: 16, text: 'etcdserver: invalid auth token' };
    const server = await startAuthServer({ 'Maintenance/Status': done }, refusal, Number.POSITIVE_INFINITY);
    const { reader } = openClients(server);
    for (let poll = 0; poll < 5; poll += 1) await expect(reader.status(10_000)).rejects.toThrow('invalid auth token');
    expect(server.calls.filter((method) => method === 'Auth/Authenticate')).toHaveLength(2);
  });
});

test.each<[string, FakeGrpcResponse]>([
  ['etcd gave up waiting', { status: 14, text: 'etcdserver: request timed out' }],
  ['the leader changed meanwhile', { status: 14, text: 'etcdserver: leader changed' }],
  ['the connection ended', 'close'],
  ['the user may not', { status: 7, text: 'etcdserver: permission denied' }],
])('a write is not retried when %s', async (_, answer) => {
  const server = await startAuthServer({ 'KV/Put': answer });
  await expect(openClients(server).writer.put(put, 10_000)).rejects.toThrow();
  expect(server.calls).toEqual(['Auth/Authenticate', 'KV/Put']);
});

test('a wrong password is tried once, however many calls there are', async () => {
  const server = await startFakeGrpc({
    'Auth/Authenticate': { status: 3, text: 'etcdserver: authentication failed, invalid user ID or password' },
  });
  closers.push(() => server.close());
  const { reader } = openClients(server);
  const calls = [reader.status(10_000), reader.memberList(10_000), reader.read('linearizable', 10_000)];
  for (const { status } of await Promise.allSettled(calls)) expect(status).toBe('rejected');
  await expect(reader.status(10_000)).rejects.toMatchObject({ kind: 'auth' });
  expect(server.calls).toEqual(['Auth/Authenticate']);
});

describe('a member without a leader', () => {
  const blockOrRefuse = ({ hasleader }: IncomingHttpHeaders): FakeGrpcResponse =>
    hasleader === 'true' ? { status: 14, text: 'etcdserver: no leader' } : 'never';

  test('is queried without a token, and reports the failed login if that is denied', async () => {
    const server = await startAuthServer({
      'Maintenance/Status': done,
      'KV/Range': { status: 3, text: 'etcdserver: user name is empty' },
    });
    server.responses['Auth/Authenticate'] = blockOrRefuse;
    const { reader } = openClients(server);
    await reader.status(10_000);
    await expect(reader.read('serializable', 10_000)).rejects.toBeInstanceOf(LeaderlessError);
  });

  test('does not time out when it cannot verify the token', async () => {
    const server = await startAuthServer({});
    server.responses['Maintenance/Status'] = blockOrRefuse;
    await expect(openClients(server).reader.status(10_000)).rejects.toBeInstanceOf(LeaderlessError);
  });
});

test('identifies a member that denies Status by its member list', async () => {
  const header = encodeMessage([
    [1, 0xc1n],
    [2, 0xa1n],
  ]);
  const server = await startAuthServer({
    'Maintenance/Status': { status: 7, text: 'etcdserver: permission denied' },
    'Cluster/MemberList': { message: encodeMessage([[1, header]]) },
    'KV/Range': done,
  });
  const wanted = { clusterId: 'c1', addresses: [server.url], getLabel: (id: string) => id, timeoutMs: 10_000 };
  await openClients(server, { ...wanted, id: 'a1' }).reader.read('serializable', 10_000);
  expect(server.calls).toContain('KV/Range');
  await expect(openClients(server, { ...wanted, id: 'a2' }).reader.read('serializable', 10_000)).rejects.toThrow(
    'is served by a1',
  );
});

test('a permission error says which user can change the cluster', async () => {
  const server = await startAuthServer({ 'KV/Compact': { status: 7, text: 'etcdserver: permission denied' } });
  const compacted = openClients(server).writer.compact(7n, 10_000, { everyMs: 10_000, timeoutMs: 10_000 });
  await expect(compacted).rejects.toMatchObject({ kind: 'auth', message: expect.stringContaining('--user') });
});
