import { expect, test } from 'vitest';
import { EtcdError } from '../../../../src/etcd/transport/etcd-error.ts';
import { type Authenticate, createTokenCache } from '../../../../src/etcd/transport/grpc/credentials.ts';

const user = { name: 'root', password: 'x' };
const [a, b, c] = [{}, {}, {}];

const hang: Authenticate = (_, superseded) =>
  new Promise((_resolve, reject) => superseded.addEventListener('abort', () => reject(new Error('cancelled'))));
const refuse: Authenticate = () => Promise.reject(new EtcdError('rpc', 'refused'));

test('requests no token without a user', async () => {
  expect(await createTokenCache(undefined).get(a, refuse)).toBeUndefined();
});

test('many calls share one token from one request', async () => {
  let times = 0;
  const tokens = createTokenCache(user);
  const ask = async () => `token-${++times}`;
  const getAll = (rejected?: { token: string }) => Promise.all([a, a, b].map((via) => tokens.get(via, ask, rejected)));
  expect(await getAll()).toEqual(['token-1', 'token-1', 'token-1']);
  expect(await getAll({ token: 'token-0' })).toEqual(['token-1', 'token-1', 'token-1']);
  expect(await getAll({ token: 'token-1' })).toEqual(['token-2', 'token-2', 'token-2']);
  expect(times).toBe(2);
});

test.each([
  ['hangs', hang],
  ['fails', refuse],
])('logs in through the next member if the first login %s', async (_, first) => {
  const tokens = createTokenCache(user);
  const calls = [tokens.get(a, first), tokens.get(b, async () => 'b'), tokens.get(c, async () => 'c')];
  expect(await Promise.all(calls)).toEqual(['b', 'b', 'b']);
});

test('each member reports its own failed login', async () => {
  const tokens = createTokenCache(user);
  const calls = ['a', 'b'].map((name) => tokens.get({}, () => Promise.reject(new Error(name))).catch(String));
  expect(await Promise.all(calls)).toEqual(['Error: a', 'Error: b']);
});

test('a token that one member rejects stays in use for the others until a login succeeds', async () => {
  const tokens = createTokenCache(user);
  await tokens.get(a, async () => 'old');
  await expect(tokens.get(a, refuse, { token: 'old' })).rejects.toThrow('refused');
  expect(await tokens.get(b, hang)).toBe('old');
  expect(await tokens.get(c, async () => 'new')).toBe('old');
  expect(await tokens.get(a, refuse, { token: 'old' })).toBe('new');
});

test('retries on the next call after a failure, but waits 30 seconds after a wrong password', async () => {
  let now = 0;
  let times = 0;
  const tokens = createTokenCache(user, undefined, () => now);
  const fail = (kind: 'auth' | 'refused') => async () => {
    times += 1;
    throw new EtcdError(kind, kind);
  };
  await expect(tokens.get(a, fail('refused'))).rejects.toThrow('refused');
  await expect(tokens.get(a, fail('auth'))).rejects.toThrow('auth');
  await expect(tokens.get(a, fail('auth'))).rejects.toThrow('auth');
  expect(times).toBe(2);
  now = 30_000;
  expect(await tokens.get(a, async () => 'good')).toBe('good');
});
