/** Milliseconds until `at` (monotonic), at least 1 so that a timer still fires. */
export function timeLeft(at: number): number {
  return Math.max(1, Math.round(at - performance.now()));
}

/** Whether there is enough time until `at` (monotonic) to begin something new. */
export function hasTime(at: number): boolean {
  return at - performance.now() > 20;
}

/** Waits for the work, but no longer than `ms`, and returns whether it has ended. Work that is late goes on. */
export async function endsWithin(work: Promise<unknown>, ms: number): Promise<boolean> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<boolean>((resolve) => {
    timer = setTimeout(resolve, ms, false);
  });
  try {
    return await Promise.race([work.then(() => true), late]);
  } finally {
    clearTimeout(timer);
  }
}

/** Settles with the call. Rejects when it has not answered within `ms`, or when `stop` fires, even if the call itself ignores both. */
export async function answerWithin<T>(call: Promise<T>, ms: number, stop?: AbortSignal): Promise<T> {
  const { deadline, done } = startDeadline(ms, stop, {
    late: () => new Error(`no response within ${ms} ms`),
    stopped: () => new Error('cancelled'),
  });
  try {
    return await untilAborted(deadline, call);
  } finally {
    done();
  }
}

/** Settles with the work, or rejects with the signal's reason as soon as the signal fires, even if the work ignores the signal. */
export function untilAborted<T>(signal: AbortSignal, work: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const onAbort = () => reject(signal.reason);
    if (signal.aborted) onAbort();
    signal.addEventListener('abort', onAbort, { once: true });
    work.then(resolve, reject).finally(() => signal.removeEventListener('abort', onAbort));
  });
}

/** The reason of a deadline: when its time is over, and when it was stopped before (with the reason of the signal that stopped it). */
export type DeadlineErrors = { readonly late: () => Error; readonly stopped: (reason: unknown) => Error };

/** Does work whose time is not counted; `ms` begin anew when it has ended. */
export type Uncounted = (work: () => Promise<void>) => Promise<void>;

/** A signal that fires after `ms`, or before that when `stop` fires. Call `done` when the work has ended. */
export function startDeadline(ms: number, stop: AbortSignal | undefined, { late, stopped }: DeadlineErrors) {
  const controller = new AbortController();
  const start = () => setTimeout(() => controller.abort(late()), ms);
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
  const uncounted: Uncounted = async (work) => {
    clearTimeout(timer);
    try {
      await work();
    } finally {
      if (!isDone) timer = start();
    }
  };
  return { deadline: controller.signal, done, uncounted };
}
