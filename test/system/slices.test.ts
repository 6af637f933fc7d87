import { expect, test } from 'vitest';
import { runInSlices } from '../../src/system/slices.ts';

test('long work yields to timers, reports progress and returns its result', async () => {
  let ticks = 0;
  const reported: number[] = [];
  const timer = setInterval(() => {
    ticks += 1;
  }, 1);
  // The work finishes only if it yields to the timer.
  function* work(): Generator<number, string> {
    for (let step = 0; ticks < 3; step += 1) yield step;
    return 'done';
  }
  const result = await runInSlices(work(), (step) => reported.push(step)).finally(() => clearInterval(timer));
  expect(result).toBe('done');
  expect(reported.length).toBeGreaterThanOrEqual(3);
  expect(reported).toEqual(reported.toSorted((one, other) => one - other));
});
