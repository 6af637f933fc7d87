import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { repeatEvery } from '../../src/system/repeat.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

test('tasks that start at different times run together until they are stopped', () => {
  const runs: string[] = [];
  const stopFirst = repeatEvery(1000, () => runs.push(`a${performance.now()}`));
  vi.advanceTimersByTime(300);
  const stopSecond = repeatEvery(1000, () => {
    runs.push(`b${performance.now()}`);
    stopSecond();
  });
  vi.advanceTimersByTime(2000);
  stopFirst();
  vi.advanceTimersByTime(2000);
  expect(runs).toEqual(['a1000', 'b1000', 'a2000']);
});

test('after a stall the task runs once and receives the delay', () => {
  const late: number[] = [];
  const stop = repeatEvery(1000, (lateMs) => late.push(lateMs));
  const now = performance.now.bind(performance);
  vi.spyOn(performance, 'now').mockImplementation(() => now() + 2500);
  vi.advanceTimersByTime(1500);
  stop();
  expect(late).toEqual([2500, 0]);
});
