import { setTimeout as sleep } from 'node:timers/promises';

/** While reads are slow, each call is followed by a pause of this many times its duration. */
const pauseFactor = 3;
const maxPauseMs = 1000;
const probeIntervalMs = 100;
/** A smaller rise can come from the pages on the same connection. */
const toleranceMs = 50;

type Clock = { readonly now: () => number; readonly sleep: (ms: number) => Promise<unknown> };
type Throttle = <T>(call: () => Promise<T>) => Promise<T>;

/** Pauses between calls only while the latency of `probe`, an ordinary read, is elevated. */
export async function createThrottle(
  probe: () => Promise<unknown>,
  clock: Clock = { now: () => performance.now(), sleep },
): Promise<Throttle> {
  let fastestMs = Number.POSITIVE_INFINITY;
  let lastMs = 0;
  let startedAt = 0;
  let isProbing = false;
  const measure = async () => {
    [startedAt, isProbing] = [clock.now(), true];
    lastMs = await probe().then(
      () => clock.now() - startedAt,
      () => Number.POSITIVE_INFINITY,
    );
    fastestMs = Math.min(fastestMs, lastMs);
    isProbing = false;
  };
  await measure();
  return async (call) => {
    const start = clock.now();
    if (!isProbing && start - startedAt >= probeIntervalMs) void measure();
    const result = await call();
    const latencyMs = Math.max(lastMs, isProbing ? clock.now() - startedAt : 0);
    if (latencyMs >= fastestMs + toleranceMs)
      await clock.sleep(Math.min(maxPauseMs, pauseFactor * (clock.now() - start)));
    return result;
  };
}
