import { setTimeout as sleep } from 'node:timers/promises';
import type { LoadSize } from '../../../model/core/diagnostic.ts';
import { errorMessage } from '../../../text/errors.ts';
import { incrementCount } from '../../../util/collections.ts';
import { shorten } from '../../../util/shorten.ts';

/** `clients` is the maximum number of puts in flight. */
type Load = { readonly perSecond: number; readonly clients: number };

/** The loads of `etcdctl check perf` (etcdctl/ctlv3/command/check.go). */
export const perfLoads: Readonly<Record<LoadSize, Load>> = {
  s: { perSecond: 150, clients: 50 },
  m: { perSecond: 1000, clients: 200 },
  l: { perSecond: 8000, clients: 500 },
  xl: { perSecond: 15_000, clients: 1000 },
};

export type LoadOutcome = {
  /** From the first put to the last response. */
  readonly seconds: number;
  /** The seconds that each successful put took, sorted. */
  readonly latencies: Float64Array;
  /** Counts by error message. */
  readonly errors: ReadonlyMap<string, number>;
};

const tickMs = 5;
/** After a delay, at most this many seconds' worth of puts are sent to catch up. */
const maxBurstSeconds = 0.1;
const maxErrorKinds = 20;

/** Sends rate-limited puts until time is up or `stop` aborts, then waits for those in flight. Counts failures. */
export async function runLoad(
  { perSecond, clients }: Load,
  seconds: number,
  put: (index: number) => Promise<number>,
  stop: AbortSignal,
): Promise<LoadOutcome> {
  const maxPuts = Math.floor(perSecond * seconds);
  const latencies = new Float64Array(maxPuts);
  const errors = new Map<string, number>();
  const inFlight = new Set<Promise<void>>();
  let sent = 0;
  let completed = 0;
  let tokens = 1;
  const send = async (index: number) => {
    try {
      const latency = await put(index);
      latencies[completed] = latency;
      completed += 1;
    } catch (error) {
      if (stop.aborted) return;
      const text = shorten(errorMessage(error));
      const name = errors.has(text) || errors.size < maxErrorKinds ? text : 'other errors';
      incrementCount(errors, name);
    }
  };
  const started = performance.now();
  let last = started;
  while (!stop.aborted && sent < maxPuts && last - started < seconds * 1000) {
    for (; tokens >= 1 && inFlight.size < clients && sent < maxPuts; tokens -= 1) {
      const request: Promise<void> = send(sent).finally(() => inFlight.delete(request));
      inFlight.add(request);
      sent += 1;
    }
    await sleep(tickMs);
    const now = performance.now();
    tokens = Math.min(tokens + ((now - last) / 1000) * perSecond, Math.max(1, perSecond * maxBurstSeconds));
    last = now;
  }
  await Promise.all(inFlight);
  return { seconds: (performance.now() - started) / 1000, latencies: latencies.subarray(0, completed).sort(), errors };
}
