import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterSample, Source } from '../../model/sample/sample.ts';
import { readSamples } from './read-samples.ts';

export type ReplayOptions = {
  /** Where to start, in ms since epoch. Earlier samples are delivered immediately, to fill the history. */
  readonly at?: number | undefined;
  /** Called when the samples before `at` have all been delivered. */
  readonly onReached?: (() => void) | undefined;
  /** A multiple of real time, 1 by default. 0 pauses, and Infinity never waits. */
  readonly speed?: number | undefined;
  /** Multiplies the speed after the sample at this time. */
  readonly getPace?: ((at: number) => number) | undefined;
};

/** How often a paused replay wakes up. */
const idleMs = 60_000;

/** Caps long gaps, such as from a suspended machine. */
const maxGapMs = 60_000;

/** A source that can be iterated once. Iterating throws, with the line number, if the recording is invalid. */
export function createReplay(recording: string | Source, options: ReplayOptions = {}) {
  const { getPace = () => 1 } = options;
  let speed = options.speed ?? 1;
  let closed = false;
  let waiting = new AbortController();
  const wake = () => waiting.abort();

  /** Waits for `gapMs` of the recording's time. The speed may change during the wait. */
  const waitFor = async (gapMs: number) => {
    let remainingMs = Math.min(gapMs, maxGapMs);
    while (remainingMs > 0 && !closed && Number.isFinite(speed)) {
      const rate = speed;
      const started = performance.now();
      waiting = new AbortController();
      await sleep(rate > 0 ? remainingMs / rate : idleMs, undefined, { signal: waiting.signal }).catch(() => undefined);
      remainingMs -= (performance.now() - started) * rate;
    }
  };

  async function* samples(): AsyncGenerator<ClusterSample, void> {
    let previous: ClusterSample | undefined;
    let isSeeking = true;
    for await (const sample of typeof recording === 'string' ? readSamples(recording) : recording) {
      if (sample.at >= (options.at ?? Number.NEGATIVE_INFINITY)) {
        if (isSeeking) options.onReached?.();
        isSeeking = false;
        if (previous !== undefined) await waitFor((sample.mono - previous.mono) / getPace(previous.at));
      }
      if (closed) return;
      yield sample;
      previous = sample;
    }
  }

  return {
    setSpeed: (newSpeed: number) => {
      speed = newSpeed;
      wake();
    },
    close: () => {
      closed = true;
      wake();
    },
    [Symbol.asyncIterator]: samples,
  };
}
