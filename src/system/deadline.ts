/** Milliseconds until `at` (monotonic), at least 1 so that a timer still fires. */
export function getRemainingMs(at: number): number {
  return Math.max(1, Math.round(at - performance.now()));
}

/** Whether enough time remains before `at` (monotonic) to start another operation. */
export function hasTimeLeft(at: number): boolean {
  return at - performance.now() > 20;
}

/** Returns false if the work takes longer than `ms`. The work is not canceled. */
export async function waitAtMost(work: Promise<unknown>, ms: number): Promise<boolean> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<boolean>((resolve) => {
    timer = setTimeout(resolve, ms, false);
  });
  try {
    return await Promise.race([work.then(() => true), timeout]);
  } finally {
    clearTimeout(timer);
  }
}

/** Rejects after `ms` or when `stop` aborts, even if the call ignores both. */
export async function awaitWithTimeout<T>(call: Promise<T>, ms: number, stop?: AbortSignal): Promise<T> {
  const { deadline, done } = startDeadline(ms, stop, {
    timedOut: () => new Error(`no response within ${ms} ms`),
    stopped: () => new Error('cancelled'),
  });
  try {
    return await raceAbort(deadline, call);
  } finally {
    done();
  }
}

/** Rejects with the signal's reason as soon as it aborts, even if the work ignores the signal. */
export function raceAbort<T>(signal: AbortSignal, work: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const onAbort = () => reject(signal.reason);
    if (signal.aborted) onAbort();
    signal.addEventListener('abort', onAbort, { once: true });
    work.then(resolve, reject).finally(() => signal.removeEventListener('abort', onAbort));
  });
}

/** Creates the abort reason for a timeout, and for an earlier abort of the `stop` signal. */
export type DeadlineErrors = { readonly timedOut: () => Error; readonly stopped: (reason: unknown) => Error };

/** Suspends the deadline during the work, and restarts the full timeout afterwards. */
export type SuspendDeadline = (work: () => Promise<void>) => Promise<void>;

/** Returns a signal that aborts after `ms`, or earlier with `stop`. Call `done` when the work has finished. */
export function startDeadline(ms: number, stop: AbortSignal | undefined, { timedOut, stopped }: DeadlineErrors) {
  const controller = new AbortController();
  const start = () => setTimeout(() => controller.abort(timedOut()), ms);
  let timer = start();
  const onStop = () => controller.abort(stopped(stop?.reason));
  stop?.addEventListener('abort', onStop, { once: true });
  if (stop?.aborted === true) onStop();
  let isDone = false;
  const done = () => {
    isDone = true;
    clearTimeout(timer);
    stop?.removeEventListener('abort', onStop);
  };
  const suspend: SuspendDeadline = async (work) => {
    clearTimeout(timer);
    try {
      await work();
    } finally {
      if (!isDone) timer = start();
    }
  };
  return { deadline: controller.signal, done, suspend };
}
