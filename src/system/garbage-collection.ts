/** A full collection costs about as much CPU as a poll, so most collections cover only new objects. */
const intervalMs = { young: 8000, full: 120_000 };
/** Garbage grows per sample, so a short interval needs more collections. A full-speed replay uses `max`. */
const fullEverySamples = { growing: 16, min: 60, max: 200 };
const youngEvery = { samples: 4, minMs: 1000 };
/** Faults leave more garbage than a calm cluster does. */
const growthBytes = 3e6;

/**
 * Returns a function to call after each sample, which periodically forces a collection. Without it, Bun keeps about 15
 * MB more resident. Node.js collects soon enough.
 */
export function createGarbageCollection(
  collect = getBunGc(),
  clock = () => performance.now(),
  readRss = () => process.memoryUsage.rss(),
): () => void {
  let last = { at: clock(), samples: 0 };
  let lastFullAt = last.at;
  let samples = 0;
  let lowestRss = Number.POSITIVE_INFINITY;
  const hasGrown = (): boolean => {
    const rss = readRss();
    lowestRss = Math.min(lowestRss, rss);
    return samples >= fullEverySamples.growing && rss > lowestRss + growthBytes;
  };
  return () => {
    const now = clock();
    samples += 1;
    const isPaced = now - lastFullAt >= intervalMs.young;
    const isYoung =
      now - last.at >= (samples - last.samples >= youngEvery.samples ? youngEvery.minMs : intervalMs.young);
    const isDue = now - lastFullAt >= intervalMs.full || samples >= fullEverySamples[isPaced ? 'min' : 'max'];
    if (collect === undefined || (!isDue && !isYoung)) return;
    const isFull = isDue || (hasGrown() && isPaced);
    collect(isFull);
    if (isFull) [lastFullAt, samples, lowestRss] = [now, 0, Number.POSITIVE_INFINITY];
    last = { at: now, samples };
  };
}

/** Parsing leaves at least the input's size as garbage, and Bun lets 80 MB of it accumulate. */
const collectEveryBytes = 1024 * 1024;

/** Returns a function to call with the size of each chunk of a large input. Parsed text needs full collections. */
export function createInputCollection(kind: 'young' | 'full'): (bytes: number) => void {
  let uncollected = 0;
  return (bytes) => {
    uncollected += bytes;
    if (uncollected < collectEveryBytes) return;
    uncollected = 0;
    getBunGc()?.(kind === 'full');
  };
}

function getBunGc(): ((isFull: boolean) => void) | undefined {
  return (globalThis as { readonly Bun?: { readonly gc: (isFull: boolean) => void } }).Bun?.gc;
}
