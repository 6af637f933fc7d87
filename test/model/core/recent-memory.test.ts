import { expect, test } from 'vitest';
import { memoizeRecent } from '../../../src/util/collections.ts';

test('caches results only for the most recent objects', () => {
  const samples = [{ at: 0 }, { at: 1 }, { at: 2 }] as const;
  const made: number[] = [];
  const read = memoizeRecent(({ at }: { readonly at: number }) => made.push(at), 2);
  for (const sample of [...samples, samples[1], samples[2], samples[0]]) read(sample);
  expect(made).toEqual([0, 1, 2, 0]);
});
