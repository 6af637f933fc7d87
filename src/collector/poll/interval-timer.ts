/** Minimum time between the start of a run and one that `runSoon` triggers. */
const minGapMs = 500;

/** Runs `task` immediately and then at the start of each interval. Starts missed by a slow run are skipped. */
export function createIntervalTimer<T>(task: (intervalSeconds: number) => Promise<T>, intervalSeconds: number) {
  let seconds = intervalSeconds;
  let stopped = false;
  /** The trigger of the next run, or undefined for a scheduled run. */
  let next: 'now' | 'soon' | undefined;
  let last: typeof next;
  let wake = () => {};

  const sleepUntil = async (due: () => number) => {
    while (!stopped && performance.now() < due()) {
      const woken = Promise.withResolvers<void>();
      wake = woken.resolve;
      const timer = setTimeout(wake, Math.max(0, due() - performance.now()));
      await woken.promise;
      clearTimeout(timer);
    }
  };

  async function* results(): AsyncGenerator<T, void> {
    let start = performance.now();
    while (!stopped) {
      last = next;
      next = undefined;
      const result = await task(seconds);
      if (stopped) return;
      yield result;
      const ended = performance.now();
      await sleepUntil(() => {
        if (next === 'now') return 0;
        const scheduled = findNextStart(start, ended, seconds * 1000);
        return next === 'soon' ? Math.min(scheduled, start + minGapMs) : scheduled;
      });
      start = next === undefined ? findNextStart(start, ended, seconds * 1000) : performance.now();
    }
  }

  return {
    results,
    setInterval: (newSeconds: number) => {
      seconds = newSeconds;
      wake();
    },
    runNow: () => {
      next = 'now';
      wake();
    },
    /** Runs the task early, but never twice in a row, so calling this can at most double the rate. */
    runSoon: () => {
      if (last === 'soon') return;
      next ??= 'soon';
      wake();
    },
    stop: () => {
      stopped = true;
      wake();
    },
  };
}

/** Returns the first interval boundary after `from` that is not before `ended`. */
function findNextStart(from: number, ended: number, intervalMs: number): number {
  return from + intervalMs * Math.max(1, Math.ceil((ended - from) / intervalMs));
}
