import { expect, test } from 'vitest';
import { awaitWithTimeout, waitAtMost } from '../../src/system/deadline.ts';

const never = new Promise<never>(() => {});

test('passes through the result or error of a call that finishes in time', async () => {
  expect(await awaitWithTimeout(Promise.resolve(7), 1000)).toBe(7);
  await expect(awaitWithTimeout(Promise.reject(new Error('refused')), 1000)).rejects.toThrow('refused');
});

test('a hung call does not block the caller', async () => {
  await expect(awaitWithTimeout(never, 10)).rejects.toThrow('no response within 10 ms');
});

test('an abort signal ends the wait, even if already aborted', async () => {
  const stopping = new AbortController();
  const call = awaitWithTimeout(never, 60_000, stopping.signal);
  stopping.abort();
  await expect(call).rejects.toThrow('cancelled');
  await expect(awaitWithTimeout(never, 60_000, stopping.signal)).rejects.toThrow('cancelled');
});

test('the non-throwing wait returns whether the work finished', async () => {
  expect(await waitAtMost(Promise.resolve(), 1000)).toBe(true);
  expect(await waitAtMost(never, 10)).toBe(false);
});
