import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { createIntervalTimer } from '../../../src/collector/poll/interval-timer.ts';

beforeEach(() => vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }));
afterEach(() => vi.useRealTimers());

/** Runs a task with these durations in ms, repeating the last one, and records when each run starts. */
function runTimer(durations: number[], seconds = 1) {
  const starts: number[] = [];
  let inFlight = 0;
  const origin = performance.now();
  const timer = createIntervalTimer(async () => {
    inFlight += 1;
    expect(inFlight).toBe(1);
    starts.push(performance.now() - origin);
    const length = durations[Math.min(starts.length, durations.length) - 1] ?? 0;
    if (length > 0) await new Promise((resolve) => setTimeout(resolve, length));
    inFlight -= 1;
    return starts.length;
  }, seconds);
  const reading = (async () => {
    for await (const _ of timer.results());
  })();
  return { timer, starts, reading };
}

test('runs immediately, then at the start of each interval', async () => {
  const { starts, timer, reading } = runTimer([100]);
  await vi.advanceTimersByTimeAsync(3_500);
  expect(starts).toEqual([0, 1000, 2000, 3000]);
  timer.stop();
  await reading;
});

test('waits for the next interval after an overrun, so runs never overlap', async () => {
  const { starts, timer, reading } = runTimer([100, 1300, 100]);
  await vi.advanceTimersByTimeAsync(5_500);
  expect(starts).toEqual([0, 1000, 3000, 4000, 5000]);
  timer.stop();
  await reading;
});

test('a manual run resets the schedule', async () => {
  const { starts, timer, reading } = runTimer([10]);
  await vi.advanceTimersByTimeAsync(400);
  timer.runNow();
  await vi.advanceTimersByTimeAsync(1_500);
  expect(starts).toEqual([0, 400, 1400]);
  timer.stop();
  await reading;
});

test('a changed interval is measured from the last run', async () => {
  const { starts, timer, reading } = runTimer([10], 10);
  await vi.advanceTimersByTimeAsync(1_500);
  timer.setInterval(2);
  await vi.advanceTimersByTimeAsync(3_000);
  expect(starts).toEqual([0, 2000, 4000]);
  timer.stop();
  await reading;
});

test('stopping ends the wait and the iteration', async () => {
  const { starts, timer, reading } = runTimer([10], 60);
  await vi.advanceTimersByTimeAsync(100);
  timer.stop();
  await reading;
  expect(starts).toEqual([0]);
});

test('an expedited run starts early, but not right after another', async () => {
  const { starts, timer, reading } = runTimer([10], 2);
  await vi.advanceTimersByTimeAsync(100);
  timer.runSoon();
  await vi.advanceTimersByTimeAsync(2_600);
  expect(starts).toEqual([0, 500, 2500]);
  await vi.advanceTimersByTimeAsync(1_000);
  timer.runSoon();
  await vi.advanceTimersByTimeAsync(100);
  expect(starts).toEqual([0, 500, 2500, 3700]);
  timer.stop();
  await reading;
});

test('repeated expedited runs at most double the run count', async () => {
  const { starts, timer, reading } = runTimer([10], 2);
  for (let at = 0; at < 9_900; at += 20) {
    await vi.advanceTimersByTimeAsync(20);
    timer.runSoon();
  }
  expect(starts).toEqual([0, 500, 2500, 3000, 5000, 5500, 7500, 8000]);
  timer.stop();
  await reading;
});
