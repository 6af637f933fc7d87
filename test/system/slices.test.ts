import { expect, test } from 'vitest';
import { runInSlices } from '../../src/system/slices.ts';

test('long work yields to timers, reports progress and returns its result', async () => {
  let ticks = 0;
  const told: number[] = [];
  const timer = setInterval(() => {
    ticks += 1;
  }, 1);
  // It ends only when somebody else has had a turn.
  function* work(): Generator<number, string> {
    for (let step = 0; ticks < 3; step += 1) yield step;
    return 'done';
  }
  const result = await runInSlices(work(), (step) => told.push(step)).finally(() => clearInterval(timer));
  expect(result).toBe('done');
  expect(told.length).toBeGreaterThanOrEqual(3);
  expect(told).toEqual(told.toSorted((one, other) => one - other));
});
