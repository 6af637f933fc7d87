import { expect, test } from 'vitest';
import { assessLargest } from '../../../../src/tools/diagnostics/keyspace/keyspace.ts';

const assessSizes = (...mebi: number[]) =>
  assessLargest(mebi.map((one) => ({ key: `/k${one}`, bytes: one * 1024 * 1024 })));

test('warns about an object near the request size limit, but not the largest ConfigMap', () => {
  expect(assessSizes(0.1, 1.3).warning).toBe('/k1.3 1.3M is near the request size limit of 1.5 MiB');
  expect(assessSizes(1.01).warning).toBeUndefined();
  expect(assessSizes().notes.filter(Boolean)).toEqual([]);
});

test('a larger object implies a different request limit', () => {
  const { warning, notes } = assessSizes(1.3, 4);
  expect(warning).toBeUndefined();
  expect(notes.join()).toContain('. Check --max-request-bytes');
});
