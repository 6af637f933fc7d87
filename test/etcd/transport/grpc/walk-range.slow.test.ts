import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { EtcdError } from '../../../../src/etcd/transport/etcd-error.ts';
import { toPrefixRange, unboundedKey } from '../../../../src/etcd/transport/grpc/key-ranges.ts';
import { type FetchPage, walkRange } from '../../../../src/etcd/transport/grpc/walk-range.ts';

type Found = { readonly key: Uint8Array; readonly value: Uint8Array };

/** Walks keys on a fake etcd and measures the cost. `more` is added to each count to simulate a large range. */
async function walk(given: readonly Buffer[], { prefix = '', valueBytes = 0, more = 0 } = {}) {
  const keys = given.toSorted(Buffer.compare);
  const value = new Uint8Array(valueBytes);
  const cost = { requests: 0, counted: 0 };
  const findIndex = (key: Uint8Array) => {
    let [low, high] = [0, keys.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (Buffer.compare(keys[middle] as Buffer, key) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  };
  const ask: FetchPage<Found> = async ({ key, end, limit }) => {
    const from = findIndex(key);
    const count = (Buffer.compare(end, unboundedKey) === 0 ? keys.length : findIndex(end)) - from;
    cost.requests += 1;
    cost.counted += count;
    const kvs = keys.slice(from, from + Math.min(count, limit)).map((one) => ({ key: one, value }));
    if (kvs.length * valueBytes > 4 * 2 ** 20) throw new EtcdError('too-large', 'the response is larger than 4 MiB');
    return { kvs, more: count > limit, count: count && count + more };
  };
  const found: Uint8Array[] = [];
  for await (const page of walkRange(
    ask,
    prefix === '' ? { key: unboundedKey, end: unboundedKey } : toPrefixRange(prefix),
  ))
    found.push(...page.map(({ key }) => key));
  return { keys, found, ...cost };
}

test('yields every key once and in order, for arbitrary key bytes', async () => {
  const key = fc.array(fc.constantFrom(0, 1, 47, 48, 97, 254, 255), { minLength: 1, maxLength: 6 });
  const keySets = fc.uniqueArray(key, { selector: String, maxLength: 400, size: 'max' });
  const property = fc.property(
    keySets,
    fc.constantFrom('', '/'),
    fc.constantFrom(0, 600_000),
    async (all, prefix, valueBytes) => {
      const { keys, found } = await walk(
        all.map((one) => Buffer.from(one)),
        { prefix, valueBytes, more: 10_000 },
      );
      expect(found.join(' ')).toBe(keys.filter((one) => one.toString('latin1').startsWith(prefix)).join(' '));
    },
  );
  await fc.assert(property, { numRuns: 60 });
});

const makeScatteredName = (at: number) => (Math.imul(at + 1, 0x9e3779b1) >>> 0).toString(36);

test.each<[string, (at: number) => string]>([
  ['numbers', (at) => `/jobs/${at}`],
  ['one namespace', (at) => `/registry/events/shop/web-5d9c7-${makeScatteredName(at)}.17a9`],
  ['many small namespaces', (at) => `/registry/pods/team-${at % 900}/web-${makeScatteredName(at)}`],
  ['large namespaces', (at) => `/registry/pods/team-${at % 20}/a-long-name-of-a-deployment-${makeScatteredName(at)}`],
  [
    'resources',
    (at) => `/registry/${['events', 'pods', 'secrets'][at % 3]}/${makeScatteredName(at % 40)}/${makeScatteredName(at)}`,
  ],
])('with 100,000 keys (%s) etcd scans each key a few times, not once per page', async (_, name) => {
  const all = Array.from({ length: 100_000 }, (__, at) => Buffer.from(name(at)));
  const { found, requests, counted } = await walk(all);
  expect(found).toHaveLength(all.length);
  // Requesting the whole remaining range for each page would scan each key 200 times.
  expect(counted / all.length).toBeLessThan(10);
  expect(requests).toBeLessThan(3000);
});
