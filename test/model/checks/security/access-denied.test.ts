import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, makeSample, sampleCluster, toMemberId } from '../../../../lab/samples/samples.ts';
import { assessDrains, getDrainExitCode } from '../../../../src/model/maintenance/can-drain.ts';
import { createMonitor } from '../../../../src/model/monitor.ts';
import { explainDenial } from '../../../../src/model/sample/connection-errors.ts';
import type { ErrorCode } from '../../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import { formatStatusLine } from '../../../../src/model/summary/status-line.ts';
import { assessCluster } from '../../../../src/model/summary/verdict.ts';
import type { ClusterView } from '../../../../src/model/view/view.ts';
import { simulateView } from '../../causes/views.ts';

/** A member on which etcd denies our user all access. */
const denied: MemberPlan = { status: false, page: false, error: 'auth' };
/** Like `denied`, but the metrics page is readable. */
const makeMetricsOnlyMember = (seconds: number, leads = false): MemberPlan => ({
  ...denied,
  page: makePage(seconds, { etcd_server_is_leader: Number(leads) }),
});

const listSeriousFindings = ({ findings }: ClusterView) =>
  findings.filter(({ severity }) => severity !== 'info').map(({ check, subjectName }) => `${check} ${subjectName}`);

describe('when etcd restricts Status to the root role', () => {
  test('without metrics everything is unknown and no member is reported down', () => {
    const view = simulateView(30, () => ({ a: denied, b: denied, c: denied }));
    expect(assessCluster(view)).toEqual({ verdict: 'unknown', exitCode: 3 });
    const { badge, headline, do: steps } = getDiagnosis(view);
    expect(badge.label).toBe('UNKNOWN');
    expect(headline).toBe('Status requires the root role (--user): nothing was measured.');
    expect(steps.join()).toContain('--user');
    expect(listSeriousFindings(view)).toEqual(['access-denied cluster']);
    expect(view.causes).toEqual([]);
    expect(view.quorum.state).toBe('unknown');
    expect(view.freshness.state).toBe('partial');
    expect(formatStatusLine(view)).toMatch(/^\w+ \?\/3 \? L=\? /);
    for (const { health, level, role, problem, readings } of view.members) {
      expect([health, level, role]).toEqual(['UNKNOWN', 'unknown', 'unknown']);
      expect(problem).toBe('Status requires the root role');
      expect(readings.revisionLag.unknown?.reason).toBe('not-allowed');
      expect(readings.walFsyncP99.unknown?.reason).toBe('no-metrics');
    }
    expect(getDrainExitCode(assessDrains(view), true)).toBe(3);
  });

  test('metrics give leader, quorum and disks, but health is unconfirmed without alarms', () => {
    const view = simulateView(30, (at) => ({
      a: makeMetricsOnlyMember(at, true),
      b: makeMetricsOnlyMember(at),
      c: makeMetricsOnlyMember(at),
    }));
    expect([view.quorum.state, view.quorum.healthy, view.leader.id]).toEqual(['ok', 3, toMemberId('a')]);
    expect(view.members[0]?.readings.walFsyncP99.value).toBeGreaterThan(0);
    expect(assessCluster(view)).toEqual({ verdict: 'unknown', exitCode: 3 });
    const { badge, headline, effect } = getDiagnosis(view);
    expect(badge.label).toBe('UNKNOWN');
    expect(headline).toBe('Status requires the root role (--user): alarms, term and revision not measured.');
    expect(effect).toBe('The cluster has quorum. An alarm could still block writes.');
    expect(assessDrains(view).map(({ answer }) => answer)).toEqual(['unknown', 'unknown', 'unknown']);
  });

  test('a down member is still reported as down', () => {
    const view = simulateView(30, () => ({ a: denied, b: denied, c: 'down' }));
    expect(listSeriousFindings(view)).toEqual(['member-down c', 'access-denied cluster']);
    expect(getDiagnosis(view)).toMatchObject({ badge: { label: 'UNKNOWN' }, others: [{ headline: 'c is down.' }] });
    expect(view.quorum.state).toBe('unknown');
  });

  test('one member on an older release is neither healthy nor lost, and no other is safe to stop', () => {
    const view = simulateView(90, () => ({ c: denied }));
    expect(listSeriousFindings(view)).toEqual(['access-denied cluster']);
    expect(view.findings[0]?.text).toBe('Status requires the root role (--user): c not measured');
    expect(assessDrains(view).map(({ answer }) => answer)).toEqual(['no', 'no', 'yes']);
  });

  test('an alert does not resolve when etcd starts denying access', () => {
    const monitor = createMonitor({ windowSeconds: 5 });
    const full = { status: { errors: [`memberID:${BigInt(`0x${toMemberId('a')}`)} alarm:NOSPACE `] } };
    for (const at of [0, 2, 4]) monitor.push(sampleCluster(at, { a: full, b: full, c: full }));
    const active = () => (monitor.latest?.alerts ?? []).filter(({ clearedAt }) => clearedAt === undefined);
    expect(active().map(({ check }) => check)).toContain('alarm-nospace');
    for (const at of [6, 8, 10]) monitor.push(sampleCluster(at, { a: denied, b: denied, c: denied }));
    expect(active().map(({ check }) => check)).toContain('alarm-nospace');
  });
});

describe('when etcd requires a user even for the member list', () => {
  const endpoint = 'http://10.0.0.1:2379';
  const makeErrorView = (code: ErrorCode) => {
    const error = { kind: 'auth', code, text: 'refused' } as const;
    const { clusterId: _, ...sample } = makeSample({ seconds: 0, members: {}, endpoints: [{ endpoint, error }] });
    return createMonitor({ windowSeconds: 5 }).push(sample);
  };

  test.each<[ErrorCode, string]>([
    ['user-required', 'Authentication is required, but no user was given (--user): nothing was measured.'],
    ['wrong-password', 'The user or password is wrong (--user): nothing was measured.'],
  ])('%s', (code, headline) => {
    const view = makeErrorView(code);
    expect(getDiagnosis(view)).toMatchObject({ badge: { label: 'UNKNOWN' }, headline });
    expect(getDiagnosis(view).do.join()).toContain('--user');
    expect(listSeriousFindings(view)).toEqual(['access-denied cluster']);
    expect(assessCluster(view).exitCode).toBe(3);
  });
});

test('a withheld password is not mistaken for a missing user', () => {
  const text = 'etcdserver: user name is empty: no password is sent to http://10.0.0.2:2379 without TLS';
  expect(explainDenial({ kind: 'auth', code: 'password-withheld', text }).reason).toContain(
    'the password was not sent',
  );
});
