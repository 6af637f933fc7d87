import { expect, test } from 'vitest';
import { computeBackoffMs, parseRetryAfter } from '../../../src/daemon/outputs/delivery.ts';

const bounds = { minBackoffMs: 1_000, maxBackoffMs: 60_000 };

test('delays double up to the maximum', () => {
  expect([1, 2, 3, 6, 7, 500].map((failures) => computeBackoffMs(failures, bounds, 1))).toEqual([
    1_000, 2_000, 4_000, 32_000, 60_000, 60_000,
  ]);
});

test('jitter removes up to half of a delay', () => {
  expect(computeBackoffMs(3, bounds, 0)).toBe(2_000);
  expect(computeBackoffMs(3, bounds, 0.5)).toBe(3_000);
});

test('Retry-After is seconds or a date', () => {
  const now = Date.parse('2026-11-21T10:00:00Z');
  expect(parseRetryAfter('7', now)).toBe(7_000);
  expect(parseRetryAfter('Sat, 21 Nov 2026 10:00:30 GMT', now)).toBe(30_000);
  expect(parseRetryAfter('Sat, 21 Nov 2026 09:00:00 GMT', now)).toBe(0);
  for (const header of [undefined, '', '-1', '1.5', 'soon', '99999999999999999999'])
    expect(parseRetryAfter(header, now)).toBeUndefined();
});
