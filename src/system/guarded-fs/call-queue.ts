/** The 2 s deadline is counted in timer ticks, to exclude time in which etcdoc is suspended or starved of CPU. */
const deadline = { tickMs: 250, ticks: 8 };

/** A call that has missed its deadline and has not returned yet. */
type Hang = { readonly path: string; readonly startedMono: number };

export class HungError extends Error {
  constructor(path: string) {
    super(`the file system of ${path} is not responding`);
  }
}

type Job = {
  readonly path: string;
  readonly call: () => Promise<void>;
  /** Undefined for a call that must run even after a hang. */
  readonly reject?: (error: HungError) => void;
};

/**
 * Runs the calls to a file system one at a time, so that a hang blocks only one thread. Once a call misses the
 * deadline, all calls fail immediately with a HungError until it returns.
 */
export type CallQueue = {
  /** `onLate` gets a result that arrives after the deadline, such as a handle that must be closed. */
  readonly run: <T>(path: string, call: () => Promise<T>, onLate?: (result: T) => void) => Promise<T>;
  /** Makes a call that must not be skipped, as soon as the file system responds. */
  readonly runEventually: <T>(path: string, call: () => Promise<T>) => Promise<T>;
  readonly getHang: () => Hang | undefined;
  readonly isBusy: () => boolean;
};

export function createCallQueue(): CallQueue {
  let waiting: Job[] = [];
  let isRunning = false;
  let hang: Hang | undefined;

  const runJob = async (job: Job) => {
    const startedMono = performance.now();
    let ticks = 0;
    const timer = setInterval(() => {
      ticks += 1;
      if (ticks < deadline.ticks) return;
      clearInterval(timer);
      hang = { path: job.path, startedMono };
      for (const { path, reject } of [job, ...waiting]) reject?.(new HungError(path));
      waiting = waiting.filter(({ reject }) => reject === undefined);
    }, deadline.tickMs);
    await job.call();
    clearInterval(timer);
    hang = undefined;
  };

  const enqueue = async (job: Job) => {
    waiting.push(job);
    if (isRunning) return;
    isRunning = true;
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) await runJob(next);
    isRunning = false;
  };

  return {
    run: <T>(path: string, call: () => Promise<T>, onLate?: (result: T) => void): Promise<T> =>
      new Promise((resolve, reject) => {
        if (hang !== undefined) return reject(new HungError(path));
        const settle = (result: T) => (hang === undefined ? resolve(result) : onLate?.(result));
        void enqueue({ path, reject, call: () => Promise.resolve().then(call).then(settle, reject) });
      }),
    runEventually: <T>(path: string, call: () => Promise<T>): Promise<T> =>
      new Promise((resolve, reject) => {
        void enqueue({ path, call: () => Promise.resolve().then(call).then(resolve, reject) });
      }),
    getHang: () => hang,
    isBusy: () => isRunning,
  };
}
