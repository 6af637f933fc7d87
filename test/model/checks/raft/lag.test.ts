import { describe, expect, test } from 'vitest';
import { type MemberPlan, makePage, sampleCluster } from '../../../../lab/samples/samples.ts';
import type { Thresholds } from '../../../../src/model/metrics/thresholds.ts';
import { listFindingsFor, sampleEvery } from '../check-findings.ts';

test('follower-lag', () => {
  const at = (behind: bigint, plan: MemberPlan = {}, thresholds?: Thresholds) =>
    listFindingsFor(
      'follower-lag',
      [
        sampleCluster(0, {
          a: { status: { raftIndex: 100_000n } },
          b: { status: { raftIndex: 100_000n } },
          c: { ...plan, status: { raftIndex: 100_000n - behind } },
        }),
      ],
      thresholds,
    );
  expect(at(2000n)).toMatchObject([{ severity: 'warning', subjectName: 'c', text: 'raft lag 2k entries > 1k' }]);
  expect(at(9000n)).toMatchObject([{ severity: 'critical' }]);
  expect(at(12n)).toEqual([]);
  expect(at(12n, {}, { checks: { 'follower-lag': { critical: 10 } } })).toMatchObject([
    { severity: 'critical', threshold: 10 },
  ]);
  expect(at(12n, {}, { metrics: { raftIndexLag: { warning: 10 } } })).toMatchObject([{ severity: 'warning' }]);
  expect(at(9000n, { learner: true })).toEqual([]);
});

describe('revision-lag', () => {
  const sampleLag = (revisions: bigint, applied: bigint) =>
    sampleEvery(2, 4, (at) => ({
      a: { status: { revision: 800_000n, raftIndex: 900_000n, appliedIndex: 900_000n }, page: makePage(at) },
      b: { status: { revision: 800_000n, raftIndex: 900_000n, appliedIndex: 900_000n }, page: makePage(at) },
      c: {
        status: { revision: 800_000n - revisions, raftIndex: 900_000n, appliedIndex: 900_000n - applied },
        page: makePage(at),
      },
    }));
  test('the same log with different revisions means that the data diverged', () =>
    expect(listFindingsFor('revision-lag', sampleLag(700_000n, 0n))).toMatchObject([
      { severity: 'critical', subjectName: 'c', text: expect.stringContaining('its data differs') },
    ]));
  test('a follower that applies later is only lagging, and small lag is ignored', () => {
    expect(listFindingsFor('revision-lag', sampleLag(3000n, 3100n))).toMatchObject([{ severity: 'warning' }]);
    expect(listFindingsFor('revision-lag', sampleLag(400n, 400n))).toEqual([]);
  });
});
