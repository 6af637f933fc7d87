/** Minimum time between the start of a run and one that `runSoon` triggers. */
const minGapMs = 500;

/** Runs `task` immediately and then at the start of each interval. Starts missed by a slow run are skipped. */
export function createIntervalTimer<T>(task: (intervalSeconds: number) => Promise<T>, intervalSeconds: number) {
  let seconds = intervalSeconds;
  let stopped = false;
  /** The trigger of the next run, or undefined for a scheduled run. */
  let trigger: 'now' | 'soon' | undefined;
  let lastTrigger: typeof trigger;
  let wake = () => {};

  const sleepUntil = async (getDueTime: () => number) => {
    while (!stopped && performance.now() < getDueTime()) {
      const woken = Promise.withResolvers<void>();
      wake = woken.resolve;
      const timer = setTimeout(wake, Math.max(0, getDueTime() - performance.now()));
      await woken.promise;
      clearTimeout(timer);
    }
  };

  async function* results(): AsyncGenerator<T, void> {
    let start = performance.now();
    while (!stopped) {
      lastTrigger = trigger;
      trigger = undefined;
      const result = await task(seconds);
      if (stopped) return;
      yield result;
      const ended = performance.now();
      await sleepUntil(() => {
        if (trigger === 'now') return 0;
        const scheduled = findNextStart(start, ended, seconds * 1000);
        return trigger === 'soon' ? Math.min(scheduled, start + minGapMs) : scheduled;
      });
      start = trigger === undefined ? findNextStart(start, ended, seconds * 1000) : performance.now();
    }
  }

  return {
    results,
    setInterval: (newSeconds: number) => {
      seconds = newSeconds;
      wake();
    },
    runNow: () => {
      trigger = 'now';
      wake();
    },
    /** Runs the task early, but never twice in a row, so calling this can at most double the rate. */
    runSoon: () => {
      if (lastTrigger === 'soon') return;
      trigger ??= 'soon';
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
