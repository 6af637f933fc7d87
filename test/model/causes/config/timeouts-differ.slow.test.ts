import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, type Page, toMemberId } from '../../../../lab/samples/samples.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import {
  formatStatusLine,
  healthyLine,
  type MemberPlans,
  makeStartTime,
  makeView,
  simulateSamples,
  simulateView,
} from '../views.ts';

test('equal flags withdraw the guess that the timeouts differ', () => {
  const samples = simulateSamples(20, (at) => ({
    c: { page: makePage(at, { etcd_server_leader_changes_seen_total: 1 + at / 2 }) },
  }));
  expect(getDiagnosis(makeView(samples)).why.join()).toContain('election timeout');
  const withFlags = samples.map((sample) => ({
    ...sample,
    members: sample.members.map((one) => ({ ...one, flags: {} })),
  }));
  expect(getDiagnosis(makeView(withFlags)).headline).toMatch(/^c: lost the leader/);
});

describe('a member that loses its leader', () => {
  const expectedText = 'DEGRADED c keeps losing the leader.';
  const makeLeaderChangesPlan = (at: number, leaders: number, more: Page = {}): MemberPlan => ({
    page: makePage(at, { etcd_server_leader_changes_seen_total: leaders, ...more }),
  });
  const twice: MemberPlans = (at) => ({ c: makeLeaderChangesPlan(at, at < 10 ? 1 : at < 20 ? 2 : 3) });

  test('is reported continuously from the second loss until five minutes pass without one', () => {
    expect(formatStatusLine(simulateView(18, twice))).toMatch(healthyLine);
    for (const seconds of [20, 100, 300]) expect(formatStatusLine(simulateView(seconds, twice))).toBe(expectedText);
    expect(formatStatusLine(simulateView(330, twice))).toMatch(healthyLine);
  });
  test('is reported on the first sample if its counter proves it, but not if the losses may be old', () => {
    expect(formatStatusLine(simulateView(0, (at) => ({ c: makeLeaderChangesPlan(at, 4, makeStartTime(-60)) })))).toBe(
      expectedText,
    );
    expect(formatStatusLine(simulateView(0, (at) => ({ c: makeLeaderChangesPlan(at, 400) })))).toBe(expectedText);
    expect(formatStatusLine(simulateView(0, (at) => ({ c: makeLeaderChangesPlan(at, 4) })))).toMatch(healthyLine);
    expect(formatStatusLine(simulateView(160, (at) => ({ c: makeLeaderChangesPlan(at, 400) })))).toMatch(healthyLine);
  });
  test('is not reported for elections it saw only because it has run longer than the others', () => {
    const status = { term: 5n };
    const rolled: MemberPlans = (at) => ({
      a: { ...makeLeaderChangesPlan(at, 1, makeStartTime(-30)), status },
      b: { ...makeLeaderChangesPlan(at, 1, makeStartTime(-20)), status },
      c: { ...makeLeaderChangesPlan(at, 4, makeStartTime(-60)), status },
    });
    expect(formatStatusLine(simulateView(10, rolled))).toMatch(healthyLine);
  });
  test('is not reported if it has as many disconnects as leader losses', () => {
    const cut: MemberPlans = (at) => ({
      c: makeLeaderChangesPlan(at, 1 + at / 2, {
        [`etcd_network_disconnected_peers_total{Remote="${toMemberId('a')}"}`]: at / 2,
      }),
    });
    expect(simulateView(10, cut).findings.map(({ check }) => check)).not.toContain('leader-lost');
  });
  test('stays the headline during a loss, even soon after the member restarts', () => {
    const restarted: MemberPlans = (at) =>
      at < 10
        ? {}
        : {
            c: {
              ...makeLeaderChangesPlan(at, at / 2 - 4, makeStartTime(9)),
              status: at < 20 ? {} : { leaderId: undefined },
            },
          };
    expect(formatStatusLine(simulateView(20, restarted))).toBe(expectedText.replace('DEGRADED', 'AT RISK'));
  });
  test('is detected from Status without metrics, and stays the headline during a loss', () => {
    const view = simulateView(30, (at) => ({
      c: { page: false, status: at % 10 === 0 ? { leaderId: undefined } : {} },
    }));
    expect(formatStatusLine(view)).toBe(expectedText.replace('DEGRADED', 'AT RISK'));
  });
});
