import { crc32 } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { toPrefixRange } from '../../../../src/etcd/transport/grpc/key-ranges.ts';
import { runToEnd } from '../../../../src/system/progress.ts';
import { isProvenLargest, measureGroups } from '../../../../src/tools/diagnostics/keyspace/measure-groups.ts';
import { sum } from '../../../../src/util/math.ts';
import { createFakeMember, sumSizes } from './fake-member.ts';

const MiB = 2 ** 20;
const ample = { bytes: 1024 * MiB, keys: 50_000, ms: Number.POSITIVE_INFINITY };
const repeat = (length: number, bytes: number) => Array.from({ length }, () => bytes);

/** Each resource is a list of value sizes in key order. Without `overhead`, the database size is unknown. */
async function measure(resources: readonly (readonly number[])[], budget?: typeof ample, overhead?: number) {
  const stored = resources.map((sizes, index) => {
    const prefix = `/registry/r${index}/`;
    const toNamespace = (at: number) => `ns-${1000 + Math.floor(at / 40)}`;
    const objects = sizes.map((valueBytes, at) => ({
      key: Buffer.from(`${prefix}${toNamespace(at)}/o-${10_000 + at}`),
      valueBytes,
    }));
    const namespaces = [...Map.groupBy(sizes.keys(), toNamespace)].map(([namespace, { length: count }]) => ({
      namespace,
      count,
    }));
    return { resource: `r${index}`, prefix, count: sizes.length, ranges: [toPrefixRange(prefix)], namespaces, objects };
  });
  const truths = stored.map(({ objects }) => sumSizes(objects));
  const { fetchKeys, cost } = createFakeMember(stored.flatMap(({ objects }) => objects));
  const fetchInUseBytes = async () => (overhead === undefined ? undefined : sum(truths) + overhead);
  const { groups } = await runToEnd(measureGroups(fetchKeys, stored, fetchInUseBytes, budget));
  return { groups, truths, cost, proven: groups.findIndex((group) => isProvenLargest(group, groups)) };
}

const skewedSizes = fc
  .record({
    shape: fc.constantFrom('uniform', 'scattered', 'clustered', 'heavyTail'),
    length: fc.integer({ min: 1, max: 500 }),
    small: fc.integer({ min: 0, max: 4000 }),
    huge: fc.integer({ min: 100_000, max: 1_500_000 }),
    outliers: fc.integer({ min: 1, max: 12 }),
    seed: fc.nat(),
  })
  .map(({ shape, length, small, huge, outliers, seed }) =>
    Array.from({ length }, (_, at) => {
      const random = (crc32(`${at}/${seed}`) + 1) / 2 ** 32;
      return {
        uniform: small,
        scattered: random < outliers / length ? huge : small,
        clustered: (at + seed) % length < outliers ? huge : small,
        heavyTail: Math.min(huge, Math.round(small / random ** 1.2)),
      }[shape];
    }),
  );
const keyspaces = fc.array(skewedSizes, { minLength: 1, maxLength: 5 });

test('the range covers the true size, and a proven largest resource is the largest, with any budget', () =>
  fc.assert(
    fc.property(
      keyspaces,
      fc.record({ bytes: fc.nat(16 * MiB), keys: fc.nat(1500) }),
      fc.option(fc.nat(8 * MiB), { nil: undefined }),
      async (resources, budget, overhead) => {
        const { groups, truths, proven } = await measure(resources, { ...ample, ...budget }, overhead);
        for (const [index, truth] of truths.entries()) {
          const size = groups[index]?.size;
          if (size === undefined) continue;
          expect(size.minBytes).toBeLessThanOrEqual(truth);
          expect(size.maxBytes).toBeGreaterThanOrEqual(truth);
          expect(Math.abs(size.bytes - truth)).toBeLessThanOrEqual(size.error);
        }
        if (proven >= 0) expect(truths[proven]).toBe(Math.max(...truths));
      },
    ),
    { numRuns: 200 },
  ));

test('sizes are exact if the keyspace fits the budget', () =>
  fc.assert(
    fc.property(keyspaces, async (resources) => {
      const { groups, truths, proven } = await measure(resources, ample, 0);
      expect(groups.map(({ size }) => size)).toMatchObject(truths.map((bytes) => ({ bytes, error: 0 })));
      expect(truths[proven]).toBe(Math.max(...truths));
    }),
    { numRuns: 50 },
  ));

test('measures a resource with one huge object behind a hundred with more keys', async () => {
  expect((await measure([...repeat(100, 0).map(() => repeat(20, 10)), [MiB]], ample, 0)).proven).toBe(100);
});

test('reads a resource with too many keys only until it is proven the largest', async () => {
  const { proven, cost } = await measure([repeat(6000, 1000), repeat(200, 1000)], { ...ample, keys: 5000 }, MiB);
  expect(proven).toBe(0);
  expect(cost.bytes).toBeLessThan(MiB);
});

test('limits the bytes in total and the keys per request on a huge database', async () => {
  const resources = repeat(30, 0).map(() => [...repeat(100, 10), ...repeat(200, 1.4 * 1e6)]);
  const { cost, proven } = await measure(resources, undefined, 0);
  expect(cost.bytes).toBeLessThan(108 * MiB);
  expect(cost.maxKeys).toBe(32);
  expect(proven).toBe(-1);
});

test('keeps the estimate and bounds when the time is up', async () => {
  const { groups, truths } = await measure([repeat(500, 1000)], { ...ample, ms: -1 }, 0);
  expect(groups[0]?.size).toMatchObject({ bytes: truths[0], maxBytes: truths[0] });
  expect(groups[0]?.size?.read).toBeLessThan(100);
});

test('an object that is too large to receive counts with its minimum size', async () => {
  const { groups, truths, proven } = await measure([[10, 9 * MiB, 10], [MiB]], ample, 0);
  expect(groups[0]?.size).toMatchObject({ read: 3, maxBytes: truths[0], largest: { isLowerBound: true } });
  expect(proven).toBe(0);
});
