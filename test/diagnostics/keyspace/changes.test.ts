import { expect, test } from 'vitest';
import { parseKeyspaceBaseline } from '../../../src/diagnostics/keyspace/baseline.ts';
import { describeKeyChanges, diffKeyGroups } from '../../../src/diagnostics/keyspace/changes.ts';

const size = (bytes: number, error = 0) => ({ bytes, error, read: 20, largest: undefined });
const data = {
  at: '2026-12-22T08:00:00.000Z',
  keys: 160,
  databaseBytes: 1_000_000,
  resources: [
    { resource: 'pods', count: 100, size: { bytes: 10_000, error: 2000 } },
    { resource: 'events', count: 50, size: { bytes: 5000, error: 0 } },
    { resource: 'jobs', count: 10, size: { bytes: 1000, error: 0 } },
  ],
};
const earlier = parseKeyspaceBaseline(data) ?? expect.fail('this is a result of keyspace');
const now = [
  // More bytes, but no more than the estimates may be off.
  { resource: 'pods', count: 110, size: size(11_500, 1000) },
  // As many as before, and larger.
  { resource: 'events', count: 50, size: size(25_000) },
  { resource: 'leases', count: 5, size: size(500) },
];

test('sorts by growth and also reports removals', () => {
  const changes = diffKeyGroups(now, earlier).map(({ resource, keys, bytes }) => [resource, keys, Math.round(bytes)]);
  expect(changes).toEqual([
    ['events', 0, 20_000],
    ['pods', 10, 1045],
    ['leases', 5, 500],
    ['jobs', -10, -1000],
  ]);
});

test('the summary reports the amount, period and rate of change', () => {
  const at = Date.parse('2026-12-22T10:00:00.000Z');
  expect(describeKeyChanges(165, diffKeyGroups(now, earlier), earlier, { at, databaseBytes: 1_500_000 })).toBe(
    '+5 keys and +488K on disk in the 2h00m since the earlier count; events grew most: +20K (9.8K per hour)',
  );
});

test.each([
  undefined,
  null,
  {},
  { ...data, at: 'yesterday' },
  { ...data, keys: -1 },
  { ...data, resources: [{ resource: 'pods', count: '7' }] },
])('rejects other data as a baseline: %j', (other) => expect(parseKeyspaceBaseline(other)).toBeUndefined());
