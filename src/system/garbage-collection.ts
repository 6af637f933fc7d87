/** A full collection costs about as much CPU as half a sample, so most collections cover only new objects. */
const intervalMs = { young: 8000, full: 120_000 };
/** Garbage grows per sample, so a short interval needs more collections. A full-speed replay uses `max`. */
const fullEverySamples = { min: 60, max: 200 };
const youngEvery = { samples: 4, minMs: 1000 };

/**
 * Returns a function to call after each sample, which periodically forces a collection. Without it, Bun keeps about 15
 * MB more resident. Node.js collects soon enough.
 */
export function createGarbageCollection(collect = getBunGc(), clock = () => performance.now()): () => void {
  let last = clock();
  let lastFull = last;
  let samples = 0;
  let samplesAtLast = 0;
  return () => {
    const now = clock();
    samples += 1;
    const isFull =
      now - lastFull >= intervalMs.full ||
      samples >= fullEverySamples[now - lastFull < intervalMs.young ? 'max' : 'min'];
    const isYoung = now - last >= (samples - samplesAtLast >= youngEvery.samples ? youngEvery.minMs : intervalMs.young);
    if (collect === undefined || (!isFull && !isYoung)) return;
    collect(isFull);
    last = now;
    if (isFull) {
      lastFull = now;
      samples = 0;
    }
    samplesAtLast = samples;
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
