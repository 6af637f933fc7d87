import { describe, expect, test } from 'vitest';
import { makePage } from '../../../../lab/samples/samples.ts';
import { failureCounters } from '../../../../src/model/metrics/failure-counters.ts';
import { fixturePages } from '../../../etcd/metrics/fixture-pages.ts';
import { withFailedSnapshots, withPage } from '../../causes/cases/counters.ts';
import { findFinding, simulateView } from '../../causes/views.ts';

describe('failure counters', () => {
  test('the table has every failure counter on the real metrics pages', () => {
    const pages = [...fixturePages.values()];
    const names = [
      ...pages.join('').matchAll(/^# TYPE (etcd_(?!debugging_store)\w*(?:fail|error|slow)\w*) counter/gm),
    ].map(([, name]) => name);
    expect(names.length).toBeGreaterThan(0);
    expect(names.filter((name) => !failureCounters.some(({ family }) => family === name))).toEqual([]);
  });

  test.each(failureCounters.filter(({ remedy, isObsolete }) => remedy && !isObsolete))(
    '$noun: a steady rise warns, a single burst does not',
    ({ family, where, noun }) => {
      const key = where ? `${family}{status="error"}` : family;
      const replay = (count: (at: number) => number) =>
        findFinding(
          simulateView(
            30,
            withPage('b', (at) => ({ [key]: count(at) })),
          ),
          'failures-rising',
        );
      expect(replay((at) => 2 * at)).toMatchObject({
        severity: 'warning',
        subjectName: 'b',
        text: `60 ${noun} in 30s`,
      });
      expect(replay((at) => (at < 20 ? 0 : 500))).toBeUndefined();
    },
  );

  test.each([
    ['are reported while there is a learner', true, ['failures-rising', 'past-trouble']],
    ['are ignored once no learner is left', false, []],
  ])('failed promotions %s', (_, learner, expected) => {
    const view = simulateView(30, (at) => ({
      a: { page: makePage(at, { etcd_server_learner_promote_failures: 28 + 2 * at }) },
      d: { page: makePage(at), learner: learner || at < 30 },
    }));
    const reported = view.findings.filter(({ text }) => text.includes('failed learner promotions'));
    expect(reported.map(({ check }) => check).sort()).toEqual(expected);
  });

  test.each([
    ['old failures', () => 9, 'hung'],
    ['a member that has exited', (at: number) => at, 'down'],
  ] as const)('snapshots are not blamed for %s', (_, count, state) => {
    expect(simulateView(30, withFailedSnapshots(count, state)).causes[0]?.cause).toBe(`member-${state}`);
  });
});
