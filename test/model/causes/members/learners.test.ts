import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, toMemberId } from '../../../../lab/samples/samples.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import {
  expectOnlyCause,
  formatFirstSteps,
  formatStatusLine,
  healthyLine,
  type MemberPlans,
  makeStartTime,
  type OnlyCauseCase,
  planAll,
  simulateView,
} from '../views.ts';

test.each<OnlyCauseCase>([
  [
    'a learner that stands still while the others go on',
    40,
    (at) => ({
      ...planAll((now) => ({
        page: makePage(now),
        status: { raftIndex: BigInt(1000 + now * 50), appliedIndex: BigInt(1000 + now * 50) },
      }))(at),
      d: { learner: true, page: makePage(at), status: { raftIndex: 900n, appliedIndex: 900n } },
    }),
    'learner-stalled d medium',
  ],
])('the only serious cause of %s', (_, seconds, plans, wanted) =>
  expectOnlyCause(simulateView(seconds, plans), wanted),
);

describe('a learner', () => {
  const learner =
    (started: number, status: MemberPlan['status'] = {}): MemberPlans =>
    (at) => ({ d: { learner: true, status, page: makePage(at, makeStartTime(started)) } });
  const expectedText = 'd is a learner and is not promoted yet.';

  test('that caught up gets a notice with the command, and warns after 5 minutes even on first poll', () => {
    expect(formatStatusLine(simulateView(0, learner(-20)))).toBe(`NOTICE ${expectedText}`);
    expect(formatFirstSteps(simulateView(0, learner(-20)))).toMatch(new RegExp(`member promote ${toMemberId('d')}$`));
    expect(formatStatusLine(simulateView(0, learner(-300)))).toBe(`DEGRADED ${expectedText}`);
  });
  test('that has just started or is lagging is not reported', () => {
    expect(formatStatusLine(simulateView(4, learner(0)))).toMatch(healthyLine);
    expect(formatStatusLine(simulateView(4, learner(-600, { raftIndex: 500n, appliedIndex: 500n })))).toMatch(
      healthyLine,
    );
  });
  test('is left for the distribution to promote for a minute', () => {
    const onK3s = (started: number) => simulateView(0, learner(started), undefined, { distribution: 'k3s' });
    expect(formatStatusLine(onK3s(-20))).toMatch(healthyLine);
    expect(getDiagnosis(onK3s(-70)).why.join()).toContain('the distribution promotes the learners it adds');
  });
});
