import { expect, test } from 'vitest';
import { listForms, withDetails } from '../../src/model/core/message.ts';
import { plural } from '../../src/util/format.ts';

test('plural picks the form by count', () => {
  expect([0, 1, 2, 1200].map((count) => plural(count, '# member'))).toEqual([
    '0 members',
    '1 member',
    '2 members',
    '1,200 members',
  ]);
  expect([plural(['a'], 'is', 'are'), plural(['a', 'b'], 'is', 'are')]).toEqual(['is', 'are']);
  expect(plural(2, '# entry', '# entries')).toBe('2 entries');
});

test('shorter forms drop details from the end, and missing details are skipped', () => {
  expect(listForms(withDetails('cp-1 is down', ['refused', undefined, 'for 44s']))).toEqual([
    'cp-1 is down: refused, for 44s',
    'cp-1 is down: refused',
    'cp-1 is down',
  ]);
  expect(listForms(withDetails('cp-1 is down', []))).toEqual(['cp-1 is down']);
});
