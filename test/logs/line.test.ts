import { expect, test } from 'vitest';
import { parseLogTime } from '../../src/logs/parse/log-entry.ts';

test('a time without a year resolves to its latest occurrence', () => {
  const now = new Date(2027, 0, 2).getTime();
  expect(parseLogTime('Dec 31 10:00:00 cp-1 etcd[1]: ', now)).toBe(new Date(2026, 11, 31, 10).getTime());
  expect(parseLogTime('2026-12-22T08:19:19.631123+0100')).toBe(Date.parse('2026-12-22T07:19:19.631Z'));
  expect(parseLogTime('no time')).toBeUndefined();
});
