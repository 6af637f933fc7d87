import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterSample, Source } from '../model/sample/sample.ts';
import { UsageError } from '../text/errors.ts';

type LoopStep = { readonly name: string; readonly take: (sample: ClusterSample) => void | Promise<void> };

type LoopOptions = {
  readonly steps: readonly LoopStep[];
  /** Called when a step or the source fails. The loop continues. */
  readonly failed: (step: string, error: unknown) => void;
  readonly signal: AbortSignal;
  /** The delay before retrying a failed source. If undefined, the loop rejects instead. */
  readonly retryMs?: number | undefined;
};

/** Runs the steps on each sample until the source ends or the signal aborts. All commands share this loop. */
export async function runLoop(source: Source, options: LoopOptions): Promise<void> {
  const { failed, signal, retryMs } = options;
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
      failed('polling', error);
      await sleep(retryMs, undefined, { signal }).catch(() => undefined);
    }
  }
}

async function runSteps(sample: ClusterSample, { steps, failed }: LoopOptions): Promise<void> {
  for (const { name, take } of steps) {
    try {
      await take(sample);
    } catch (error) {
      failed(name, error);
    }
  }
}
