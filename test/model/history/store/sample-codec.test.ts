import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { sampleCluster } from '../../../../lab/samples/samples.ts';
import { packBlock, unpackValue } from '../../../../src/model/history/store/sample-codec.ts';
import { createShape } from '../../../../src/model/sample/metric-set.ts';

const number = fc.oneof(
  fc.double(),
  fc.integer(),
  fc.maxSafeInteger(),
  fc.constantFrom(0, -0, 2 ** 50 - 1, 1 - 2 ** 50),
);
const shapes = [createShape(['a', 'b', 'c']), createShape(['a', 'b', 'd'])];
const metricSet = fc.record(
  {
    shape: fc.constantFrom(...shapes),
    values: fc.array(number, { minLength: 3, maxLength: 3 }).map((values) => Float64Array.from(values)),
  },
  { noNullPrototype: true },
);
const { value } = fc.letrec((tie) => ({
  value: fc.oneof(
    { depthSize: 'small' },
    number,
    fc.bigInt(),
    fc.bigInt(-9n, 9n),
    fc.constantFrom(undefined, null, true, false, '', 'a', '["a"]', '\0["a"]'),
    metricSet,
    fc.array(tie('value'), { maxLength: 3 }),
    fc.dictionary(fc.constantFrom('a', 'b', 'values', 'constructor'), tie('value'), { noNullPrototype: true }),
  ),
}));

test('any value round-trips against any base', async () => {
  await fc.assert(
    fc.property(value, fc.array(value), (base, values) => {
      const block = packBlock(base, values);
      const unpacked = values.map((_, index) => unpackValue(block, index));
      expect({ unpacked }).toEqual({ unpacked: values });
    }),
    { numRuns: 500 },
  );
});

test('a packed sample is small, and shares its shape and unchanged parts', () => {
  const [base, next] = [sampleCluster(0), sampleCluster(2)];
  const block = packBlock(base, [next]);
  const [member] = unpackValue(block, 0).members;
  expect(unpackValue(block, 0)).toStrictEqual(next);
  expect(member?.metrics?.set.shape).toBe(next.members[0]?.metrics?.set.shape);
  expect(member?.peerUrls).toBe(base.members[0]?.peerUrls);
  expect(block.bytes.length).toBeLessThan(1500);
});

test('a block can be larger than the initial buffer', () => {
  const values = Array.from({ length: 20_000 }, (_, index) => index / 3);
  expect(unpackValue(packBlock<number[]>([], [values]), 0)).toEqual(values);
});
