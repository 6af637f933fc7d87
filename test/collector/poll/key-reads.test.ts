import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { createLinearizableReads } from '../../../src/collector/poll/key-reads.ts';
import { EtcdError } from '../../../src/collector/transport/etcd-error.ts';
import type { EtcdClient } from '../../../src/collector/transport/grpc/etcd-client.ts';
import type { ErrorCode } from '../../../src/model/sample/sample.ts';

beforeEach(() => vi.useFakeTimers({ toFake: ['performance'] }));
afterEach(() => vi.useRealTimers());

/** A clock over members whose next read takes so many seconds, or fails. */
function over(reads: Record<string, number | Error>) {
  const asked: string[] = [];
  const clock = createLinearizableReads(30, 5_000, new AbortController().signal);
  const reader = (id: string) => {
    const getLinearizable = async () => {
      asked.push(id);
      const seconds = reads[id] ?? 0;
      if (seconds instanceof Error) throw seconds;
      return { seconds, revision: 1n };
    };
    return { id, client: { getLinearizable } as unknown as EtcdClient };
  };
  /** Calls `readIfDue` each second for so long, with these members up. */
  const run = async (seconds: number, up = Object.keys(reads)) => {
    for (let second = 0; second < seconds; second += 1) {
      clock.readIfDue(up.map(reader));
      await new Promise((resolve) => setImmediate(resolve));
      vi.advanceTimersByTime(1_000);
    }
  };
  return { asked, clock, run, reads };
}

test('reads from members round-robin, one every 30 seconds', async () => {
  const { asked, run } = over({ a: 0.001, b: 0.001 });
  await run(95);
  expect(asked).toEqual(['a', 'b', 'a', 'b']);
});

test('retries a failed or slow read early until one is fast', async () => {
  const { asked, run, reads, clock } = over({ a: new EtcdError('reset', 'gone'), b: 0.001 });
  await run(11);
  expect(asked).toEqual(['a', 'a', 'a']);
  expect(clock.getLast('a')?.error?.text).toBe('gone');
  reads.a = 0.7;
  await run(5);
  reads.a = 0.001;
  await run(5);
  expect(asked).toEqual(['a', 'a', 'a', 'a', 'a']);
  expect(clock.getLast('a')).toMatchObject({ seconds: 0.001 });
  await run(30);
  expect(asked.slice(5)).toEqual(['b']);
});

test('a permission-denied read counts as successful, since it went through the leader', async () => {
  const refused = (grpcCode: number, text: string, code?: ErrorCode) => new EtcdError('auth', text, { grpcCode, code });
  const { clock, run } = over({
    a: refused(3, 'etcdserver: user name is empty: no password is sent', 'password-withheld'),
    b: refused(7, 'etcdserver: permission denied'),
    c: refused(3, 'etcdserver: authentication failed, invalid user ID or password', 'wrong-password'),
  });
  await run(95);
  for (const id of ['a', 'b'])
    expect(clock.getLast(id)).toEqual({ at: expect.any(Number), seconds: expect.any(Number) });
  expect(clock.getLast('c')?.error?.kind).toBe('auth');
});

test('reads from a member as soon as it recovers', async () => {
  const { asked, run, reads, clock } = over({ a: new EtcdError('reset', 'gone'), b: 0.001 });
  await run(1);
  await run(40, ['b']);
  reads.a = 0.001;
  await run(2);
  expect(asked).toEqual(['a', 'b', 'a']);
  expect(clock.getLast('a')?.error).toBeUndefined();
});
