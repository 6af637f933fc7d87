import { expect, test } from 'vitest';
import { createKeyStats } from '../../../src/tools/inspect/database/key-stats.ts';
import { makeKeyBucket } from './buckets.ts';

test('counts the keys of a namespace beyond the limit for their resource', () => {
  const stats = createKeyStats({ resources: 10, namespaced: 2 });
  const keys = ['pods/a/1', 'pods/b/1', 'pods/c/1', 'events/c/1', 'events/d/1', 'pods/a/2', 'minions/1'];
  for (const [key, value] of makeKeyBucket(keys.map((name) => ({ key: `/registry/${name}`, value: 'v' }))))
    stats.add(key, value);
  const places = stats.result().places.map((place) => `${place.resource} ${place.namespace ?? '-'} ${place.keys}`);
  expect(places.toSorted()).toEqual(['events (others) 2', 'nodes - 1', 'pods (others) 1', 'pods a 2', 'pods b 1']);
});
