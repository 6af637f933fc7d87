import { expect, test } from 'vitest';
import { sampleCluster, toMemberId } from '../../../lab/samples/samples.ts';
import { evaluateSamples } from '../checks/check-findings.ts';

/** The number of leader changes counted when all members report these leaders and terms in sequence. */
function countLeaderChanges(...reports: readonly (readonly [leader: string, term: bigint])[]): number {
  const samples = reports.map(([leader, term], at) => {
    const plan = { status: { leaderId: toMemberId(leader), term } };
    return sampleCluster(2 * at, { a: plan, b: plan, c: plan });
  });
  return evaluateSamples(samples).leader.changes;
}

test('a new leader whose term arrives a sample later is one change', () => {
  expect(countLeaderChanges(['a', 2n], ['b', 2n], ['b', 3n])).toBe(1);
});

test('re-electing the same leader counts as a separate change', () => {
  expect(countLeaderChanges(['a', 2n], ['b', 3n], ['b', 4n])).toBe(2);
  expect(countLeaderChanges(['a', 2n], ['b', 2n], ['b', 3n], ['b', 4n])).toBe(2);
});
