import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { makePage, toMemberId } from '../../../lab/samples/samples.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { formatMemberTable } from '../../../src/report/table.ts';
import { simulateView } from '../causes/views.ts';
import { getDrainAnswers } from '../maintenance/member-states.ts';

/** The cluster commits `perSecond` entries, and c has applied those that were committed by `getAppliedSecond`. */
function simulateApply(seconds: number, getAppliedSecond: (at: number) => number, perSecond = 1) {
  const toIndex = (at: number) => BigInt(1000 + Math.floor(at * perSecond));
  const plan = (at: number, applied = at) => ({ status: { raftIndex: toIndex(at), appliedIndex: toIndex(applied) } });
  return simulateView(seconds, (at) => ({ a: plan(at), b: plan(at), c: plan(at, getAppliedSecond(at)) }));
}

test('the apply lag is the true one to within a poll, and never more, at any write rate', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: 20 }), fc.integer({ min: 1, max: 5000 }), (lag, perSecond) => {
      const view = simulateApply(24, (at) => Math.max(0, at - lag), perSecond);
      const measured = view.members[2]?.readings.applyLagSeconds.value ?? Number.NaN;
      expect(measured).toBeLessThanOrEqual(lag);
      expect(measured).toBeGreaterThanOrEqual(lag - 2);
    }),
    { numRuns: 25 },
  );
});

test.each([
  ['stands still', (at: number) => Math.min(at, 30), 'c has stopped applying entries, so its clients wait.'],
  ['trails', (at: number) => at - 8, 'c applies entries late, so its clients wait.'],
])('an applied index that %s by a few entries is a fault', (_, getAppliedSecond, headline) => {
  const view = simulateApply(40, getAppliedSecond);
  expect(getDiagnosis(view)).toMatchObject({ headline, badge: { label: 'UNHEALTHY', color: 'red' } });
  expect(getDrainAnswers(view)).toEqual({ a: 'no', b: 'no', c: 'yes' });
  expect(formatMemberTable(view)).toMatch(/^c +follower +STALLED .* [68]s!!$/m);
  // It still votes.
  expect(view.quorum.healthy).toBe(3);
});

test('a restart is advised only after half a minute', () => {
  const isAdvised = (seconds: number) =>
    /restart/i.test(JSON.stringify(getDiagnosis(simulateApply(seconds, () => 0)).do));
  expect([isAdvised(20), isAdvised(40)]).toEqual([false, true]);
});

test('the time in which a member was down does not count', () => {
  const view = simulateView(40, (at) => ({ c: at > 4 && at < 40 ? 'down' : { status: { appliedIndex: 1004n } } }));
  expect(view.members[2]?.readings.applyLagSeconds.value).toBe(0);
});

test('a member that has missed an election because it applies nothing is still reported as stuck', () => {
  const elected = { status: { leaderId: toMemberId('b'), term: 3n } };
  const view = simulateView(40, () => ({
    a: elected,
    b: elected,
    c: { status: { ...elected.status, term: 2n, appliedIndex: 1000n } },
  }));
  expect(getDiagnosis(view).headline).toBe('c has stopped applying entries, so its clients wait.');
});

test.each([
  ['is new', (at: number) => at, 'STALLED'],
  ['is reused', () => 0, 'UNKNOWN'],
])('with only a metrics page that %s, the member is %s', (_, getPageSecond, health) => {
  const view = simulateView(10, (at) => {
    const second = getPageSecond(at);
    const indexes = { etcd_server_proposals_committed_total: 1001 + second, etcd_server_proposals_applied_total: 1000 };
    return { c: { status: false, error: 'auth', page: makePage(second, indexes), mono: 1_000_000 + 1000 * second } };
  });
  expect(view.members[2]?.health).toBe(health);
  expect(view.members[2]?.readings.standstillSeconds.value).toBe(0);
});
