import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { createLinearizableReads, createLockReader } from '../../../src/collector/poll/key-reads.ts';
import { EtcdError } from '../../../src/collector/transport/etcd-error.ts';
import type { EtcdClient } from '../../../src/collector/transport/grpc/etcd-client.ts';
import type { ErrorCode } from '../../../src/model/sample/sample.ts';
import { sampleCluster, toMemberId } from '../../model/samples.ts';

beforeEach(() => vi.useFakeTimers({ toFake: ['performance'] }));
afterEach(() => vi.useRealTimers());

/** Sets up linearizable reads of fake members. `reads` has each member's latency in seconds, or its error. */
function setUpReads(reads: Record<string, number | Error>) {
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
  /** Calls `readIfDue` once a second for `seconds`, with these members up. */
  const run = async (seconds: number, up = Object.keys(reads)) => {
    for (let second = 0; second < seconds; second += 1) {
      clock.readIfDue(up.map(reader));
      await new Promise((resolve) => setImmediate(resolve));
      vi.advanceTimersByTime(1_000);
    }
  };
  return { asked, clock, run, reads, reader };
}

test('reads from members round-robin, one every 30 seconds', async () => {
  const { asked, run } = setUpReads({ a: 0.001, b: 0.001 });
  await run(95);
  expect(asked).toEqual(['a', 'b', 'a', 'b']);
});

test.each([
  ['a cordon', { node: { cordoned: true } }, 'ababababab'],
  ['no metrics of the leader', { page: false }, 'bb'],
  ['neither', {}, ''],
] as const)('the reads that prove contact with the leader, in ten seconds with %s', async (_, a, expected) => {
  const { asked, clock, reader } = setUpReads({});
  for (let second = 0; second < 10; second += 2) {
    clock.readAllIfDue(sampleCluster(second, { a }), ['a', 'b'].map(toMemberId).map(reader));
    await new Promise((resolve) => setImmediate(resolve));
  }
  expect(asked).toEqual([...expected].map(toMemberId));
});

test('a read without a response is overdue after a second, and is not repeated meanwhile', () => {
  const { clock } = setUpReads({});
  const getLinearizable = vi.fn(() => new Promise(() => undefined));
  const readers = [{ id: 'a', client: { getLinearizable } as unknown as EtcdClient }];
  clock.readIfDue(readers);
  expect(clock.getResult('a').isReadOverdue).toBeUndefined();
  vi.advanceTimersByTime(1100);
  clock.readIfDue(readers, 2n);
  expect(clock.getResult('a').isReadOverdue).toBe(true);
  expect(getLinearizable).toHaveBeenCalledOnce();
});

test('retries a failed or slow read early until one is fast', async () => {
  const { asked, run, reads, clock } = setUpReads({ a: new EtcdError('reset', 'gone'), b: 0.001 });
  await run(11);
  expect(asked).toEqual(['a', 'a', 'a']);
  expect(clock.getResult('a').linearizable?.error?.text).toBe('gone');
  reads.a = 0.7;
  await run(5);
  reads.a = 0.001;
  await run(5);
  expect(asked).toEqual(['a', 'a', 'a', 'a', 'a']);
  expect(clock.getResult('a').linearizable).toMatchObject({ seconds: 0.001 });
  await run(30);
  expect(asked.slice(5)).toEqual(['b']);
});

test('a permission-denied read counts as successful, since it went through the leader', async () => {
  const refused = (grpcCode: number, text: string, code?: ErrorCode) => new EtcdError('auth', text, { grpcCode, code });
  const { clock, run } = setUpReads({
    a: refused(3, 'etcdserver: user name is empty: no password is sent', 'password-withheld'),
    b: refused(7, 'etcdserver: permission denied'),
    c: refused(3, 'etcdserver: authentication failed, invalid user ID or password', 'wrong-password'),
  });
  await run(95);
  for (const id of ['a', 'b'])
    expect(clock.getResult(id).linearizable).toEqual({ at: expect.any(Number), seconds: expect.any(Number) });
  expect(clock.getResult('c').linearizable?.error?.kind).toBe('auth');
});

test('reads from a member as soon as it recovers', async () => {
  const { asked, run, reads, clock } = setUpReads({ a: new EtcdError('reset', 'gone'), b: 0.001 });
  await run(1);
  await run(40, ['b']);
  reads.a = 0.001;
  await run(2);
  expect(asked).toEqual(['a', 'b', 'a']);
  expect(clock.getResult('a').linearizable?.error).toBeUndefined();
});

test('a member whose reads keep failing does not take the turns of the others', async () => {
  const { asked, run } = setUpReads({ a: new EtcdError('timeout', 'no response'), b: 0.001, c: 0.001 });
  await run(65);
  expect(asked.filter((id) => id !== 'a')).toEqual(['b', 'c']);
});

const readCurrent = async () => ({ kvs: [], revision: 1_000_000n });
const readLagging = async () => ({ kvs: [], revision: 0n });
const readHanging = () => new Promise(() => undefined);
const readFailing = () => Promise.reject(new EtcdError('reset', 'gone'));
const readDenied = () => Promise.reject(new EtcdError('auth', 'permission denied', { code: 'permission-denied' }));

test.each([
  ['one member if it responds', [readCurrent, readCurrent, readCurrent], {}, 1],
  ['the next member if the first hangs', [readHanging, readCurrent, readCurrent], {}, 2],
  ['no member that is lagging', [readFailing, readLagging, readLagging], { lockProblem: 'unreadable' }, 3],
  ['no other member after a denial', [readDenied, readCurrent, readCurrent], { lockProblem: 'denied' }, 1],
])('the lock is read from %s', async (_, responses, state, requests) => {
  let asked = 0;
  const values = () => responses[asked++]?.();
  const readers = ['a', 'b', 'c'].map((name) => ({
    id: toMemberId(name),
    client: { values } as unknown as EtcdClient,
  }));
  expect([await createLockReader()(sampleCluster(0, {}), readers, 10_000), asked]).toEqual([state, requests]);
});
