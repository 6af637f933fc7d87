import { setTimeout as pause } from 'node:timers/promises';
import type { ClusterSample } from '../../model/sample/sample.ts';
import { readSamples } from './read-samples.ts';

export type ReplayOptions = {
  /** Where to begin, in ms since epoch. The samples before it come at once, to fill the history. */
  readonly at?: number | undefined;
  /** Called when the samples before `at` have all been delivered. */
  readonly onReached?: (() => void) | undefined;
  /** A multiple of real time (1). 0 pauses, Infinity gives everything at once. */
  readonly speed?: number | undefined;
};

/** Replays a recording as a source that can be iterated once. Iterating throws one sentence with the line number when the file is no recording. */
export function createReplay(path: string, options: ReplayOptions = {}) {
  let speed = options.speed ?? 1;
  let closed = false;
  let waiting = new AbortController();
  const wake = () => waiting.abort();

  /** Waits for `gapMs` of the recording's time. The speed may change during the wait. */
  const waitFor = async (gapMs: number) => {
    let left = Math.min(gapMs, longestGapMs);
    while (left > 0 && !closed && Number.isFinite(speed)) {
      const running = speed;
      const started = performance.now();
      waiting = new AbortController();
      await pause(running > 0 ? left / running : idleMs, undefined, { signal: waiting.signal }).catch(() => undefined);
      left -= (performance.now() - started) * running;
    }
  };

  async function* samples(): AsyncGenerator<ClusterSample, void> {
    let before: ClusterSample | undefined;
    let isSeeking = true;
    for await (const sample of readSamples(path)) {
      if (sample.at >= (options.at ?? Number.NEGATIVE_INFINITY)) {
        if (isSeeking) options.onReached?.();
        isSeeking = false;
        if (before !== undefined) await waitFor(sample.mono - before.mono);
      }
      if (closed) return;
      yield sample;
      before = sample;
    }
  }

  return {
    setSpeed: (changed: number) => {
      speed = changed;
      wake();
    },
    close: () => {
      closed = true;
      wake();
    },
    [Symbol.asyncIterator]: samples,
  };
}

/** How often a paused replay wakes up. */
const idleMs = 60_000;

/** A longer gap, as of a machine that was suspended, is cut to this. */
const longestGapMs = 60_000;
