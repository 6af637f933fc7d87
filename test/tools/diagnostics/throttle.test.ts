import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { createThrottle } from '../../../src/tools/diagnostics/key-list/throttle.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** Returns the share of each second that a list spends in calls of 10 ms. */
async function measureLoad(seconds: number, probe: (second: number) => Promise<unknown>): Promise<number[]> {
  const start = Date.now();
  const getSecond = () => Math.floor((Date.now() - start) / 1000);
  const calls = Array.from({ length: seconds }, () => 0);
  const list = async () => {
    const throttle = await createThrottle(() => probe(getSecond()), { now: Date.now, sleep });
    while (getSecond() < seconds) {
      calls[getSecond()] = (calls[getSecond()] ?? 0) + 1;
      await throttle(() => sleep(10));
    }
  };
  await Promise.all([list(), vi.advanceTimersByTimeAsync((seconds + 1) * 1000)]);
  return calls.map((count) => count / 100);
}

test.each([2, 80])('a member whose reads always take %d ms gets no pause', async (ms) => {
  expect((await measureLoad(3, () => sleep(ms))).slice(1)).toEqual([1, 1]);
});

test.each([
  ['are slow', () => sleep(120)],
  ['hang', () => sleep(2000)],
  ['fail', () => Promise.reject(new Error('request timed out'))],
])('a member gets pauses while its reads %s, and none afterward', async (_, read) => {
  const load = await measureLoad(6, (second) => (second === 1 || second === 2 ? read() : sleep(2)));
  expect([load[2], load[5]]).toEqual([0.25, 1]);
});
