import { describe, expect, test } from 'vitest';
import { type MemberPlan, makeSample, sampleCluster, toMemberId } from '../../../../lab/samples/samples.ts';
import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import { formatBriefReport } from '../../../../src/report/check-text.ts';
import { rollbacks, simulateStoreChange, withStore } from '../cases/rollbacks.ts';
import { makeView, planAll, simulateSamples } from '../views.ts';

function formatStatusLine(samples: readonly ClusterSample[]): string {
  const { badge, headline } = getDiagnosis(makeView(samples));
  return `${badge.label} ${headline}`;
}

const isRollbackReported = (samples: readonly ClusterSample[]) =>
  makeView(samples).findings.some(({ check }) => check === 'went-back');
const withConnection = (connectedMono: number, plan: MemberPlan): MemberPlan => ({
  ...plan,
  status: { ...plan.status, connectedMono },
});
const healthySamples = simulateStoreChange([200, 171, 170], 8);

test('a rollback is the headline', () => {
  expect(rollbacks.map(formatStatusLine)).toEqual([
    'UNHEALTHY The revision dropped from 171 to 21.',
    'DEGRADED The key count dropped from 170 to 20.',
    'NOTICE The key count dropped from 170 to 3: they were deleted.',
    'DEGRADED The number of voters dropped from 3 to 1.',
  ]);
});

test('a rollback says what must be restarted', () => {
  expect(getDiagnosis(makeView(simulateStoreChange([5, 21, 20]))).do[0]).toMatch(
    /^Restart every etcd client.*kube-apiserver/,
  );
});

test('detects a rollback across an outage, and with new ids at the same addresses', () => {
  const silent = [10, 12, 14].map((at) => sampleCluster(at, { a: 'down', b: 'down', c: 'down' }));
  const empty = withStore(16, 4, 1, 0);
  const a = { ...empty, id: 'f00d', status: { ...empty.status, leaderId: 'f00d' } };
  const restored = makeSample({ seconds: 16, clusterId: '5', members: { a } });
  expect(formatStatusLine([...healthySamples, ...silent, restored])).toBe(
    'UNHEALTHY The revision dropped from 171 to 1: the database is empty.',
  );
});

test('detects a forced new cluster even if its member list arrives one sample late', () => {
  const a = (at: number) => withConnection(2, withStore(at, 203, 171, 170));
  const samples = [
    ...healthySamples,
    sampleCluster(10, { a: a(10), b: 'down', c: 'down' }),
    makeSample({ seconds: 12, members: { a: a(12) } }),
  ];
  expect(formatStatusLine(samples)).toContain('The number of voters dropped from 3 to 1');
});

describe('no rollback is reported', () => {
  test('when another cluster on different hosts responds', () => {
    const plan = withStore(10, 4, 1, 0);
    const d = { ...plan, status: { ...plan.status, leaderId: toMemberId('d') } };
    expect(isRollbackReported([...healthySamples, makeSample({ seconds: 10, clusterId: '5', members: { d } })])).toBe(
      false,
    );
  });
  test('when only a lagging follower responds', () => {
    expect(
      isRollbackReported([
        ...healthySamples,
        sampleCluster(10, { a: 'down', b: withStore(10, 100, 71, 70), c: 'down' }),
      ]),
    ).toBe(false);
  });
  test('when the leader has unapplied entries', () => {
    const status = { raftIndex: 205n, appliedIndex: 150n, revision: 121n };
    expect(isRollbackReported([...healthySamples, sampleCluster(10, { a: { status }, b: 'down', c: 'down' })])).toBe(
      false,
    );
  });
  test('when only a partitioned leader responds', () => {
    const ahead = withStore(10, 300, 271, 270);
    const b = { ...ahead, status: { ...ahead.status, leaderId: toMemberId('b'), term: 99n } };
    const a = withStore(10, 200, 171, 170);
    expect(
      isRollbackReported([
        ...healthySamples,
        sampleCluster(10, { a, b, c: b }),
        sampleCluster(12, { a, b: 'down', c: 'down' }),
      ]),
    ).toBe(false);
  });
  test('when two members are removed between samples', () => {
    const before = simulateSamples(
      8,
      planAll((at) => withConnection(1, withStore(at, 200, 171, 170))),
    );
    expect(
      isRollbackReported([
        ...before,
        makeSample({ seconds: 10, members: { a: withConnection(1, withStore(10, 202, 171, 170)) } }),
      ]),
    ).toBe(false);
  });
  test('when a benchmark deletes its own keys', () => {
    const keys = (at: number) => (at > 4 && at < 12 ? 50_000 : 170);
    expect(
      isRollbackReported(
        simulateSamples(
          20,
          planAll((at) => withStore(at, 200 + at, 171 + at, keys(at))),
        ),
      ),
    ).toBe(false);
  });
});

describe('a rollback report', () => {
  const simulateSequence = (later: (at: number) => MemberPlan) =>
    simulateSamples(
      30,
      planAll((at) =>
        at < 10
          ? withConnection(1, withStore(at, 200, 171, 170))
          : at < 20
            ? withConnection(2, withStore(at, 5, 21, 20))
            : later(at),
      ),
    );
  test('does not clear when writes pass the old revision', () => {
    expect(isRollbackReported(simulateSequence((at) => withConnection(2, withStore(at, 400, 416, 20))))).toBe(true);
  });
  test('clears when the newest data is restored', () => {
    expect(isRollbackReported(simulateSequence((at) => withConnection(3, withStore(at, 5, 171, 170))))).toBe(false);
  });
  test('clears after ten minutes at most', () => {
    expect([600, 620].map((seconds) => isRollbackReported(simulateStoreChange([5, 21, 20], seconds)))).toEqual([
      true,
      false,
    ]);
  });
});

test('check reports a cluster that lacks the local data, and does not advise a start or a replacement', () => {
  const otherHistory = { memberId: toMemberId('c'), revision: 188, conflict: 'never-joined' } as const;
  const samples = simulateSamples(30, () => ({ c: 'down' })).map((sample) => ({
    ...sample,
    diagnostics: { otherHistory },
  }));
  const report = formatBriefReport(makeView(samples, { distribution: 'systemd' }), { failOn: 'warning' });
  expect(report).toMatch(/^UNHEALTHY: AT RISK\. The cluster \(revision 900\) lacks the data of c \(revision\s+188\)/);
  expect(report).toContain('etcdoc rescue quorum');
  expect(report).not.toMatch(/systemctl start|rescue member/);
});
