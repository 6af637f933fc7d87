import { expect, test } from 'vitest';
import { describeDataGrowth } from '../../../src/model/actions/space.ts';
import { makeClusterView, makeMemberView, makeReadings } from '../views.ts';

const mebi = 2 ** 20;

/** What is said after 15 seconds in which so much was added to the data of each member. */
function saidAfter(addedBytes: number, writes: bigint): string {
  const look = (inUse: number, revision: bigint, seconds: number) => {
    const view = makeClusterView([
      makeMemberView('m1', { role: 'leader', readings: makeReadings({ dbInUseBytes: inUse, quotaBytes: 100 * mebi }) }),
    ]);
    return { ...view, revision, at: view.at + seconds * 1000 };
  };
  return describeDataGrowth(look(10 * mebi, 100n, 0), look(10 * mebi + addedBytes, 100n + writes, 15));
}

test('reports data growth with the time until full', () =>
  expect(saidAfter(5 * mebi, 400n)).toBe(
    'the data grows by 20M/min: without compaction it will be full again in 4m15s',
  ));

test('reports no growth for a few extra pages or without writes', () => {
  expect(saidAfter(100_000, 3n)).toBe('the data grows by less than 2.0M/min');
  expect(saidAfter(100_000, 0n)).toBe('the data is not growing');
});
