import { setImmediate as yieldToEventLoop } from 'node:timers/promises';

/** The longest time to block the event loop. Keys and signals are still handled without a noticeable delay. */
const sliceMs = 40;

/** Runs an iterator to completion, yielding to the event loop between slices. `onSlice` receives the latest value. */
export async function runInSlices<Step, Result>(
  steps: Iterator<Step, Result>,
  onSlice: (step: Step) => void = () => undefined,
): Promise<Result> {
  let sliceEnd = performance.now() + sliceMs;
  for (let step = steps.next(); ; step = steps.next()) {
    if (step.done === true) return step.value;
    if (performance.now() < sliceEnd) continue;
    onSlice(step.value);
    await yieldToEventLoop();
    sliceEnd = performance.now() + sliceMs;
  }
}
