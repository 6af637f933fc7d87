import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, type Page, startTimeMs, toMemberId } from '../../../lab/samples/samples.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { assessCluster } from '../../../src/model/summary/verdict.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { toStepTexts } from '../steps.ts';
import { withFailingEndpoints } from './troubles/endpoints-unlisted.ts';
import { unstartedMember } from './troubles/never-started.ts';
import { listSeriousCauses, type MemberPlans, simulateView } from './views.ts';

function formatStatusLine(view: ClusterView): string {
  const { badge, headline } = getDiagnosis(view);
  return `${badge.label} ${headline}`;
}
const healthy = /^HEALTHY /;
const formatFirstSteps = (view: ClusterView) => toStepTexts(getDiagnosis(view).do).join('\n');
const makeStartTime = (seconds: number): Page => ({ process_start_time_seconds: startTimeMs / 1000 + seconds });

describe('a member that loses its leader', () => {
  const expectedText = 'DEGRADED c keeps losing the leader: possibly an unstable link, or unequal timeouts.';
  const makeLeaderChangesPlan = (at: number, leaders: number, more: Page = {}): MemberPlan => ({
    page: makePage(at, { etcd_server_leader_changes_seen_total: leaders, ...more }),
  });
  const twice: MemberPlans = (at) => ({ c: makeLeaderChangesPlan(at, at < 10 ? 1 : at < 20 ? 2 : 3) });

  test('is reported continuously from the second loss until five minutes pass without one', () => {
    expect(formatStatusLine(simulateView(18, twice))).toMatch(healthy);
    for (const seconds of [20, 100, 300]) expect(formatStatusLine(simulateView(seconds, twice))).toBe(expectedText);
    expect(formatStatusLine(simulateView(330, twice))).toMatch(healthy);
  });
  test('is reported on the first sample if its counter proves it, but not if the losses may be old', () => {
    expect(formatStatusLine(simulateView(0, (at) => ({ c: makeLeaderChangesPlan(at, 4, makeStartTime(-60)) })))).toBe(
      expectedText,
    );
    expect(formatStatusLine(simulateView(0, (at) => ({ c: makeLeaderChangesPlan(at, 400) })))).toBe(expectedText);
    expect(formatStatusLine(simulateView(0, (at) => ({ c: makeLeaderChangesPlan(at, 4) })))).toMatch(healthy);
    expect(formatStatusLine(simulateView(160, (at) => ({ c: makeLeaderChangesPlan(at, 400) })))).toMatch(healthy);
  });
  test('is not reported for elections it saw only because it has run longer than the others', () => {
    const status = { term: 5n };
    const rolled: MemberPlans = (at) => ({
      a: { ...makeLeaderChangesPlan(at, 1, makeStartTime(-30)), status },
      b: { ...makeLeaderChangesPlan(at, 1, makeStartTime(-20)), status },
      c: { ...makeLeaderChangesPlan(at, 4, makeStartTime(-60)), status },
    });
    expect(formatStatusLine(simulateView(10, rolled))).toMatch(healthy);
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
    expect(formatStatusLine(simulateView(4, learner(0)))).toMatch(healthy);
    expect(formatStatusLine(simulateView(4, learner(-600, { raftIndex: 500n, appliedIndex: 500n })))).toMatch(healthy);
  });
  test('is left for the distribution to promote for a minute', () => {
    const onK3s = (started: number) => simulateView(0, learner(started), undefined, { distribution: 'k3s' });
    expect(formatStatusLine(onK3s(-20))).toMatch(healthy);
    expect(getDiagnosis(onK3s(-70)).why.join()).toContain('the distribution promotes the learners it adds');
  });
});

describe('a member that has never started', () => {
  const addedAt10 =
    (learner: boolean): MemberPlans =>
    (at) =>
      at < 10 ? {} : { d: { ...unstartedMember, learner } };

  test('is not a problem for 30 seconds after being added', () => {
    expect(formatStatusLine(simulateView(30, addedAt10(true)))).toMatch(healthy);
    expect(listSeriousCauses(simulateView(30, addedAt10(false)))).toEqual([]);
    expect(formatStatusLine(simulateView(30, addedAt10(false)))).toBe(
      `AT RISK Voter ${toMemberId('d')} was added and has not started yet.`,
    );
    expect(formatStatusLine(simulateView(42, addedAt10(true)))).toBe(
      `DEGRADED Learner ${toMemberId('d')} was added but never started.`,
    );
  });
  test('is reported with the flags to start it and the command to remove it', () => {
    const view = simulateView(42, addedAt10(false));
    expect(getDiagnosis(view).why[0]).toBe('it already counts toward quorum: 3 of 4 voters are needed');
    expect(getDiagnosis(view).others).toEqual([]);
    const steps = toStepTexts(view.causes[0]?.next ?? []).join('\n');
    expect(steps).toContain('existing and --initial-cluster a=https://a:2380,b=https://b:2380,c=');
    expect(steps).toMatch(
      /^Start etcd at https:\/\/d:2380 with --initial-cluster-state existing\n.*,NAME=https:\/\/d:2380\n/s,
    );
    expect(formatFirstSteps(view)).toContain(` rescue member ${toMemberId('d')}`);
  });
  test('accounts for the configured endpoint on its host', () => {
    const view = simulateView(42, addedAt10(true), () => withFailingEndpoints('d'));
    expect(listSeriousCauses(view).map(({ cause }) => cause)).toEqual(['never-started']);
    expect(assessCluster(view).exitCode).toBe(1);
  });
});

describe('a configured endpoint that matches no member', () => {
  const well: MemberPlans = () => ({});

  test.each(['refused', 'timeout', 'dns', 'reset', 'rpc', 'http', 'tls', 'other'] as const)(
    'fails the check: %s',
    (kind) => {
      const view = simulateView(0, well, () => withFailingEndpoints('x', kind));
      expect(formatStatusLine(view)).toBe('UNHEALTHY 1 of 2 endpoints is not in the member list.');
      expect(assessCluster(view).exitCode).toBe(1);
    },
  );
  test('is ignored if it was auto-discovered', () => {
    expect(formatStatusLine(simulateView(0, well, () => ({ ...withFailingEndpoints('x'), given: undefined })))).toMatch(
      healthy,
    );
  });
  test('may be another address of a member that is down, unless it failed before', () => {
    const listChecksWithOutage = (downAt: number) =>
      simulateView(
        6,
        (at) => (at < downAt ? {} : { c: 'down' }),
        () => withFailingEndpoints('x'),
      ).findings.map(({ check }) => check);
    expect(listChecksWithOutage(0)).not.toContain('unlisted-endpoint');
    expect(listChecksWithOutage(4)).toContain('unlisted-endpoint');
  });
});
