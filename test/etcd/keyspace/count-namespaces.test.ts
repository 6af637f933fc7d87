import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { countByNamespace } from '../../../src/etcd/keyspace/count-namespaces.ts';
import type { FetchKeys } from '../../../src/etcd/keyspace/find-groups.ts';
import { sampleKeyspace } from '../../../src/etcd/keyspace/sample-keyspace.ts';
import { toPrefixRange } from '../../../src/etcd/transport/grpc/key-ranges.ts';
import { sumBy } from '../../../src/util/math.ts';
import { createFakeMember } from '../../tools/diagnostics/keyspace/fake-member.ts';

const prefix = '/registry/events/';
const toObjects = (start: string, length: number, valueBytes = 100) =>
  Array.from({ length }, (_, index) => ({ key: Buffer.from(`${start}${index}`), valueBytes }));

/** Each stored key stands for a thousand, so that ranges are split. */
function createScaledMember(counts: Readonly<Record<string, number>>) {
  const objects = Object.entries(counts).flatMap(([name, count]) => toObjects(`${prefix}${name}/`, count));
  const member = createFakeMember(objects);
  const fetchKeys: FetchKeys = async (request) => {
    const response = await member.fetchKeys(request);
    return { ...response, count: 1000 * response.count };
  };
  const range = { ...toPrefixRange(prefix), key: objects[0]?.key ?? Buffer.alloc(0) };
  return { fetchKeys, group: { resource: 'events', prefix, count: 1000 * objects.length, ranges: [range] } };
}

test('counts every namespace, with or without its Namespace object, and accounts for what a stop leaves out', async () => {
  const name = fc.stringMatching(/^[ab][ab0-]{0,3}$/);
  const counts = fc.dictionary(name, fc.integer({ min: 1, max: 20 }), { minKeys: 1, maxKeys: 60, size: 'max' });
  await fc.assert(
    fc.property(counts, fc.uniqueArray(name, { size: 'large' }), fc.nat(80), async (truth, names, checks) => {
      const { fetchKeys, group } = createScaledMember(truth);
      let calls = 0;
      const { namespaces, uncounted } = await countByNamespace(fetchKeys, group, names, () => ++calls > checks);
      for (const { namespace, count } of namespaces) expect(count).toBe(1000 * (truth[namespace] ?? 0));
      expect(sumBy([...namespaces, ...uncounted], ({ count }) => count)).toBe(group.count);
      if (calls <= checks) expect(namespaces).toHaveLength(Object.keys(truth).length);
    }),
  );
});

test('the sample names the resource and its namespace behind 900 namespaces and 500 custom resources', async () => {
  const spread = Array.from({ length: 900 }, (_, index) => `team-${100 + index}`);
  const { fetchKeys } = createFakeMember([
    ...spread.flatMap((name) => [
      ...toObjects(`/registry/namespaces/${name}`, 1),
      ...toObjects(`${prefix}${name}/`, 2),
    ]),
    ...Array.from({ length: 500 }, (_, index) => toObjects(`/registry/api${index}.example.com/things/a/`, 1)).flat(),
    ...toObjects(`${prefix}team-9990/`, 12_000, 1000),
    ...toObjects('/registry/secrets/ci/', 30),
  ]);
  // The fake member serves only bounded ranges.
  const bounded: FetchKeys = (range) => fetchKeys(range.end[0] === 0 ? { ...range, end: Buffer.of(255) } : range);
  const sample = await sampleKeyspace(bounded, 16 * 2 ** 20);
  expect(sample).toMatchObject({
    resource: 'events',
    prefix,
    keys: 13_800,
    namespace: { name: 'team-9990', keys: 12_000 },
    secretsNamespace: { name: 'ci', keys: 30 },
  });
  expect((sample?.totalBytes ?? 0) / 1e6).toBeCloseTo(12.7, 0);
});
