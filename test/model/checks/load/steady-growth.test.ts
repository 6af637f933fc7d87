import { describe, expect, test } from 'vitest';
import { makePage } from '../../../../lab/samples/samples.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import { assessCluster } from '../../../../src/model/summary/verdict.ts';
import { withPage } from '../../causes/cases/counters.ts';
import { findFinding, simulateView } from '../../causes/views.ts';

describe('growth', () => {
  const watchers = (seconds: number, value: (at: number) => number) =>
    simulateView(
      seconds,
      withPage('b', (at) => ({ etcd_debugging_mvcc_watcher_total: value(at) })),
    );

  test('a steady rise is a notice at first and a warning after ten minutes', () => {
    expect(getDiagnosis(watchers(40, (at) => 30 * at))).toMatchObject({
      badge: { label: 'NOTICE' },
      headline: 'Steady growth of watchers on b.',
    });
    expect(assessCluster(watchers(610, (at) => 2 * at)).verdict).toBe('degraded');
  });

  test('a short check reports an outlier only while it grows', () => {
    const check = (perSecond: number) =>
      simulateView(6, (at) => ({
        a: { page: makePage(at, { etcd_debugging_mvcc_watcher_total: 90 }) },
        b: { page: makePage(at, { etcd_debugging_mvcc_watcher_total: 9000 + perSecond * at }) },
      }));
    expect(findFinding(check(100), 'steady-growth')?.text).toBe('watchers grew by 600 to 9.6k in 6s');
    expect(findFinding(check(1), 'steady-growth')).toBeUndefined();
  });

  test.each([
    ['a step', (at: number) => (at < 110 ? at : 9000 + at)],
    ['a rise that levels off', (at: number) => 100 * Math.min(at, 100)],
    ['a cycle', (at: number) => 100 * (at % 24)],
    ['a small drift', (at: number) => 30_000 + 5 * at],
  ])('%s is not a leak', (_, value) => {
    expect(findFinding(watchers(130, value), 'steady-growth')).toBeUndefined();
  });
});
