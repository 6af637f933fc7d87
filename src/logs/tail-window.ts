import { sumBy } from '../util/math.ts';

const maxBufferedChars = 16_000_000;

/**
 * Selects the entries in the last `spanMs` of a log. They are buffered, because the end is unknown until all is read.
 * On overflow, a file must be read again. For a pipe, the oldest entries are emitted early, and `finish` returns the
 * effective start.
 */
export function createTailWindow<T>(spanMs: number, canReadAgain: boolean, emit: (entry: T) => void, drop: () => void) {
  // Serialized entries have a known size and do not retain larger chunks of the file.
  let buffer: { readonly at: number; readonly text: string }[] = [];
  let [size, end, earliest] = [0, Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY];
  let needsReread = false;
  const shrinkTo = (capacity: number) => {
    const entries = buffer;
    buffer = [];
    size = sumBy(entries, ({ at, text }) => (at < end - spanMs ? 0 : text.length));
    needsReread = canReadAgain && capacity > 0 && size > capacity;
    if (needsReread) return;
    for (const entry of entries)
      if (entry.at < end - spanMs) drop();
      else if (size <= capacity) buffer.push(entry);
      else {
        size -= entry.text.length;
        earliest = Math.min(earliest, entry.at);
        emit(JSON.parse(entry.text) as T);
      }
  };
  return {
    /** Entries without a timestamp are always included. One that need not be about etcd cannot be the end. */
    add(entry: T, at: number | undefined, canBeEnd = true): void {
      if (canBeEnd) end = Math.max(end, at ?? end);
      if (needsReread) return;
      const text = JSON.stringify(entry);
      buffer.push({ at: at ?? Number.POSITIVE_INFINITY, text });
      size += text.length;
      if (size > maxBufferedChars) shrinkTo(maxBufferedChars / 2);
    },
    /** If `needsReread` is set, nothing was emitted. */
    finish(): { readonly end: number; readonly since: number; readonly needsReread: boolean } {
      if (!needsReread) shrinkTo(0);
      return { end, since: Math.min(earliest, end - spanMs), needsReread };
    },
  };
}
