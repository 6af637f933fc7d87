import { describe, expect, test } from 'vitest';
import { decodeLock, encodeLock } from '../../../src/collector/transport/lock-key.ts';
import { formatStep } from '../../../src/model/core/step.ts';
import { assessDrains } from '../../../src/model/maintenance/can-drain.ts';
import { describeLock, isLockObsolete, toPreparedLock } from '../../../src/model/maintenance/lock.ts';
import type { MaintenanceLock } from '../../../src/model/sample/sample.ts';
import { viewAfter } from '../causes/views.ts';
import { beginning, idOf, pageAfter } from '../samples.ts';

const since = beginning + 5000;
const defrag: MaintenanceLock = { action: 'defrag', by: 'cp-2', since };
/** As releases up to 0.8 write it. */
const legacy: MaintenanceLock = { action: 'drain-ready', by: 'cp-2', since, memberId: idOf('b') };

/** A view in which b started at this second of our clock, while its own clock is ahead by `offsetSeconds`. */
const viewWithStart = (second: number, offsetSeconds = 0) =>
  viewAfter(20, (at) => ({
    b: {
      page: pageAfter(at, { process_start_time_seconds: beginning / 1000 + second + offsetSeconds }),
      clock: { offsetSeconds, errorSeconds: 0.5 },
    },
  }));
const view = viewWithStart(-3600);
const prepare = (from = view, now = since) =>
  toPreparedLock(legacy, from.members.find(({ label }) => label === 'b') ?? expect.fail(), now);

test.each([
  [defrag, /^defragmentation by cp-2 since \d\d:\d\d, until that run finishes$/, 'stop that run on cp-2'],
  [
    prepare(),
    /^b is prepared .* by cp-2 since .*restarted \(\d\d:\d\d at the latest\)$/,
    'etcdoc drain-ready b --release',
  ],
  [legacy, /restarted \(for 20m00s at most\)$/, 'etcdoc drain-ready b --release'],
  [{ ...defrag, isPermanent: true }, /etcdoc\/reservation never expires/, 'etcdctl del etcdoc/reservation'],
])("describes a lock's holder, expiry and how to release it: %#", (lock, reason, release) => {
  const described = describeLock(lock, view);
  expect(described.reason).toMatch(reason);
  expect(formatStep(described.release)).toContain(release);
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
    const before = viewWithStart(4, offset);
    for (const lock of [legacy, prepare(before)]) {
      expect(isLockObsolete(lock, before)).toBe(false);
      expect(isLockObsolete(lock, viewWithStart(10, offset))).toBe(true);
    }
  });

  test('not because the clock of its holder was behind', () => {
    const started = viewWithStart(-60);
    expect(isLockObsolete(prepare(started, since - 600_000), started)).toBe(false);
  });

  test('never while its run is in progress', () => {
    expect(isLockObsolete({ ...legacy, phase: 'running' }, viewWithStart(10))).toBe(false);
    expect(isLockObsolete(defrag, viewWithStart(10))).toBe(false);
  });

  test('when its member was removed, but not when it was only left out by --no-expand', () => {
    const lock = { ...legacy, memberId: idOf('d') };
    expect(isLockObsolete(lock, view)).toBe(true);
    expect(isLockObsolete(lock, { ...view, unpolled: [{ id: idOf('d'), name: 'd', learner: false }] })).toBe(false);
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
