import { describe, expect, test } from 'vitest';
import { makePage, makeWrites, startTimeMs, toMemberId } from '../../../lab/samples/samples.ts';
import { decodeLock, encodeLock } from '../../../src/etcd/transport/lock-key.ts';
import { formatStep } from '../../../src/model/core/step.ts';
import { assessDrains, summarizeSafeToStop } from '../../../src/model/maintenance/can-drain.ts';
import { describeLock, isLockObsolete, toPreparedLock } from '../../../src/model/maintenance/lock.ts';
import type { MaintenanceLock } from '../../../src/model/sample/lock-sample.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { type MemberPlans, makeView, simulateSamples, simulateView } from '../causes/views.ts';

const since = startTimeMs + 5000;
const defrag: MaintenanceLock = { action: 'defrag', by: 'cp-2', since };
/** The lock format of releases up to 0.8. */
const legacy: MaintenanceLock = { action: 'drain-ready', by: 'cp-2', since, memberId: toMemberId('b') };

/** b started at this second of our clock, while its own clock is ahead by `offsetSeconds`. */
const makeStartedMember = (second: number, at: number, offsetSeconds = 0) => ({
  page: makePage(at, { process_start_time_seconds: startTimeMs / 1000 + second + offsetSeconds }),
  clock: { offsetSeconds, errorSeconds: 0.5 },
});
const view = simulateView(4, (at) => ({ b: makeStartedMember(-3600, at) }));
const prepare = (from = view, now = since) =>
  toPreparedLock(legacy, from, from.members.find(({ label }) => label === 'b')?.sample ?? expect.fail(), now);

/** The view of a process that has seen the lock from second `from` to second `to`. */
const simulateLock = (
  lock: MaintenanceLock,
  plans: MemberPlans,
  {
    from = 20,
    to = from,
    edit = (sample: ClusterSample) => sample,
  }: { from?: number; to?: number; edit?: (sample: ClusterSample) => ClusterSample } = {},
) =>
  makeView(
    simulateSamples(to, plans)
      .slice(from / 2)
      .map((sample) => edit({ ...sample, reservation: lock })),
  );
const isObsolete = (...args: Parameters<typeof simulateLock>) => isLockObsolete(args[0], simulateLock(...args));

test.each([
  [
    defrag,
    /^etcdoc defrag is running on host cp-2 \(since \d\d:\d\d\), and holds the lock until it finishes$/,
    'stop that run on cp-2',
  ],
  [
    prepare(),
    /^b is prepared .* on host cp-2 since .*restarted \(\d\d:\d\d at the latest\)$/,
    'etcdoc drain-ready b --release',
  ],
  [legacy, /restarted \(for 20m00s at most\)$/, 'etcdoc drain-ready b --release'],
  [{ ...defrag, isPermanent: true }, /etcdoc\/reservation never expires/, 'etcdctl del etcdoc/reservation'],
])("describes a lock's holder, expiry and how to release it: %#", (lock, reason, release) => {
  const described = describeLock(lock, view);
  expect(described.reason).toMatch(reason);
  expect(formatStep(described.release)).toContain(release);
});

test('a running action is named once, below the headline', () => {
  const locked = simulateLock(defrag, () => ({}), { from: 0, to: 20 });
  expect(getDiagnosis(locked).headline).toBe('3/3 members up. Tolerates 1 failure.');
  expect(summarizeSafeToStop(locked).text).toBe(
    'Not safe to take a member down: etcdoc defrag is running on host cp-2.',
  );
});

test.each<[string, MemberPlans, string, boolean]>([
  ['is down', () => ({ b: 'down' }), 'until it is back', false],
  [
    'lags after its restart',
    (at) => ({ b: { ...makeStartedMember(10, at), status: { appliedIndex: 1n } } }),
    'has restarted',
    false,
  ],
  ['has no metrics', () => ({ b: { page: false } }), 'its restart cannot be seen from here', true],
])('describes the lock of a member that %s', (_, plans, reason, advisesRelease) => {
  const described = describeLock(prepare(), simulateLock(prepare(), plans));
  expect(described.reason).toContain(reason);
  expect(formatStep(described.release).includes('--release')).toBe(advisesRelease);
});

test('a lock blocks every member except the one that it is for', () => {
  const listAnswers = (lock: MaintenanceLock) => assessDrains({ ...view, lock }).map(({ answer }) => answer);
  expect(listAnswers(defrag)).toEqual(['no', 'no', 'no']);
  expect(listAnswers(prepare())).toEqual(['no', 'yes', 'no']);
});

test.each([
  ['denied', false],
  ['unreadable', true],
] as const)('does not approve a drain while the lock is %s', (lockProblem, isTransient) => {
  expect(assessDrains({ ...view, lockProblem })).toMatchObject(
    view.members.map(() => ({ answer: 'unknown', isTransient })),
  );
});

describe('a lock becomes obsolete', () => {
  test.each([0, 600, -600])('only through a restart after the approval, with a clock offset of %i s', (offset) => {
    const plans =
      (start: number): MemberPlans =>
      (at) => ({ b: makeStartedMember(start, at, offset) });
    for (const lock of [legacy, prepare(simulateView(4, plans(4)))]) {
      expect(isObsolete(lock, plans(4))).toBe(false);
      expect(isObsolete(lock, plans(10))).toBe(true);
    }
  });

  test('not because the clock of its holder was behind', () => {
    const plans: MemberPlans = (at) => ({ b: makeStartedMember(-60, at) });
    expect(isObsolete(prepare(simulateView(4, plans), since - 600_000), plans)).toBe(false);
  });

  test('never while its run is in progress', () => {
    for (const lock of [{ ...legacy, phase: 'running' } as const, defrag])
      expect(isObsolete(lock, (at) => ({ b: makeStartedMember(10, at) }))).toBe(false);
  });

  test.each([
    [1003, false],
    [1010, true],
  ])('without metrics, only if the announcement at index %i is newer', (announcedIndex, expected) => {
    const edit = (sample: ClusterSample) => ({
      ...sample,
      writes: makeWrites([]),
      members: sample.members.map((member) => ({ ...member, announcedIndex })),
    });
    expect(isObsolete(prepare(), () => ({ b: { page: false } }), { edit })).toBe(expected);
  });

  test('only once the member has caught up, or has run for a minute', () => {
    const plans: MemberPlans = (at) => ({ b: { ...makeStartedMember(10, at), status: { appliedIndex: 1n } } });
    expect([20, 80].map((from) => isObsolete(prepare(), plans, { from }))).toEqual([false, true]);
  });

  test('for good, even if the member fails later', () => {
    expect(isObsolete(prepare(), (at) => ({ b: at > 22 ? 'hung' : makeStartedMember(10, at) }), { to: 30 })).toBe(true);
  });

  test('at its stated time after a leader change, which renews the lease', () => {
    const inTerm =
      (term: bigint): MemberPlans =>
      () => ({ a: { status: { term } } });
    const expiring = { ...prepare(), expiresAt: startTimeMs + 15_000 };
    expect(isObsolete(prepare(), inTerm(3n))).toBe(false);
    expect(isObsolete(expiring, inTerm(3n))).toBe(true);
    // In the same term the lease would have expired, so our clock must be ahead. etcdoc then times the lock itself.
    expect(isObsolete(expiring, inTerm(2n))).toBe(false);
    expect(isObsolete(expiring, inTerm(2n), { to: 32 })).toBe(true);
  });

  test('when its member was removed, but not when it was only left out by --no-expand', () => {
    const lock = { ...legacy, memberId: toMemberId('d') };
    expect(isLockObsolete(lock, view)).toBe(true);
    expect(isLockObsolete(lock, { ...view, unpolled: [{ id: toMemberId('d'), name: 'd', learner: false }] })).toBe(
      false,
    );
  });
});

test('the key round-trips, and a value from another program still locks the cluster', () => {
  for (const lock of [defrag, prepare()])
    expect(decodeLock({ value: encodeLock(lock), lease: 7n })).toMatchObject(lock);
  for (const text of ['', 'x', 'null', '7', '[]', '{"by":7,"since":"now","memberId":[]}', '{"since":1e300}'])
    expect(decodeLock({ value: Buffer.from(text), lease: 0n })).toEqual({
      action: 'maintenance',
      by: 'an unknown host',
      since: 0,
      isPermanent: true,
    });
});
