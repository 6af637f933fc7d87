import { expect, test } from 'vitest';
import { sampleGroup } from '../../../src/etcd/keyspace/sample-group.ts';
import { toPrefixRange } from '../../../src/etcd/transport/grpc/key-ranges.ts';
import { createFakeMember, type StoredObject } from '../../tools/diagnostics/keyspace/fake-member.ts';

const prefix = '/registry/pods/';

/** Returns a seeded random number generator. */
function createRandom(seed: number) {
  let state = seed;
  const next = () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  };
  const word = (length: number): string =>
    length === 0 ? '' : word(length - 1) + 'bcdfghjklmnpqrstvwxz2456789'[Math.floor(next() * 27)];
  return { next, word };
}
type Random = ReturnType<typeof createRandom>;

/** Ways in which names and sizes correlate within a namespace. */
const kinds: Readonly<
  Record<string, (count: number, random: Random) => readonly (readonly [name: string, bytes: number])[]>
> = {
  'sizes in no order': (count, { next, word }) =>
    Array.from({ length: count }, () => [word(8), 100 + Math.round(next() * 900)] as const),
  'numbered names': (count, { next }) =>
    Array.from({ length: count }, (_, at) => [`o-${at}`, 100 + Math.round(next() * 900)] as const),
  'numbered names, of which the first ones are small': (count, { next }) =>
    Array.from(
      { length: count },
      (_, at) => [`o-${at}`, (at < count / 10 ? 300 : 800) + Math.round(next() * 100)] as const,
    ),
  'pods of deployments, each of one size': (count, { next, word }) =>
    Array.from({ length: Math.ceil(count / 15) }, () => ({
      name: word(6),
      bytes: 200 + Math.round(next() * 2000),
    })).flatMap(({ name, bytes }) => Array.from({ length: 15 }, () => [`${name}-${word(5)}`, bytes] as const)),
};

const cases = Object.keys(kinds).flatMap((kind) => [1, 4, 40].map((namespaces) => [kind, namespaces] as const));

test.each(cases)('with %s in %i namespaces the error margin meets its stated confidence', async (kind, namespaces) => {
  const random = createRandom(7);
  const trials = 150;
  let within = 0;
  for (let trial = 0; trial < trials; trial += 1) {
    const objects: StoredObject[] = [];
    const counts = Array.from({ length: namespaces }, (_, at) => {
      const factor = 0.5 + random.next();
      const some = kinds[kind]?.(Math.round((30 + random.next() * 100) * (namespaces > 4 ? 1 : 8)), random) ?? [];
      for (const [name, bytes] of some)
        objects.push({ key: Buffer.from(`${prefix}team-${at}/${name}`), valueBytes: Math.round(bytes * factor) });
      return { namespace: `team-${at}`, count: some.length };
    });
    const group = { resource: 'pods', prefix, count: objects.length, ranges: [toPrefixRange(prefix)] };
    const { bytes, error } = await sampleGroup(createFakeMember(objects).fetchKeys, group, counts, 24);
    const all = objects.reduce((sum, { key, valueBytes }) => sum + key.length + valueBytes, 0);
    if (Math.abs(bytes - all) <= error) within += 1;
  }
  // The stated confidence is 95%. At that rate, fewer than 130 hits in 150 trials occur once in 10,000 runs.
  expect(within).toBeGreaterThanOrEqual(130);
});
