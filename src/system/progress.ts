import { waitAtMost } from './deadline.ts';

export type Progress = {
  readonly kind: 'progress';
  readonly done: number;
  readonly total: number;
  readonly text: string;
};

export function createProgress(done: number, total: number, text: string): Progress {
  return { kind: 'progress', done, total, text };
}

/** Yields progress once per second until `work` settles, then returns its result. */
export async function* awaitWithProgress<T>(
  work: Promise<T>,
  getProgress: (second: number) => Progress,
): AsyncGenerator<Progress, T> {
  // Prevents an unhandled rejection while the generator is suspended. The error is rethrown below.
  work.catch(() => {});
  for (let second = 0; ; second += 1) {
    yield getProgress(second);
    if (await waitAtMost(work, 1000)) return work;
  }
}

export async function runToEnd<T>(run: AsyncGenerator<unknown, T>): Promise<T> {
  for (;;) {
    const step = await run.next();
    if (step.done) return step.value;
  }
}
