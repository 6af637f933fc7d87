/** A full collection costs about as much CPU as half a sample, so most collections cover only new objects. */
const everyMs = { young: 8000, full: 120_000 };
/** Garbage grows with the number of samples, which come faster at a short interval. A replay at full speed waits longer. */
const fullEverySamples = { min: 60, max: 400 };

/**
 * Returns a function to call after each sample, which collects garbage now and then. Left alone, Bun keeps some 15 MB
 * more resident. Node.js collects soon enough.
 */
export function createGarbageCollection(collect = bunCollect(), clock = () => performance.now()): () => void {
  let last = clock();
  let lastFull = last;
  let samples = 0;
  return () => {
    const now = clock();
    samples += 1;
    const isFull =
      now - lastFull >= everyMs.full || samples >= fullEverySamples[now - lastFull < everyMs.young ? 'max' : 'min'];
    if (collect === undefined || (!isFull && now - last < everyMs.young)) return;
    collect(isFull);
    last = now;
    if (isFull) [lastFull, samples] = [now, 0];
  };
}

function bunCollect(): ((isFull: boolean) => void) | undefined {
  return (globalThis as { readonly Bun?: { readonly gc: (isFull: boolean) => void } }).Bun?.gc;
}
