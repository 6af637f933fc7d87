/**
 * Calls `task` at each multiple of `everyMs` on the monotonic clock, and returns a function that stops it. Waking an
 * idle process costs more than a small task, so tasks with the same period run together. The task receives its delay.
 * The timer does not keep the process alive.
 */
export function repeatEvery(everyMs: number, task: (delayMs: number) => void): () => void {
  let timer: NodeJS.Timeout;
  const schedule = (after: number) => {
    const due = (Math.floor(after / everyMs) + 1) * everyMs;
    const run = () => {
      // A timer can fire up to a millisecond early.
      const now = Math.max(due, performance.now());
      schedule(now);
      task(now - due);
    };
    timer = setTimeout(run, Math.ceil(due - performance.now())).unref();
  };
  schedule(performance.now());
  return () => clearTimeout(timer);
}
