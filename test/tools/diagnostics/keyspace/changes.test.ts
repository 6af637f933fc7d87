import { expect, test } from 'vitest';
import { parseKeyspaceBaseline } from '../../../../src/tools/diagnostics/keyspace/baseline.ts';
import { describeKeyChanges, diffKeyGroups } from '../../../../src/tools/diagnostics/keyspace/changes.ts';

const makeSize = (bytes: number, error = 0) => ({
  bytes,
  error,
  minBytes: error === 0 ? bytes : 100,
  maxBytes: error === 0 ? bytes : 1_000_000,
  sample: { bytes, error },
});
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
  // The size grew, but within the error of the estimates.
  { resource: 'pods', count: 110, size: makeSize(11_500, 1000) },
  // The count is unchanged, but the size grew.
  { resource: 'events', count: 50, size: makeSize(25_000) },
  { resource: 'leases', count: 5, size: makeSize(500) },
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
    '+5 keys and +488K on disk in the 2h00m since the earlier count; events probably grew most: ~+20K (9.8K per hour)',
  );
});

const withOutliers = { ...makeSize(90_000), sample: { bytes: 5000, error: 0 } };

test.each([
  ['two full reads', makeSize(5000), withOutliers, 85_000, true],
  ['a full read by an older release', { bytes: 5000, error: 0, read: 50 }, withOutliers, 85_000, true],
  ["an older release's sample that missed outliers", { bytes: 5000, error: 0, read: 8 }, withOutliers, 0, false],
  ['a full read, then a sample that misses outliers', withOutliers, makeSize(5000, 10), 0, false],
  ['two samples that differ', makeSize(5000, 10), makeSize(9000, 10), 4000, false],
  ['no earlier size', undefined, makeSize(5000), 0, false],
  ['no current size', makeSize(5000), undefined, 0, false],
])('the size change with %s', (_, before, after, bytes, isExact) => {
  const group = { resource: 'secrets', count: 50 };
  const baseline = parseKeyspaceBaseline({ ...data, resources: [{ ...group, size: before }] });
  expect(diffKeyGroups([{ ...group, size: after }], baseline)).toMatchObject([{ bytes, isExact }]);
});

test.each([
  undefined,
  null,
  {},
  { ...data, at: 'yesterday' },
  { ...data, keys: -1 },
  { ...data, resources: [{ resource: 'pods', count: '7' }] },
])('rejects other data as a baseline: %j', (other) => expect(parseKeyspaceBaseline(other)).toBeUndefined());
