import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { type MemberPlan, makeSample, toMemberId } from '../../../lab/samples/samples.ts';
import { createMemberReads } from '../../../src/collector/poll/member-reads.ts';
import { EtcdError } from '../../../src/etcd/transport/etcd-error.ts';
import type { EtcdClient } from '../../../src/etcd/transport/grpc/etcd-client.ts';
import { encodeLock } from '../../../src/etcd/transport/lock-key.ts';
import type { ErrorCode } from '../../../src/model/sample/sample.ts';

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

const heldLock = { value: encodeLock({ action: 'defrag', by: 'host', since: 1 }), lease: 1n };
const deny = (grpcCode: number, code?: ErrorCode) => new EtcdError('auth', 'denied', { grpcCode, code });

/** Polls the fake members a, b and c. `responses` has the seconds that a read takes, or its error. */
function setUpReads(responses: Record<string, number | Error> = {}, waitsForResult = false) {
  const asked: string[] = [];
  const stored = { lock: undefined as typeof heldLock | undefined, revision: 900n };
  const reads = createMemberReads({ deadlineMs: 5000, waitsForResult, signal: new AbortController().signal });
  const createClient = (name: string) =>
    ({
      getLinearizable: async () => {
        asked.push(name);
        const seconds = responses[name] ?? 0.002;
        if (seconds instanceof Error) throw seconds;
        await new Promise((resolve) => setTimeout(resolve, Math.min(seconds, 5) * 1000));
        if (seconds > 5) throw new EtcdError('timeout', 'no response');
        return { seconds, found: stored.lock, revision: stored.revision };
      },
      values: async () => {
        asked.push(`local ${name}`);
        return { kvs: stored.lock ? [stored.lock] : [], revision: stored.revision };
      },
      countReads: () => asked.filter((other) => other === name).length,
    }) as unknown as EtcdClient;

  /** Takes one sample, and lets the rest of a two-second interval pass. */
  async function poll(plans: Record<string, MemberPlan> = {}) {
    const mono = performance.now();
    const sample = { ...makeSample({ seconds: 0, members: { a: {}, b: {}, c: {}, ...plans } }), mono };
    const voters = sample.members.flatMap(({ id, name, status }) => (status ? { id, client: createClient(name) } : []));
    for (const member of sample.members) reads.start(member, voters.find(({ id }) => id === member.id)?.client);
    const pending = reads.addResults(sample, voters).then(async (members) => {
      const waitedMs = performance.now() - mono;
      return { members, waitedMs, lock: await reads.readLock(sample, voters) };
    });
    await vi.advanceTimersByTimeAsync(waitsForResult ? 6000 : 2000);
    return pending;
  }
  return { asked, stored, responses, poll };
}

const leaderless: MemberPlan = { status: { leaderId: undefined } };

test('every poll reads through every voter that has a leader, and has the results', async () => {
  const { asked, poll } = setUpReads();
  await poll();
  const { members } = await poll({ c: leaderless, d: { learner: true }, e: { status: false } });
  expect(asked.join('')).toBe('abcab');
  expect(members.map(({ linearizable }) => linearizable?.seconds)).toEqual([
    0.002,
    0.002,
    undefined,
    undefined,
    undefined,
  ]);
  expect(members.map(({ ownReads }) => ownReads?.total)).toEqual([2, 2, 1, 0, 0]);
});

test('a read that hangs delays one sample by a second, and is not repeated until it times out', async () => {
  const { asked, responses, poll } = setUpReads({ c: 60 });
  const polls = [await poll(), await poll(), await poll()];
  expect(polls.map(({ waitedMs }) => Math.round(waitedMs / 100) * 100)).toEqual([1000, 0, 0]);
  expect(polls.map(({ members }) => members[2]?.isReadOverdue)).toEqual([true, true, true]);
  expect(asked.filter((name) => name === 'c')).toHaveLength(1);
  expect((await poll()).members[2]).toMatchObject({
    linearizable: { error: { kind: 'timeout' } },
    isReadOverdue: true,
  });
  responses.c = 0.002;
  await poll();
  await poll();
  expect((await poll()).members[2]?.linearizable?.seconds).toBe(0.002);
});

test('a single sample waits for the result', async () => {
  const { members } = await setUpReads({ c: 60 }, true).poll();
  expect(members[2]?.linearizable?.error?.kind).toBe('timeout');
});

test('the sample that shows a failed leader does not wait for reads, and the next term has its own', async () => {
  const { responses, poll } = setUpReads({ b: 60, c: 60 });
  expect((await poll({ a: { status: false } })).waitedMs).toBeLessThan(300);
  Object.assign(responses, { b: 0.002, c: 0.002 });
  const elected = { status: { leaderId: toMemberId('b'), term: 3n } };
  for (let count = 0; count < 3; count += 1) {
    const { members } = await poll({ a: { status: false }, b: elected, c: elected });
    expect(members.map(({ linearizable }) => linearizable?.seconds)).toEqual([undefined, 0.002, 0.002]);
  }
});

test('counts the reads that etcd counts as slow, but not those that only the way to etcd delays', async () => {
  const { poll } = setUpReads({ b: 0.24, c: 0.24 });
  const { members } = await poll({ b: { status: { rttSeconds: 0.12 } }, c: { status: { rttSeconds: 0.238 } } });
  expect(members.map(({ ownReads }) => ownReads?.slow)).toEqual([0, 1, 0]);
});

describe('a user who is denied', () => {
  test('has been served, unless the login failed', async () => {
    const { poll } = setUpReads({ a: deny(3, 'password-withheld'), b: deny(7), c: deny(3, 'wrong-password') });
    const { members, lock } = await poll();
    expect(members.map(({ linearizable }) => linearizable?.error?.kind ?? linearizable?.seconds)).toEqual([
      0,
      0,
      'auth',
    ]);
    expect(lock).toEqual({ lockProblem: 'denied' });
  });

  test('reads only every 30 seconds', async () => {
    const { asked, poll } = setUpReads({ a: deny(7), b: deny(7), c: deny(7) });
    for (let count = 0; count < 20; count += 1) expect((await poll()).lock).toEqual({ lockProblem: 'denied' });
    expect(asked.join('')).toBe('abcabc');
  });
});

describe('the lock', () => {
  test('comes from any read of this poll', async () => {
    const { asked, stored, poll } = setUpReads({ a: 60, b: deny(3, 'password-withheld') });
    expect((await poll()).lock).toEqual({});
    stored.lock = heldLock;
    expect((await poll()).lock.reservation?.action).toBe('defrag');
    expect(asked.join()).not.toContain('local');
  });

  test('is read from the most advanced member without a leader, once per revision', async () => {
    const { asked, stored, poll } = setUpReads();
    await poll();
    Object.assign(stored, { lock: heldLock, revision: 901n });
    const plans = { a: leaderless, b: { status: { leaderId: undefined, revision: 901n } }, c: leaderless };
    for (let count = 0; count < 2; count += 1) expect((await poll(plans)).lock.reservation?.action).toBe('defrag');
    expect(asked.slice(3)).toEqual(['local b']);
  });

  test('is unreadable if no member responds', async () => {
    const down: MemberPlan = { status: false };
    expect((await setUpReads().poll({ a: down, b: down, c: down })).lock).toEqual({ lockProblem: 'unreadable' });
  });
});
