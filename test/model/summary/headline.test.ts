import { describe, expect, test } from 'vitest';
import { makePage } from '../../../lab/samples/samples.ts';
import { causeDefinitions } from '../../../src/model/causes/causes.ts';
import { compareRanks, rankCause } from '../../../src/model/causes/ranking.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import type { CauseId } from '../../../src/model/view/cause.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { formatCheckReport } from '../../../src/report/check-text.ts';
import { type MemberPlans, makeSlowPage, makeView, simulateSamples, simulateView } from '../causes/views.ts';

const formatLine = (view: ClusterView) => `${getDiagnosis(view).badge.label} ${getDiagnosis(view).headline}`;
const healthy = 'HEALTHY 3/3 members up. Tolerates 1 failure.';
const leaderless = { status: { leaderId: undefined } };

test('a member that was removed while it was down is not said to be back', () => {
  const view = simulateView(70, (at) => ({ d: at < 20 ? {} : at < 60 ? 'down' : 'gone' }));
  expect(getDiagnosis(view).headline).toBe('3/3 members up. d was down, and was removed 10s ago.');
});

test('a member that is elected during a poll has not lost contact with itself', () => {
  const view = simulateView(20, (at) => (at < 20 ? {} : { a: leaderless }));
  expect(view.leader.name).toBe('a');
  expect(formatLine(view)).toBe('AT RISK a sees no leader.');
});

describe('the ranking', () => {
  test('has no cycle, and puts each cause above those that it outranks', () => {
    const rank = (id: CauseId) => rankCause(id, { severity: 'warning', confidence: 'high' });
    for (const { id, outranks = [] } of causeDefinitions)
      for (const other of outranks) expect(compareRanks(rank(id), rank(other)), `${id}, ${other}`).toBe(-1);
  });

  test('is explained by check -v', () => {
    const view = simulateView(40, (at) => ({
      a: 'down',
      b: 'down',
      c: { ...leaderless, page: makeSlowPage(at, 0.128, 0.128) },
    }));
    const report = formatCheckReport(view, { failOn: 'critical', verbose: true }).replace(/\s+/g, ' ');
    expect(report).toContain('[quorum-lost] displaced [member-down]');
    expect(report).toContain('[slow-disk] on c does not explain the state of the cluster, so it ranks below');
  });
});

describe('a warning with an alert delay of 30 s', () => {
  const watch = (from: number, seconds: number, waitsForAlerts = true) => {
    const plan: MemberPlans = (at) => ({
      b: { page: makePage(at, { etcd_server_slow_apply_total: 5 * Math.max(0, at - from) }) },
    });
    return makeView(simulateSamples(seconds, plan), { waitsForAlerts });
  };

  test('changes the badge only when its alert fires', () => {
    expect(watch(20, 40).findings).toMatchObject([{ check: 'slow-apply', isPending: true }]);
    expect(formatLine(watch(20, 40))).toBe(healthy);
    expect(formatLine(watch(20, 54))).toMatch(/^DEGRADED b: slow applies/);
  });

  test('counts at once in a one-off check, or if it can be older than the monitor', () => {
    expect(formatLine(watch(20, 40, false))).toMatch(/^DEGRADED/);
    expect(formatLine(watch(0, 10))).toMatch(/^DEGRADED/);
  });
});

test('a named cause stays while its symptom lasts, also in the history, until its evidence is 90 s old', () => {
  const monitor = createMonitor({ windowSeconds: 60 });
  const countSent = (at: number) => 2 ** 20 * (6 * at + 4 * Math.min(at, 20));
  const plan: MemberPlans = (at) => ({
    b: {
      page: makePage(at, {
        etcd_server_slow_apply_total: 5 * at,
        etcd_network_client_grpc_sent_bytes_total: countSent(at),
      }),
    },
  });
  const lines = simulateSamples(140, plan).map((sample) => formatLine(monitor.push(sample)));
  const at80 = 40;
  expect(lines[at80]).toBe('DEGRADED b is busy with large reads.');
  expect(formatLine(monitor.viewAt(at80) ?? expect.fail())).toBe(lines[at80]);
  expect(lines.at(-1)).toMatch(/^DEGRADED b: slow applies/);
});

test('a gauge is never an after-effect', () => {
  const view = simulateView(34, (at) => ({
    b: at >= 10 && at < 30 ? 'hung' : { page: makePage(at, { etcd_server_proposals_pending: at < 30 ? 0 : 200 }) },
  }));
  expect(view.findings.find(({ check }) => check === 'proposals-pending')?.severity).toBe('warning');
});

describe('when the leader freezes', () => {
  const frozen =
    (follower = {}): MemberPlans =>
    (at) => {
      const status = { raftIndex: 1020n, appliedIndex: 1020n };
      return at < 20 ? {} : { a: 'hung', b: { status }, c: { status: { ...status, ...follower } } };
    };

  test.each([20, 22, 24])('writes are not said to work at second %i', (seconds) => {
    expect(getDiagnosis(simulateView(seconds, frozen())).effect).toMatch(/^Whether writes work is unknown/);
  });

  test('the first follower to give up on it is not blamed', () => {
    expect(formatLine(simulateView(26, frozen(leaderless.status)))).toMatch(/^AT RISK a is not responding/);
  });
});

test('"reads work" needs a linearizable read', () => {
  const samples = simulateSamples(30, () => ({ c: 'down' }));
  const unread = samples.map((sample) => ({
    ...sample,
    members: sample.members.map((member) => ({ ...member, linearizable: undefined })),
  }));
  expect(getDiagnosis(makeView(samples)).effect).toMatch(/^Reads and writes work/);
  expect(getDiagnosis(makeView(unread)).effect).toMatch(/^Writes work/);
});
