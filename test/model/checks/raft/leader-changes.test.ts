import { expect, test } from 'vitest';
import { makePage, toMemberId } from '../../../../lab/samples/samples.ts';
import type { Thresholds } from '../../../../src/model/metrics/thresholds.ts';
import { listFindingsFor, listUnmeasuredFor, sampleEvery } from '../check-findings.ts';

const family = 'etcd_server_leader_changes_seen_total';

/** The leader changes at each of these seconds. */
const planLeaderChanges = (times: readonly number[]) => (at: number) => {
  const changes = times.filter((time) => time <= at).length;
  const leader = changes % 2 === 0 ? 'a' : 'b';
  const member = {
    status: { leaderId: toMemberId(leader), term: BigInt(2 + changes) },
    page: makePage(at, { [family]: 3 + changes }),
  };
  return { a: member, b: member, c: member };
};
const listLeaderFindings = (seconds: number, times: readonly number[], thresholds?: Thresholds) =>
  listFindingsFor('leader-changes', sampleEvery(10, seconds, planLeaderChanges(times)), thresholds);

test("uses the check's thresholds unless its metric's override them", () => {
  expect(listLeaderFindings(120, [20, 40])).toEqual([]);
  expect(listLeaderFindings(90, [20, 40], { checks: { 'leader-changes': { warning: 2 } } })).toMatchObject([
    { severity: 'warning', value: 2, threshold: 2, text: '2 leader changes in 15 min (your threshold)' },
  ]);
  expect(listLeaderFindings(90, [20, 40], { metrics: { leaderChanges: { critical: 1 } } })).toMatchObject([
    { severity: 'critical', threshold: 1 },
  ]);
});

test('a critical threshold can use a five-minute window, as in the Go etcdoc', () => {
  const five = { checks: { 'leader-changes': { critical: 3, criticalWithinSeconds: 300 } } };
  expect(listLeaderFindings(110, [20, 40, 60], five)).toMatchObject([
    { severity: 'critical', value: 3, threshold: 3, text: '3 leader changes in 5 min (your threshold)' },
  ]);
  expect(listLeaderFindings(400, [20, 40, 60], five)).toEqual([]);
  expect(listLeaderFindings(400, [20, 40, 200, 350], five)).toMatchObject([
    { severity: 'warning', value: 4, text: '4 leader changes in 15 min' },
  ]);
});

test('settled leadership drops to info, sooner after rapid changes than after slow ones', () => {
  expect(listLeaderFindings(110, [10, 20, 30, 40, 50])).toMatchObject([
    { severity: 'info', text: '5 leader changes in 15 min, none for 1m00s' },
  ]);
  expect(listLeaderFindings(100, [10, 20, 30, 40, 50])).toMatchObject([{ severity: 'warning' }]);
  expect(listLeaderFindings(600, [10, 110, 210, 310])).toMatchObject([{ severity: 'warning' }]);
  expect(listLeaderFindings(610, [10, 110, 210, 310])).toMatchObject([{ severity: 'info' }]);
});

test('needs 15 minutes of history unless the lifetime count is below the threshold', () => {
  const planChangeCount = (count: number) => (at: number) => ({
    ...{ a: { page: makePage(at, { [family]: count }) }, b: { page: makePage(at, { [family]: count }) } },
    c: { page: makePage(at, { [family]: count }) },
  });
  expect(listUnmeasuredFor('leader-changes', sampleEvery(5, 5, planChangeCount(4)))).toMatchObject([
    { subject: 'cluster', text: 'needs 14m55s more history', secondsLeft: 895 },
  ]);
  expect(listUnmeasuredFor('leader-changes', sampleEvery(5, 900, planChangeCount(4)))).toEqual([]);
  expect(listUnmeasuredFor('leader-changes', sampleEvery(5, 5, planChangeCount(3)))).toEqual([]);
});

test('does not pass on the count of one member, which can have missed the elections', () => {
  const planCounts = (at: number) => ({
    ...{ a: { page: makePage(at, { [family]: 9 }) }, b: { page: makePage(at, { [family]: 9 }) } },
    c: { page: makePage(at, { [family]: 1 }) },
  });
  expect(listUnmeasuredFor('leader-changes', sampleEvery(5, 5, planCounts))).toHaveLength(1);
});
