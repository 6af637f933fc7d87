import { expect, test } from 'vitest';
import { timeOf } from '../../../src/diagnostics/server-log/line.ts';

test('a time without a year resolves to its latest occurrence', () => {
  const now = new Date(2027, 0, 2).getTime();
  expect(timeOf('Dec 31 10:00:00 cp-1 etcd[1]: ', now)).toBe(new Date(2026, 11, 31, 10).getTime());
  expect(timeOf('2026-12-22T08:19:19.631123+0100')).toBe(Date.parse('2026-12-22T07:19:19.631Z'));
  expect(timeOf('no time')).toBeUndefined();
});
