import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  type ClusterCandidate,
  isClearlyIntended,
  isLikelier,
  shouldSwitchCluster,
} from '../../../src/model/sample/intended-cluster.ts';

const real: ClusterCandidate = { endpoints: 3, voters: 3, revision: 31n };

test.each<[string, ClusterCandidate, ClusterCandidate]>([
  ['an empty one beside it', real, { endpoints: 1, voters: 1, revision: 1n }],
  [
    'one endpoint each, and one cluster has keys',
    { endpoints: 1, voters: 1, revision: 6n },
    { endpoints: 1, voters: 1, revision: 1n },
  ],
  ['a client writes to the stray one', { ...real, revision: 90_000n }, { endpoints: 1, voters: 1, revision: 812n }],
  ['the revisions are not known', { endpoints: 1, voters: 3 }, { endpoints: 1, voters: 1 }],
])('the intended cluster is unambiguous: %s', (_, meant, other) => {
  expect(isClearlyIntended(meant, other)).toBe(true);
  expect(isLikelier(meant, other)).toBe(true);
  expect(isClearlyIntended(other, meant)).toBe(false);
});

test.each<[string, ClusterCandidate, ClusterCandidate]>([
  ['alike', { endpoints: 1, voters: 3, revision: 5_000n }, { endpoints: 1, voters: 3, revision: 5_200n }],
  [
    'a new one is larger than the one with the data',
    { endpoints: 2, voters: 3, revision: 1n },
    { endpoints: 1, voters: 3, revision: 9_000n },
  ],
  ['means no data', {}, {}],
])('the intended cluster is ambiguous: %s', (_, one, other) => {
  expect([isClearlyIntended(one, other), isClearlyIntended(other, one)]).toEqual([false, false]);
});

test('the selection never alternates between two clusters', async () => {
  const known = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: undefined });
  const endpoints = known(fc.nat(3));
  const lasting = fc.record({ voters: known(fc.integer({ min: 1, max: 5 })), revision: known(fc.bigInt(1n, 200n)) });
  await fc.assert(
    fc.property(lasting, lasting, fc.tuple(endpoints, endpoints, endpoints, endpoints), (one, other, [a, b, c, d]) => {
      const there = shouldSwitchCluster({ ...one, endpoints: a }, { ...other, endpoints: b });
      const back = shouldSwitchCluster({ ...other, endpoints: c }, { ...one, endpoints: d });
      expect(there && back).toBe(false);
    }),
  );
});
