/** A full collection costs about as much CPU as half a sample, so most collections cover only new objects. */
const everyMs = { young: 8000, full: 120_000 };

/**
 * Returns a function to call after each sample, which collects garbage now and then. Left alone, Bun keeps some 15 MB
 * more resident. Node.js collects soon enough.
 */
export function createGarbageCollection(collect = bunCollect(), clock = () => performance.now()): () => void {
  let last = clock();
  let lastFull = last;
  return () => {
    const now = clock();
    if (collect === undefined || now - last < everyMs.young) return;
    const isFull = now - lastFull >= everyMs.full;
    collect(isFull);
    last = now;
    if (isFull) lastFull = now;
  };
}

function bunCollect(): ((isFull: boolean) => void) | undefined {
  return (globalThis as { readonly Bun?: { readonly gc: (isFull: boolean) => void } }).Bun?.gc;
}
