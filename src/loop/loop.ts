import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterSample, Source } from '../model/sample/sample.ts';
import { UsageError } from '../text/errors.ts';

export type Samples = Source | Iterable<ClusterSample>;

type LoopStep = { readonly name: string; readonly run: (sample: ClusterSample) => void | Promise<void> };

type LoopOptions = {
  readonly steps: readonly LoopStep[];
  /** Called when a step or the source fails. The loop continues, unless this throws. */
  readonly onError: (step: string, error: unknown) => void;
  readonly signal: AbortSignal;
  /** The delay before retrying a failed source. If undefined, the loop rejects instead. */
  readonly retryMs?: number | undefined;
};

/** Runs the steps on each sample until the source ends or the signal aborts. All commands share this loop. */
export async function runLoop(source: Samples, options: LoopOptions): Promise<void> {
  const { onError, signal, retryMs } = options;
  while (!signal.aborted) {
    try {
      for await (const sample of source) {
        if (signal.aborted) return;
        await runSteps(sample, options);
        if (signal.aborted) return;
      }
      return;
    } catch (error) {
      if (error instanceof UsageError || retryMs === undefined) throw error;
      onError('polling', error);
      await sleep(retryMs, undefined, { signal }).catch(() => undefined);
    }
  }
}

async function runSteps(sample: ClusterSample, { steps, onError }: LoopOptions): Promise<void> {
  for (const { name, run } of steps) {
    try {
      await run(sample);
    } catch (error) {
      onError(name, error);
    }
  }
}
