/** Each poll reads a few hundred kB per member, and allocating that costs more than filling it. */
const pool: ArrayBuffer[] = [];

/** Enough for the concurrent reads of a typical cluster. */
const maxPooled = 7;
const initialBytes = 256 * 1024;
const maxPooledBytes = 4 * 1024 * 1024;

/** Collects the chunks of one page. */
export function createPageBuffer() {
  let buffer = Buffer.from(pool.pop() ?? new ArrayBuffer(initialBytes));
  let bytes = 0;
  return {
    add(chunk: Buffer): number {
      if (bytes + chunk.length > buffer.length) {
        const larger = Buffer.from(new ArrayBuffer(2 * (bytes + chunk.length)));
        buffer.copy(larger, 0, 0, bytes);
        buffer = larger;
      }
      buffer.set(chunk, bytes);
      bytes += chunk.length;
      return bytes;
    },
    page: (): Buffer => buffer.subarray(0, bytes),
  };
}

/** Returns a page's memory to the pool. The page must not be read afterwards. */
export function releasePage(page: Buffer): void {
  const { buffer } = page;
  if (pool.length < maxPooled && buffer.byteLength <= maxPooledBytes && buffer instanceof ArrayBuffer)
    pool.push(buffer);
}
