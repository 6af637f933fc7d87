import { describe, expect, test } from 'vitest';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { idOf, type MemberPlan, sampleOf, threeAt } from '../samples.ts';
import { becoming, holding, wentBack } from './troubles/went-back.ts';
import { all, samplesUntil, viewOf } from './views.ts';

function lineOne(samples: readonly ClusterSample[]): string {
  const { badge, headline } = getDiagnosis(viewOf(samples));
  return `${badge.label} ${headline}`;
}

const isTold = (samples: readonly ClusterSample[]) =>
  viewOf(samples).findings.some(({ check }) => check === 'went-back');
const over = (connectedMono: number, plan: MemberPlan): MemberPlan => ({
  ...plan,
  status: { ...plan.status, connectedMono },
});
const well = becoming([200, 171, 170], 8);

test('a rollback is the headline', () => {
  expect(wentBack.map(lineOne)).toEqual([
    'UNHEALTHY The revision dropped from 171 to 21: an older snapshot was restored.',
    'DEGRADED The key count dropped from 170 to 20: an older snapshot was restored.',
    'NOTICE The key count dropped from 170 to 3: they were deleted.',
    'DEGRADED The number of voters dropped from 3 to 1: a new cluster was forced.',
  ]);
});

test('a rollback says what must be restarted', () => {
  expect(getDiagnosis(viewOf(becoming([5, 21, 20]))).do[0]).toMatch(/^Restart every etcd client.*kube-apiserver/);
});

test('detects a rollback across an outage, and with new ids at the same addresses', () => {
  const silent = [10, 12, 14].map((at) => threeAt(at, { a: 'down', b: 'down', c: 'down' }));
  const empty = holding(16, 4, 1, 0);
  const a = { ...empty, id: 'f00d', status: { ...empty.status, leaderId: 'f00d' } };
  const restored = sampleOf({ seconds: 16, clusterId: '5', members: { a } });
  expect(lineOne([...well, ...silent, restored])).toBe(
    'UNHEALTHY The revision dropped from 171 to 1: the database is empty.',
  );
});

test('detects a forced new cluster even if its member list arrives one sample late', () => {
  const a = (at: number) => over(2, holding(at, 203, 171, 170));
  const samples = [
    ...well,
    threeAt(10, { a: a(10), b: 'down', c: 'down' }),
    sampleOf({ seconds: 12, members: { a: a(12) } }),
  ];
  expect(lineOne(samples)).toContain('The number of voters dropped from 3 to 1');
});

describe('no rollback is reported', () => {
  test('when another cluster on different hosts responds', () => {
    const plan = holding(10, 4, 1, 0);
    const d = { ...plan, status: { ...plan.status, leaderId: idOf('d') } };
    expect(isTold([...well, sampleOf({ seconds: 10, clusterId: '5', members: { d } })])).toBe(false);
  });
  test('when only a lagging follower responds', () => {
    expect(isTold([...well, threeAt(10, { a: 'down', b: holding(10, 100, 71, 70), c: 'down' })])).toBe(false);
  });
  test('when the leader has unapplied entries', () => {
    const status = { raftIndex: 205n, appliedIndex: 150n, revision: 121n };
    expect(isTold([...well, threeAt(10, { a: { status }, b: 'down', c: 'down' })])).toBe(false);
  });
  test('when only a partitioned leader responds', () => {
    const ahead = holding(10, 300, 271, 270);
    const b = { ...ahead, status: { ...ahead.status, leaderId: idOf('b'), term: 99n } };
    const a = holding(10, 200, 171, 170);
    expect(isTold([...well, threeAt(10, { a, b, c: b }), threeAt(12, { a, b: 'down', c: 'down' })])).toBe(false);
  });
  test('when two members are removed between samples', () => {
    const before = samplesUntil(
      8,
      all((at) => over(1, holding(at, 200, 171, 170))),
    );
    expect(isTold([...before, sampleOf({ seconds: 10, members: { a: over(1, holding(10, 202, 171, 170)) } })])).toBe(
      false,
    );
  });
  test('when a benchmark deletes its own keys', () => {
    const keys = (at: number) => (at > 4 && at < 12 ? 50_000 : 170);
    expect(
      isTold(
        samplesUntil(
          20,
          all((at) => holding(at, 200 + at, 171 + at, keys(at))),
        ),
      ),
    ).toBe(false);
  });
});

describe('a rollback report', () => {
  const course = (later: (at: number) => MemberPlan) =>
    samplesUntil(
      30,
      all((at) =>
        at < 10 ? over(1, holding(at, 200, 171, 170)) : at < 20 ? over(2, holding(at, 5, 21, 20)) : later(at),
      ),
    );
  test('does not clear when writes pass the old revision', () => {
    expect(isTold(course((at) => over(2, holding(at, 400, 416, 20))))).toBe(true);
  });
  test('clears when the newest data is restored', () => {
    expect(isTold(course((at) => over(3, holding(at, 5, 171, 170))))).toBe(false);
  });
  test('clears after ten minutes at most', () => {
    expect([600, 620].map((seconds) => isTold(becoming([5, 21, 20], seconds)))).toEqual([true, false]);
  });
});
