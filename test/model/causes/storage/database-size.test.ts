import { describe, expect, test } from 'vitest';
import { makePage, toMemberId } from '../../../../lab/samples/samples.ts';
import { findSuggestedAction, formatStep } from '../../../../src/model/core/step.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import { toStepTexts } from '../../steps.ts';
import { expectOnlyCause, type MemberPlans, type OnlyCauseCase, planAll, simulateView } from '../views.ts';

const nospace = { errors: [`memberID:${BigInt(`0x${toMemberId('b')}`)} alarm:NOSPACE `] };
/** The steps for `cause` in a cluster of three members, of which those in `down` are down. */
const simulateSteps = (cause: string, quota: number, status: object, ...down: string[]) => {
  const makeRunningMember = (at: number) => ({
    page: makePage(at, { etcd_server_quota_backend_bytes: quota }),
    status,
  });
  const plans: MemberPlans = (at) =>
    Object.fromEntries(
      ['a', 'b', 'c'].map((name) => [name, down.includes(name) ? ('down' as const) : makeRunningMember(at)]),
    );
  const found = simulateView(4, plans).causes.find((one) => one.cause === cause);
  return found === undefined ? expect.fail(`no cause ${cause}`) : toStepTexts(found.next).join('\n');
};

test('suggests the command that clears a full database on the responding members', () => {
  expect(simulateSteps('quota-exhausted', 19e6, nospace)).toMatch(
    /etcdoc rescue nospace .*\n(.*\n)*by hand: .*etcdctl defrag/,
  );
  const steps = simulateSteps('quota-exhausted', 19e6, nospace, 'c');
  expect(steps).toContain('etcdoc rescue nospace --without c  # ');
  expect(steps).not.toMatch(/etcdctl.* (defrag|compaction|alarm disarm)/);
  expect(simulateSteps('quota-exhausted', 19e6, nospace, 'b', 'c')).toContain(
    'Bring b and c back first: compaction needs quorum',
  );
});

test('reclaiming unused space waits until all members are up', () => {
  const status = { dbSizeBytes: 900e6, dbInUseBytes: 200e6 };
  expect(simulateSteps('fragmentation', 8e9, status)).toContain('etcdctl defrag');
  expect(simulateSteps('fragmentation', 8e9, status, 'c')).toBe('Bring c back first, then compact and defragment');
});

test.each<OnlyCauseCase>([
  [
    'NOSPACE',
    4,
    planAll((at) => ({ page: makePage(at, { etcd_server_quota_backend_bytes: 19e6 }), status: nospace })),
    'quota-exhausted cluster high',
  ],
  [
    'a quota nearly used',
    4,
    planAll((at) => ({ page: makePage(at, { etcd_server_quota_backend_bytes: 22e6 }) })),
    'quota-soon cluster high',
  ],
  [
    'fragmentation',
    4,
    planAll((at) => ({ page: makePage(at), status: { dbSizeBytes: 900e6, dbInUseBytes: 200e6 } })),
    'fragmentation cluster high',
  ],
])('the only serious cause of %s', (_, seconds, plans, wanted) =>
  expectOnlyCause(simulateView(seconds, plans), wanted),
);

describe('the causes in database-size.ts', () => {
  test('detect that space was freed and only the alarm remains', () => {
    const [cause] = simulateView(
      4,
      planAll((at) => ({ page: makePage(at), status: nospace })),
    ).causes;
    expect(toStepTexts(cause?.next)).toEqual([
      'ETCDCTL_ENDPOINTS=https://a:2379 etcdoc disarm  # restores writes',
      'by hand: ETCDCTL_ENDPOINTS=https://a:2379 etcdctl alarm disarm  # disarms all alarms, so check that no other is active',
      'Keep watching the database size',
    ]);
  });

  test('do not forecast exhaustion of an exhausted quota, and disarm any alarm', () => {
    const [cause] = simulateView(
      4,
      planAll((at) => ({ page: makePage(at, { etcd_server_quota_backend_bytes: 19e6 }), status: {} })),
    ).causes;
    expect(cause).toMatchObject({ cause: 'quota-soon', severity: 'critical' });
    expect(cause?.headline).toBe('The database has reached its quota.');
    expect(findSuggestedAction(cause?.do ?? [])).toEqual({ id: 'rescue' });
  });

  test('treat no member as full without a quota', () => {
    const without = { etcd_server_quota_backend_bytes: -1 };
    const [cause] = simulateView(
      4,
      planAll((at) => ({ page: makePage(at, without), status: nospace })),
    ).causes;
    expect(cause?.headline).toBe('The database has space again, but etcd still rejects writes.');
  });

  test('fix a full database with one command, or manually with the leader last and then the alarm', () => {
    const full = { ...nospace, dbSizeBytes: 2_147_483_648, dbInUseBytes: 2_000_000_000 };
    const [cause] = simulateView(
      4,
      planAll((at) => ({ page: makePage(at), status: full })),
    ).causes;
    expect(findSuggestedAction(cause?.do ?? [])).toEqual({ id: 'rescue' });
    const long = 'ETCDCTL_COMMAND_TIMEOUT=10m';
    expect(toStepTexts(cause?.next).filter((step) => step.includes('etcdctl'))).toEqual([
      `by hand: ETCDCTL_ENDPOINTS=https://a:2379 ${long} etcdctl compaction --physical 900`,
      `by hand: ETCDCTL_ENDPOINTS=https://b:2379,https://c:2379,https://a:2379 ${long} etcdctl defrag`,
      'by hand: ETCDCTL_ENDPOINTS=https://a:2379 etcdctl alarm disarm  # disarms all alarms, so check that no other is active',
    ]);
  });
});

test.each([
  [899, /^Raise the quota/],
  [10, /etcdoc rescue nospace/],
])('the first step for a full database with %d keys in 899 revisions', (keys, step) => {
  const status = { dbSizeBytes: 2 ** 31, dbInUseBytes: 2 ** 31, errors: ['memberID:1 alarm:NOSPACE '] };
  const view = simulateView(
    4,
    planAll((at) => ({ status, page: makePage(at, { etcd_debugging_mvcc_keys_total: keys }) })),
  );
  expect(formatStep(getDiagnosis(view).do[0] ?? '')).toMatch(step);
});
