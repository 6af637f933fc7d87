import { expect, test } from 'vitest';
import { EtcdError } from '../../../../src/collector/transport/etcd-error.ts';
import { createTokenCache } from '../../../../src/collector/transport/grpc/credentials.ts';

const user = { name: 'root', password: 'x' };

test('requests no token without a user', async () => {
  const asked = () => Promise.reject(new Error('asked'));
  expect(await createTokenCache(undefined).get(asked)).toBeUndefined();
});

test('many calls share one token from one request', async () => {
  let times = 0;
  const tokens = createTokenCache(user);
  const ask = async () => `token-${++times}`;
  expect(await Promise.all([tokens.get(ask), tokens.get(ask), tokens.get(ask)])).toEqual([
    'token-1',
    'token-1',
    'token-1',
  ]);
  tokens.invalidate('token-0');
  expect(await tokens.get(ask)).toBe('token-1');
  tokens.invalidate('token-1');
  tokens.invalidate('token-1');
  expect(await Promise.all([tokens.get(ask), tokens.get(ask)])).toEqual(['token-2', 'token-2']);
});

test('retries on the next call after a failure, but waits 30 seconds after a wrong password', async () => {
  let now = 0;
  let times = 0;
  const tokens = createTokenCache(user, undefined, () => now);
  const fail = (kind: 'auth' | 'refused') => async () => {
    times += 1;
    throw new EtcdError(kind, kind);
  };
  await expect(tokens.get(fail('refused'))).rejects.toThrow('refused');
  await expect(tokens.get(fail('auth'))).rejects.toThrow('auth');
  await expect(tokens.get(fail('auth'))).rejects.toThrow('auth');
  expect(times).toBe(2);
  now = 30_000;
  expect(await tokens.get(async () => 'good')).toBe('good');
});
