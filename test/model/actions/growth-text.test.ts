import { expect, test } from 'vitest';
import { makeClusterView, makeMemberView, makeReadings } from '../../../lab/samples/views.ts';
import { describeDataGrowth } from '../../../src/model/actions/space.ts';

const MiB = 2 ** 20;

/** The growth text after each member's data grew by `addedBytes` in 15 seconds. */
function describeGrowthAfter(addedBytes: number, writes: bigint): string {
  const makeViewAt = (inUse: number, revision: bigint, seconds: number) => {
    const view = makeClusterView([
      makeMemberView('m1', { role: 'leader', readings: makeReadings({ dbInUseBytes: inUse, quotaBytes: 100 * MiB }) }),
    ]);
    return { ...view, revision, at: view.at + seconds * 1000 };
  };
  return describeDataGrowth(makeViewAt(10 * MiB, 100n, 0), makeViewAt(10 * MiB + addedBytes, 100n + writes, 15));
}

test('reports data growth with the time until full', () =>
  expect(describeGrowthAfter(5 * MiB, 400n)).toBe(
    'the data grows by 20M/min: without compaction it will be full again in 4m15s',
  ));

test('reports no growth for a few extra pages or without writes', () => {
  expect(describeGrowthAfter(100_000, 3n)).toBe('the data grows by less than 2.0M/min');
  expect(describeGrowthAfter(100_000, 0n)).toBe('the data is not growing');
});
